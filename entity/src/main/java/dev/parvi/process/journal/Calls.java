package dev.parvi.process.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.StoredShape;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessRejection;
import dev.parvi.protobuf.ProcessWait;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Builds and reads {@link ProcessCall}s, which record in the journal what a process has asked for and what outcome it got. */
public final class Calls {
    /** Separates the rpcs in the name of a wait for several signals. */
    public static final String OR = " or ";

    /** The prefix of the names of the markers that Parvi itself adds to a journal. */
    public static final String OWN_MARKER = "parvi: ";

    /**
     * The prefix of the name of a call for a secret. Secrets and lists are both stored with the kind {@code LIST}. The name of a list is an entity
     * type, which has no space, so this prefix distinguishes the two.
     */
    private static final String SECRET = "the secret ";

    /** The message of a rejection is cut at this length, because its record must fit into a message between nodes. */
    private static final int REASON_LENGTH_MAX = 64 << 10;

    private Calls() {}

    public static EntityType.Method run(EntityType<?, ?> type) {
        return Objects.requireNonNull(type.method(ProcessService.RUN));
    }

    /** Returns a command that Parvi itself sends to a process. It has neither a key nor a deadline. */
    public static EntityCommand own(EntityType<?, ?> type, String id, String method, Message request) {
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
    public static Message require(CommandOutcome outcome) {
        if (outcome instanceof RuntimeException failure) throw failure;
        return ((CommandOutcome.Completed) outcome).reply();
    }

    public static ProcessCall.Builder of(ProcessCall.Kind kind, String name) {
        return ProcessCall.newBuilder().setKind(kind).setName(name);
    }

    public static String nameOf(String rpc, String entity) {
        return rpc + " of " + entity;
    }

    public static String nameOfSecret(String name) {
        return SECRET + "\"" + name + "\"";
    }

    public static String rpcOf(ProcessCall command) {
        return command.getName().split(" of ", 2)[0];
    }

    public static String receiverOf(ProcessCall command) {
        return command.getName().split(" of ", 2)[1];
    }

    public static ProcessCall.Builder rejected(ProcessCall.Builder call, Rejection rejection) {
        var reason = rejection.message();
        return call.setRejection(ProcessRejection.newBuilder()
                .setCode(rejection.code().name())
                .setMessage(
                        reason.length() > REASON_LENGTH_MAX
                                ? reason.substring(0, REASON_LENGTH_MAX) + " (cut)"
                                : reason)
                .setField(rejection.field()));
    }

    public static boolean hasOutcome(ProcessCall call) {
        return call.getOutcomeCase() != ProcessCall.OutcomeCase.OUTCOME_NOT_SET;
    }

    /**
     * Gives a wait the signal, or the result of a child process, that has ended it. The data of any process can be erased, so the copy of a child's
     * result is marked as erasable unless it is empty.
     */
    public static ProcessCall.Builder endedBy(ProcessCall.Builder wait, ProcessCall arrived) {
        if (arrived.hasRejection()) wait.setRejection(arrived.getRejection());
        else wait.setValue(arrived.getValue()).setShape(arrived.getShape());
        if (arrived.getKind() == ProcessCall.Kind.SIGNAL && !wait.getName().equals(arrived.getName()))
            wait.setSignal(arrived.getName());
        wait.setLeavesEffects(arrived.getLeavesEffects());
        return wait.setErasable(wait.getKind() == ProcessCall.Kind.PROCESS
                && (arrived.hasRejection() || !arrived.getValue().isEmpty()));
    }

    public static Rejection rejection(ProcessRejection stored) {
        return Rejection.ofField(Rejection.Code.valueOf(stored.getCode()), stored.getField(), stored.getMessage());
    }

    public static ProcessCall.Builder answered(ProcessCall.Builder call, Message value) {
        return call.setValue(value.toByteString()).setShape(StoredShape.of(value));
    }

    /**
     * Returns whether the call has begun, and needs a further attempt. A wait that has timed out has no outcome either, but is not open: a wait is
     * added to the journal only when it has ended.
     */
    public static boolean isOpen(ProcessCall call) {
        return !hasOutcome(call) && !call.getCancelled() && !isTimed(call);
    }

    /**
     * Returns whether a cancellation of the process applies to the call. It does not apply to the calls of a compensation, or of the undo of a child.
     */
    public static boolean isCancellable(ProcessCall call) {
        return !call.getCompensates() && !call.getUndoesChild();
    }

    /** Returns the call without its outcome, so that it gets a further attempt. */
    public static ProcessCall.Builder reopened(ProcessCall call) {
        var open = call.toBuilder().clearOutcome().clearRejects();
        if (call.hasValue()) open.clearProgress();
        if (call.hasTask())
            open.getTaskBuilder().clearClosed().clearStops().clearFault().clearDueMillis();
        return open;
    }

    /** Returns the rpc of a signal, or of the signal that has ended a wait. */
    public static String signalOf(ProcessCall call) {
        return call.getSignal().isEmpty() ? call.getName() : call.getSignal();
    }

    public static boolean isTimed(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.SLEEP || call.getKind() == ProcessCall.Kind.SIGNAL || call.hasJoin();
    }

    /** Returns what remains of a call after the end of its process: what was done and when, but no data. */
    public static ProcessCall withoutData(ProcessCall call) {
        var rest = call.toBuilder()
                .clearDigest()
                .clearOutcome()
                .clearErasable()
                .clearShape()
                .clearChosenKey()
                .clearUnsettled()
                .clearStepKey()
                .clearCaptured()
                .clearTask()
                .clearProgress()
                .clearFailure()
                .clearSite()
                .clearFanOut();
        if (call.hasValue()) rest.setValue(ByteString.EMPTY);
        if (call.hasRejection())
            rest.getRejectionBuilder().setCode(call.getRejection().getCode());
        return rest.build();
    }

    public static <M extends Message> M parse(M prototype, ByteString bytes) {
        try {
            return MessageBytes.parse(prototype, bytes);
        } catch (InvalidProtocolBufferException unfit) {
            throw new IllegalStateException(
                    "this release cannot read a stored "
                            + prototype.getDescriptorForType().getFullName(),
                    unfit);
        }
    }

    /** Returns a phrase that names the call in messages, such as {@code the step "charge"}. */
    public static String describe(ProcessCall call) {
        return switch (call.getKind()) {
            case COMMAND -> "the call " + call.getName();
            case LIST -> call.getName().startsWith(SECRET) ? call.getName() : "a list of " + call.getName();
            case STEP -> "the step \"" + call.getName() + "\"";
            case SLEEP -> "the end of a sleep";
            case SIGNAL -> "the signal " + call.getName();
            case PROCESS -> "the process " + call.getName();
            case FAN_OUT -> "a fan-out to " + call.getName();
            case MARKER -> "the marker \"" + call.getName() + "\"";
            case TASKS, KIND_UNSPECIFIED, UNRECOGNIZED -> call.getName();
        };
    }

    /** Converts a time to a timestamp. A time before 1970 or after the year 9999 is clamped to that range. */
    public static Timestamp timestamp(Instant time) {
        var seconds = Math.max(0, Math.min(time.getEpochSecond(), 253_402_300_000L));
        return Timestamp.newBuilder()
                .setSeconds(seconds)
                .setNanos(time.getNano())
                .build();
    }

    /** Returns a wait of this duration. The entity of the process computes the deadline from its own clock when it begins the wait. */
    public static ProcessWait.Builder lasting(Duration time) {
        var end = timestamp(
                time.isNegative()
                        ? Instant.EPOCH
                        : Instant.ofEpochSecond(
                                Math.min(time.toSeconds(), Instant.MAX.getEpochSecond()), time.toNanosPart()));
        var wait = ProcessWait.newBuilder();
        wait.getDurationBuilder().setSeconds(end.getSeconds()).setNanos(end.getNanos());
        return wait;
    }

    public static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }
}
