package dev.parvi.core.delivery;

import dev.parvi.entity.Limit;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Ends a delivery whose step must wait, so that the wait takes no thread. It counts neither as a failure nor as an attempt of the event. */
public final class StepWaits extends Error {
    private final transient @Nullable Limit limit;
    private final Duration pause;

    StepWaits(@Nullable Limit limit, Duration pause) {
        super("Parvi delivers the event again when its step may run; do not catch this error", null, false, false);
        this.limit = limit;
        this.pause = pause;
    }

    /** Returns the limit whose permit the step waits for. Without a limit, the step waits for the {@link #pause}. */
    public Optional<Limit> limit() {
        return Optional.ofNullable(limit);
    }

    public Duration pause() {
        return pause;
    }
}
