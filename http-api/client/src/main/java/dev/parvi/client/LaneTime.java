package dev.parvi.client;

import java.util.concurrent.TimeUnit;

/**
 * How long a request may keep its lane of the {@link Combiner}. If that were shorter than the usual response time, a busy node would get many small
 * requests, which make it busier still. So it follows the quicker responses: it drops at once, and rises gradually. Slow entities among quick ones therefore
 * do not lengthen it. Not thread-safe.
 */
final class LaneTime {
    private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private long nanos = NANOS_MIN;

    long nanos() {
        return nanos;
    }

    void onResponse(long afterNanos) {
        nanos = Math.clamp(Math.min(2 * afterNanos, nanos + nanos / 4), NANOS_MIN, NANOS_MAX);
    }
}
