package dev.parvi.sharding;

import dev.parvi.core.store.ShownReason;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.pattern.CircuitBreakerOpenException;
import org.apache.pekko.persistence.RecoveryTimedOut;

/** Classifies failures of the store. */
final class StoreFailures {
    private StoreFailures() {}

    /** Returns whether a later attempt may succeed. Invalid data in the store stays invalid. */
    static boolean isTransient(Throwable cause) {
        return cause instanceof NotServing
                || cause instanceof OutcomeUnknown
                || cause instanceof TimeoutException
                || cause instanceof CircuitBreakerOpenException
                || cause instanceof RecoveryTimedOut
                || isOutOfMemory(cause);
    }

    /** Scala wraps an error that ends a future. */
    private static boolean isOutOfMemory(Throwable cause) {
        return cause instanceof OutOfMemoryError || cause.getCause() instanceof OutOfMemoryError;
    }

    /** Returns the message of the failure, for operators. */
    static String words(Throwable cause) {
        var message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }

    /**
     * Returns the outcome of a command whose events could not be stored. It does not contain the message of the store, which may name files
     * and servers and is only for the log.
     */
    static CommandOutcome toOutcome(Throwable cause) {
        if (cause instanceof Rejection) return new NotServing("an earlier command could not be stored", cause);
        if (cause instanceof NotServing) return ShownReason.forClient("the store did not accept its events", cause);
        if (cause instanceof CircuitBreakerOpenException) return new NotServing("the store is failing", cause);
        return new OutcomeUnknown("the store did not confirm whether the command is stored", cause);
    }
}
