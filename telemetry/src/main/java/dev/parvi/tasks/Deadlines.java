package dev.parvi.tasks;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Ends requests and attempts that are late. One sweep over all of them, repeated while there are any, is cheaper than a timer for each.
 */
public final class Deadlines {
    /** The pause between two calls of {@link #endLate}, and thus the precision of each time limit. */
    public static final Duration SWEEP_EVERY = Duration.ofMillis(20);

    private final Set<Timed> open = ConcurrentHashMap.newKeySet();

    private final BusyTimer sweeps;

    /** @param afterPause runs its argument after {@link #SWEEP_EVERY} */
    public Deadlines(String name, Consumer<Runnable> afterPause) {
        this.sweeps = new BusyTimer(
                afterPause, () -> !open.isEmpty(), BackgroundTask.guarded(name, () -> endLate(System.nanoTime())));
    }

    public void add(Timed work) {
        open.add(work);
        sweeps.onBusy();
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
