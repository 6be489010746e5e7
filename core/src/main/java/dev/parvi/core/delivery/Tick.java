package dev.parvi.core.delivery;

import java.time.Duration;

/**
 * A moment on both clocks of a node.
 *
 * @param millis since 1970. It may jump, and is used only for times that are stored or sent
 * @param uptime in milliseconds since any fixed moment, never negative. It never jumps, and measures pauses and time limits
 */
public record Tick(long millis, long uptime) {
    /** An uptime that is never reached. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Returns the uptime after this pause. */
    public long after(Duration pause) {
        return uptime + pause.toMillis();
    }
}
