package dev.parvi.persistence.postgres;

import java.util.concurrent.TimeUnit;

/** Measures how long the feed has been waiting for a running writer. All connections of a store share it. Thread-safe. */
final class WriterWait {
    private long heldUpAt;
    private long sinceNanos;

    /** Returns for how long all remaining events have been seen to wait at this horizon. */
    synchronized long millisAt(long horizon) {
        var now = System.nanoTime();
        if (horizon != heldUpAt) {
            heldUpAt = horizon;
            sinceNanos = now;
        }
        return TimeUnit.NANOSECONDS.toMillis(now - sinceNanos);
    }
}
