package dev.parvi.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessRejection;
import dev.parvi.protobuf.ProcessWait;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Converts between the stored calls of a process and commands and their outcomes. */
final class Calls {
    private Calls() {}

    static EntityType.Method run(EntityType<?, ?> type) {
        return Objects.requireNonNull(type.method(ProcessService.RUN));
    }

    /** Returns a command that only consumers of processes send, or the query {@code Get}. The delivery gives it a key and deadlines. */
    static EntityCommand own(EntityType<?, ?> type, String id, String method, Message request) {
        return new EntityCommand(
                type,
                id,
                Objects.requireNonNull(type.method(method)),
                request,
                "",
                false,
                EntityCommand.ANY_REVISION,
                Instant.EPOCH,
                "",
                "");
    }

    /** Returns the reply, and throws any other outcome. */
    static Message require(CommandOutcome outcome) {
        if (outcome instanceof RuntimeException failure) throw failure;
        return ((CommandOutcome.Completed) outcome).reply();
    }

    static ProcessCall.Builder of(ProcessCall.Kind kind, String name) {
        return ProcessCall.newBuilder().setKind(kind).setName(name);
    }

    static String nameOf(String rpc, String entity) {
        return rpc + " of " + entity;
    }

    static ProcessCall.Builder rejected(ProcessCall.Builder call, Rejection rejection) {
        return call.setRejection(ProcessRejection.newBuilder()
                .setCode(rejection.code().name())
                .setMessage(rejection.message())
                .setField(rejection.field()));
    }

    static boolean hasOutcome(ProcessCall call) {
        return call.getOutcomeCase() != ProcessCall.OutcomeCase.OUTCOME_NOT_SET;
    }

    /** Gives a wait the outcome of a signal, or that of a process, whose data can always be erased. */
    static ProcessCall.Builder endedBy(ProcessCall.Builder wait, ProcessCall arrived) {
        if (arrived.hasRejection()) wait.setRejection(arrived.getRejection());
        else wait.setValue(arrived.getValue());
        return wait.setErasable(wait.getKind() == ProcessCall.Kind.PROCESS
                && (arrived.hasRejection() || !arrived.getValue().isEmpty()));
    }

    static Rejection rejection(ProcessRejection stored) {
        return Rejection.ofField(Rejection.Code.valueOf(stored.getCode()), stored.getField(), stored.getMessage());
    }

    /** The revision is not recorded, because no generated client shows it. */
    static CommandOutcome outcome(ProcessCall call, Message reply) {
        return call.hasRejection()
                ? rejection(call.getRejection())
                : new CommandOutcome.Completed(0, parse(reply, call.getValue()), false);
    }

    static <M extends Message> M parse(M prototype, ByteString bytes) {
        try {
            return MessageBytes.parse(prototype, bytes);
        } catch (InvalidProtocolBufferException unfit) {
            throw new IllegalStateException(
                    "this release cannot read a stored "
                            + prototype.getDescriptorForType().getFullName(),
                    unfit);
        }
    }

    /** Returns the call as the end of a sentence. */
    static String describe(ProcessCall call) {
        return switch (call.getKind()) {
            case COMMAND -> "the call " + call.getName();
            case LIST -> "a list of " + call.getName();
            case STEP -> "the step \"" + call.getName() + "\"";
            case SLEEP -> "the end of a sleep";
            case SIGNAL -> "the signal " + call.getName();
            case PROCESS -> "the process " + call.getName();
            case FAN_OUT -> "a fan-out to " + call.getName();
            case MARKER -> "the marker \"" + call.getName() + "\"";
            case KIND_UNSPECIFIED, UNRECOGNIZED -> call.getName();
        };
    }

    /** A time outside of the range of a timestamp is as good as its end. */
    static Timestamp timestamp(Instant time) {
        var seconds = Math.max(0, Math.min(time.getEpochSecond(), 253_402_300_000L));
        return Timestamp.newBuilder()
                .setSeconds(seconds)
                .setNanos(time.getNano())
                .build();
    }

    /** The entity adds the time to its clock. */
    static ProcessWait.Builder lasting(Duration time) {
        var end = timestamp(
                time.isNegative()
                        ? Instant.EPOCH
                        : Instant.ofEpochSecond(
                                Math.min(time.toSeconds(), Instant.MAX.getEpochSecond()), time.toNanosPart()));
        var wait = ProcessWait.newBuilder();
        wait.getDurationBuilder().setSeconds(end.getSeconds()).setNanos(end.getNanos());
        return wait;
    }

    static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }
}
