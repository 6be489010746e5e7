package dev.parvi.tasks;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Repeats a task while there is work for it, so that an idle node is not woken. Thread-safe. */
public final class BusyTimer {

    private final Consumer<Runnable> afterPause;
    private final BooleanSupplier isBusy;
    private final Runnable task;
    private final AtomicBoolean isPlanned = new AtomicBoolean();

    /** @param afterPause runs its argument once. It throws {@link IllegalStateException} after its end, which ends this timer too */
    public BusyTimer(Consumer<Runnable> afterPause, BooleanSupplier isBusy, Runnable task) {
        this.afterPause = afterPause;
        this.isBusy = isBusy;
        this.task = task;
    }

    /** Call it after each change that makes the condition true. */
    public void onBusy() {
        if (isPlanned.get() || !isPlanned.compareAndSet(false, true)) return;
        try {
            afterPause.accept(this::run);
        } catch (IllegalStateException ended) {
            // The timer remains planned, so there is no further attempt.
        }
    }

    private void run() {
        try {
            task.run();
        } finally {
            isPlanned.set(false);
            if (isBusy.getAsBoolean()) onBusy();
        }
    }
}
