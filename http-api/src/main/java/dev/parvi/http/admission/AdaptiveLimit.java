package dev.parvi.http.admission;

/**
 * The maximum number of concurrent requests, derived from their latency by additive increase and multiplicative decrease, as in TCP and
 * Netflix's {@code concurrency-limits}. Each window of a tenth of a second counts once, however many responses are late, so a single pause
 * of the garbage collector causes a single step. The limit grows by its square root: from 64 to 1024 in five seconds.
 */
final class AdaptiveLimit {
    private static final long WINDOW_NANOS = 100_000_000;
    private static final double BACKOFF = 0.9;
    /** The tolerated share of late responses in a window, as the divisor: a few replays of entities do not indicate a high load. */
    private static final int LATE_SHARE = 10;

    private final int min;
    private final int max;
    private final long targetNanos;
    private volatile int limit;
    private long windowEndNanos;
    private int answers;
    private int late;
    private int runningMax;

    AdaptiveLimit(AdmissionSettings settings, long nowNanos) {
        this.min = settings.requestsMin();
        this.max = settings.requestsMax();
        this.targetNanos = settings.latencyTarget().toNanos();
        this.limit = max;
        this.windowEndNanos = nowNanos + WINDOW_NANOS;
    }

    int get() {
        return limit;
    }

    /**
     * Adds the latency of a response.
     *
     * @param running the number of concurrent requests
     */
    synchronized void sample(long nowNanos, long tookNanos, int running) {
        answers++;
        if (tookNanos > targetNanos) late++;
        runningMax = Math.max(runningMax, running);
        if (nowNanos - windowEndNanos < 0) return;
        limit = next();
        windowEndNanos = nowNanos + WINDOW_NANOS;
        answers = 0;
        late = 0;
        runningMax = 0;
    }

    /** If only a few requests run, their latency has other reasons than the load. */
    private int next() {
        var isLate = late * LATE_SHARE > answers;
        if (isLate && runningMax <= min) return limit;
        if (isLate) return Math.max(min, (int) (Math.min(limit, runningMax) * BACKOFF));
        return Math.min(max, limit + Math.max(1, (int) Math.sqrt(limit)));
    }
}
