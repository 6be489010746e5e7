package dev.parvi.core.copy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A copy that keeps up with a store, step by step. Not thread-safe. */
public interface ContinuousCopy extends AutoCloseable {
    /**
     * Copies the next part. After a cut, returns a time such that the copy has every command that was acknowledged before it; the caller should then
     * wait for {@link #pause}. Returns an empty result while the histories are still being copied. After an exception, close this instance. A new
     * instance can continue, unless the exception is a {@link Conflict}.
     */
    Optional<Instant> advance();

    /** Returns the pause after a cut. */
    Duration pause();

    @Override
    void close();

    /** The source and the copy do not belong together. A new attempt succeeds only if that changes. */
    final class Conflict extends TransferFailure {
        public Conflict(String sentence) {
            super(sentence);
        }
    }
}
