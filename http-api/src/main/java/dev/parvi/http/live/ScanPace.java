package dev.parvi.http.live;

import dev.parvi.http.admission.ReadQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Bounds the share of the store that live lists and totals take. Thread-safe. */
final class ScanPace implements Watch.Pace {
    /** A read is followed by a pause of so many times its duration. */
    private static final int PAUSE_FACTOR = 3;

    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private final Executor executor;
    private final ReadQueue reads;

    ScanPace(Executor executor) {
        this.executor = executor;
        this.reads = new ReadQueue(executor);
    }

    @Override
    public CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> read) {
        return reads.run(() -> nanosOf(read)).thenCompose(nanos -> {
            var pause = Math.min(PAUSE_FACTOR * nanos, PAUSE_NANOS_MAX);
            return CompletableFuture.runAsync(
                    () -> {}, CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, executor));
        });
    }

    private static CompletableFuture<Long> nanosOf(Supplier<CompletableFuture<Void>> read) {
        var begunNanos = System.nanoTime();
        return read.get().thenApply(done -> System.nanoTime() - begunNanos);
    }
}
