package dev.parvi.entity;

import java.time.Duration;

/**
 * A step throws it if the other system asks for a pause, as with the status 429. The attempt does not count. The step runs again after this time,
 * and until then no other step of its {@link Limit} begins.
 */
public final class RetryAfter extends RuntimeException {
    private static final Duration MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofDays(1);

    private final Duration pause;

    /** @param pause the step asks again after at least 100 ms, and at most a day */
    public RetryAfter(Duration pause) {
        super("the other system asks for a pause of " + pause);
        this.pause = pause.compareTo(MIN) < 0 ? MIN : pause.compareTo(MAX) > 0 ? MAX : pause;
    }

    public Duration pause() {
        return pause;
    }
}
