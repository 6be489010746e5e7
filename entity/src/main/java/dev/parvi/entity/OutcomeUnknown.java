package dev.parvi.entity;

import java.util.function.Function;

/**
 * The response was lost, so the command may or may not be stored. A retry with the same idempotency key is safe. A retry with another key,
 * or without one, may execute the command twice.
 */
public final class OutcomeUnknown extends RuntimeException implements CommandOutcome {
    public OutcomeUnknown(String reason) {
        super(reason, null, false, false);
    }

    /** Creates an outcome with a cause for logs. */
    public OutcomeUnknown(String reason, Throwable cause) {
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
        return onUnknown.apply(this);
    }
}
