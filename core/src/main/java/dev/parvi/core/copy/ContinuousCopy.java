package dev.parvi.core.copy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A copy that keeps up with a store, step by step. Not thread-safe. */
public interface ContinuousCopy extends AutoCloseable {
    /**
     * Copies the next part. While the histories are still being copied, returns an empty result. Afterwards, each call brings the copy to a
     * <i>cut</i>, a consistent state of the source, and returns a time: the copy has every command that was acknowledged before that time. The caller
     * should then wait for {@link #pause}.
     *
     * <p>After an exception, close this instance. A new instance can continue, unless the exception is a {@link Conflict}.
     */
    Optional<Instant> advance();

    /** Returns the pause after a cut. */
    Duration pause();

    @Override
    void close();

    /** The source and the copy do not belong together, for example because the source was restored. A retry alone does not help. */
    final class Conflict extends TransferFailure {
        public Conflict(String sentence) {
            super(sentence);
        }
    }
}
