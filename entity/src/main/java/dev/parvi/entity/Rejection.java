package dev.parvi.entity;

import dev.parvi.protobuf.RejectionKind;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A valid command that was rejected, and has no events. A client's retry gets the same rejection until the state changes. A command of a consumer
 * gets it every time.
 */
public final class Rejection extends RuntimeException implements CommandOutcome {
    private final Code code;
    private final String field;
    private final RejectionKind kind;

    private Rejection(Code code, String message, String field, @Nullable Throwable cause) {
        this(code, message, field, cause, RejectionKind.ORDINARY);
    }

    private Rejection(Code code, String message, String field, @Nullable Throwable cause, RejectionKind kind) {
        super(message, cause, false, false);
        this.code = code;
        this.field = field;
        this.kind = kind;
    }

    public static Rejection of(Code code, String message) {
        return new Rejection(code, message, "", null);
    }

    /** Creates a rejection because of one field of the request, named as in the {@code .proto} file. */
    public static Rejection ofField(Code code, String field, String message) {
        return new Rejection(code, message, Objects.requireNonNullElse(field, ""), null);
    }

    /** Creates a rejection with its cause. The cause is written to the node's log and never sent to a caller. */
    public static Rejection causedBy(Throwable cause, Code code, String message) {
        return new Rejection(code, message, "", cause);
    }

    public Code code() {
        return code;
    }

    /** Returns the reason as text for the caller. */
    public String message() {
        return String.valueOf(getMessage());
    }

    /** Returns the invalid field of the request, or an empty string. */
    public String field() {
        return field;
    }

    RejectionKind kind() {
        return kind;
    }

    Rejection withKind(RejectionKind other) {
        return new Rejection(code, message(), field, getCause(), other);
    }

    @Override
    public <T> T fold(
            Function<Completed, T> onCompleted,
            Function<Rejection, T> onRejection,
            Function<NotServing, T> onNotServing,
            Function<OutcomeUnknown, T> onUnknown) {
        return onRejection.apply(this);
    }

    /**
     * The reason of a rejection. The codes up to {@link #RESOURCE_EXHAUSTED} are for entities and have the names and meanings of gRPC's
     * status codes; the others are reserved for Parvi.
     */
    public enum Code {
        /** The request is invalid in any state. */
        INVALID_ARGUMENT,
        /** A value is outside of the range that the entity allows. */
        OUT_OF_RANGE,
        /** The subject of the command does not exist. */
        NOT_FOUND,
        /** The command would create something that exists already. */
        ALREADY_EXISTS,
        /** The current state does not allow the command. */
        FAILED_PRECONDITION,
        /** The principal is not allowed to send the command. */
        PERMISSION_DENIED,
        /** A quota of the entity is exhausted. */
        RESOURCE_EXHAUSTED,

        /** The entity is not at the revision that the caller expects. */
        REVISION_MISMATCH,
        /** The idempotency key was used before with another method or request. */
        KEY_REUSED,
        /** This release does not know the method, which a newer node has sent. */
        UNIMPLEMENTED,
        /** The entity's code threw an exception or returned a reply that is too long. Nothing was stored. */
        ENTITY_FAILED,
        /** The entity cannot be recovered from its events. Other entities are not affected. */
        QUARANTINED,
        /** The entity was deleted permanently. */
        DELETED,
        /** The outcome for this idempotency key may have been removed. The command is not executed, but an earlier attempt may have been. */
        KEY_EXPIRED;

        /** Returns whether entities may use this code. */
        public boolean isForAuthors() {
            return compareTo(REVISION_MISMATCH) < 0;
        }
    }
}
