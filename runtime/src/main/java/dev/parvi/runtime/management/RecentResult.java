package dev.parvi.runtime.management;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shares one result among all callers within a second. Each query sends requests to every node, and there may be many callers. */
public final class RecentResult<T> {
    private static final Duration AGE_MAX = Duration.ofMillis(900);

    private final Supplier<CompletableFuture<T>> query;
    private @Nullable CompletableFuture<T> last;
    private long lastNanos;

    public RecentResult(Supplier<CompletableFuture<T>> query) {
        this.query = query;
    }

    /** Returns the current result. Waits for a running query, or starts one. */
    T take() {
        return current().join();
    }

    /** Like {@link #take}, without waiting. */
    public synchronized CompletableFuture<T> current() {
        var known = last;
        var isOld = System.nanoTime() - lastNanos > AGE_MAX.toNanos();
        if (known == null || (known.isDone() && isOld)) {
            lastNanos = System.nanoTime();
            known = query.get();
            last = known;
        }
        return known;
    }
}
