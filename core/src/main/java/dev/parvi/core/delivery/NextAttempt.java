package dev.parvi.core.delivery;

import java.time.Duration;

/**
 * Ends a delivery whose step has failed and has attempts left. It is an {@link Error}, so that code which handles the failure of a step does not
 * catch it.
 */
public final class NextAttempt extends Error {
    private final Duration pause;

    NextAttempt(String sentence, Duration pause, Exception cause) {
        super(sentence, cause, false, false);
        this.pause = pause;
    }

    public Duration pause() {
        return pause;
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
