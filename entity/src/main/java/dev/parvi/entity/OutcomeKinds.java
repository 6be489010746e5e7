package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.protobuf.CommandReply;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.RejectionKind;

/**
 * Distinguishes the outcomes that Parvi treats specially, but that have no code of their own in the released API. An entity may reject with the
 * same code and text, so a rejection has a kind that entities cannot choose. Only a rejection that was stored without a kind is
 * recognized by its text, which therefore must not change.
 *
 * @hidden Not for applications.
 */
public final class OutcomeKinds {
    public static final Rejection REQUEST_TOO_LONG = Rejection.of(
                    Rejection.Code.INVALID_ARGUMENT, "the request is too long to be sent between nodes")
            .withKind(RejectionKind.REQUEST_TOO_LONG);

    private OutcomeKinds() {}

    public static boolean isRequestTooLong(Rejection rejection) {
        return rejection.kind() == RejectionKind.REQUEST_TOO_LONG;
    }

    /** Returns whether the entity's code has failed on an enum number in this request. */
    public static boolean isUnknownEnumValue(Rejection rejection, Message request) {
        if (!lacksKind(rejection)) return rejection.kind() == RejectionKind.UNKNOWN_ENUM_VALUE;
        var unknown = UnknownEnumValue.rejectionOf(request);
        return unknown != null && unknown.message().equals(rejection.message());
    }

    /**
     * Returns the refusal of a signal. Its reason is its form between nodes, and must not change. Entities cannot answer with a refusal.
     *
     * @param process its id with the type
     */
    public static NotServing fullMailbox(String process) {
        return new NotServing("the mailbox of " + process + " is full", new FullMailbox());
    }

    /** Returns whether a signal has met a full mailbox. That may last for days, so the sender should wait without a thread. */
    public static boolean isMailboxFull(CommandOutcome outcome) {
        return outcome instanceof NotServing refusal && refusal.getCause() instanceof FullMailbox;
    }

    /** Returns the refusal of a signal that its process may be about to wait for. The sender repeats it like any other refused command. */
    public static NotServing turnUnderWay(String process) {
        return new NotServing(process + " has not got to its next wait yet");
    }

    public static CommandReply.Rejected toProto(Rejection rejection) {
        return CommandReply.Rejected.newBuilder()
                .setCode(rejection.code().name())
                .setField(rejection.field())
                .setMessage(rejection.message())
                .setKind(rejection.kind())
                .build();
    }

    public static Rejection fromProto(CommandReply.Rejected sent) {
        return Rejection.ofField(codeOf(sent), sent.getField(), sent.getMessage())
                .withKind(sent.getKind());
    }

    /** The request of a stored rejection has reached its entity, so it was not too long. */
    static Rejection fromRecord(OutcomeRecord known, Message request) {
        var stored = known.getRejection();
        var ordinary =
                Rejection.ofField(Rejection.Code.valueOf(stored.getCode()), stored.getField(), stored.getMessage());
        return isUnknownEnumValue(ordinary.withKind(known.getRejectionKind()), request)
                ? ordinary.withKind(RejectionKind.UNKNOWN_ENUM_VALUE)
                : ordinary;
    }

    private static boolean lacksKind(Rejection rejection) {
        return rejection.code() == Rejection.Code.INVALID_ARGUMENT
                && rejection.kind() == RejectionKind.REJECTION_KIND_UNSPECIFIED;
    }

    private static Rejection.Code codeOf(CommandReply.Rejected sent) {
        try {
            return Rejection.Code.valueOf(sent.getCode());
        } catch (IllegalArgumentException newer) {
            return Rejection.Code.FAILED_PRECONDITION;
        }
    }

    private static final class FullMailbox extends RuntimeException {
        FullMailbox() {
            super("the mailbox is full", null, false, false);
        }
    }
}
