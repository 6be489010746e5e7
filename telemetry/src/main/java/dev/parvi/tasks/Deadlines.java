package dev.parvi.tasks;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends requests and attempts that are late. One periodic sweep over all of them replaces a timer for each. A cancelled timer stays in Pekko's
 * timer wheel until it is due: at 20,000 requests a second with 10 s each, these timers would fill the heap.
 */
public final class Deadlines {
    /** The pause between two calls of {@link #endLate}, and thus the precision of each time limit. */
    public static final Duration SWEEP_EVERY = Duration.ofMillis(20);

    private final Set<Timed> open = ConcurrentHashMap.newKeySet();

    public void add(Timed work) {
        open.add(work);
    }

    public void remove(Timed work) {
        open.remove(work);
    }

    /** @param nowNanos the time in {@link System#nanoTime()} */
    public void endLate(long nowNanos) {
        for (var work : open) work.endIfLate(nowNanos);
    }

    public void endAll(String reason) {
        for (var work : open) work.end(reason);
    }

    /** Work with a time limit. It removes itself when it ends, for whatever reason. */
    public interface Timed {
        void endIfLate(long nowNanos);

        void end(String reason);
    }
}
