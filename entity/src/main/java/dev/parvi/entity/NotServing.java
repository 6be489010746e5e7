package dev.parvi.entity;

import java.util.function.Function;

/** The entity is not available at the moment. Nothing was stored, so the command may be retried with any idempotency key. */
public final class NotServing extends RuntimeException implements CommandOutcome {
    public NotServing(String reason) {
        super(reason, null, false, false);
    }

    /** Creates an outcome with a cause for logs. */
    public NotServing(String reason, Throwable cause) {
        super(reason, cause, false, false);
    }

    /** Returns the human-readable reason. */
    public String reason() {
        return String.valueOf(getMessage());
    }

    @Override
    public <T> T fold(
            Function<Completed, T> onCompleted,
            Function<Rejection, T> onRejection,
            Function<NotServing, T> onNotServing,
            Function<OutcomeUnknown, T> onUnknown) {
        return onNotServing.apply(this);
    }
}
