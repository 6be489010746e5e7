package dev.parvi.http.live;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Bounds the share of the store that live lists and totals take, because they do not pass admission control. Thread-safe. */
final class ScanPace implements Watch.Pace {
    private static final int RUNNING_MAX = 8;

    /** A read is followed by a pause of so many times its duration. */
    private static final int PAUSE_FACTOR = 3;

    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private final Executor executor;
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int running;

    ScanPace(Executor executor) {
        this.executor = executor;
    }

    @Override
    public CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> read) {
        return enter().thenComposeAsync(
                        turn -> {
                            var begunNanos = System.nanoTime();
                            return read.get().thenCompose(done -> {
                                leave();
                                var pause = Math.min(PAUSE_FACTOR * (System.nanoTime() - begunNanos), PAUSE_NANOS_MAX);
                                return CompletableFuture.runAsync(
                                        () -> {},
                                        CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, executor));
                            });
                        },
                        executor);
    }

    private synchronized CompletableFuture<Void> enter() {
        var turn = new CompletableFuture<Void>();
        if (running++ < RUNNING_MAX) turn.complete(null);
        else waiting.add(turn);
        return turn;
    }

    private synchronized void leave() {
        running--;
        var next = waiting.poll();
        if (next != null) next.complete(null);
    }
}
