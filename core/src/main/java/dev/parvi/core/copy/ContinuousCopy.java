package dev.parvi.core.copy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A copy that keeps up with a store, step by step. Not thread-safe. */
public interface ContinuousCopy extends AutoCloseable {
    /**
     * Copies the next part. Returns a time before which every acknowledged command is in the copy now; pause before the next call then. Returns an
     * empty result while the histories are copied. After an exception, close this instance and continue with a new one, unless it is {@link Conflict}.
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
