package dev.parvi.entity;

import com.google.protobuf.Message;
import java.util.function.Function;

/**
 * The outcome of a command. Its type determines whether a retry makes sense: {@link Completed} needs none, {@link Rejection} requires a
 * change by the caller, {@link NotServing} may be retried, and {@link OutcomeUnknown} may be retried with the same idempotency key.
 */
public sealed interface CommandOutcome permits CommandOutcome.Completed, Rejection, NotServing, OutcomeUnknown {

    /** Calls the function for the type of this outcome and returns its result. */
    <T> T fold(
            Function<Completed, T> onCompleted,
            Function<Rejection, T> onRejection,
            Function<NotServing, T> onNotServing,
            Function<OutcomeUnknown, T> onUnknown);

    /**
     * The command was executed, and its events are stored.
     *
     * @param revision the entity's revision after the command; for a query, the revision that it read
     * @param replayed true if this is the stored outcome of an earlier attempt with the same idempotency key
     * @param dependsOnContext true if the reply to a query depends on the time, the principal or the memory, so that it may differ at the same revision
     */
    record Completed(long revision, Message reply, boolean replayed, boolean dependsOnContext)
            implements CommandOutcome {
        /** Creates the outcome of a command, or of a query whose reply depends on the state and the request only. */
        public Completed(long revision, Message reply, boolean replayed) {
            this(revision, reply, replayed, false);
        }

        @Override
        public <T> T fold(
                Function<Completed, T> onCompleted,
                Function<Rejection, T> onRejection,
                Function<NotServing, T> onNotServing,
                Function<OutcomeUnknown, T> onUnknown) {
            return onCompleted.apply(this);
        }
    }
}
