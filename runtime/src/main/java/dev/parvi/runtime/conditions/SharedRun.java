package dev.parvi.runtime.conditions;

import dev.parvi.tasks.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs blocking work for many callers, one run at a time. Each caller gets a run that begins after its call, so it sees what it has changed before. Thread-safe. */
final class SharedRun {
    private static final Executor THREADS =
            run -> Daemons.of("parvi-conditions", run).start();

    private final Runnable work;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private boolean hasLastBegun = true;

    SharedRun(Runnable work) {
        this.work = work;
    }

    synchronized CompletableFuture<Void> next() {
        if (hasLastBegun) last = last.exceptionally(_ -> null).thenRunAsync(this::run, THREADS);
        hasLastBegun = false;
        return last.copy();
    }

    private void run() {
        synchronized (this) {
            hasLastBegun = true;
        }
        work.run();
    }
}
