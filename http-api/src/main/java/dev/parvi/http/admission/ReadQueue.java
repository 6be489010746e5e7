package dev.parvi.http.admission;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Bounds the reads of open streams, which do not pass {@link Admission}. A stream has one read at a time, so streams take turns, and the limit of
 * streams bounds the queue. Thread-safe.
 */
public final class ReadQueue {
    private static final int RUNNING_MAX = 8;

    private final Executor executor;
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int begun;

    public ReadQueue(Executor executor) {
        this.executor = executor;
    }

    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> read) {
        return enter().thenComposeAsync(turn -> read.get(), executor).whenComplete((result, failure) -> leave());
    }

    private synchronized CompletableFuture<Void> enter() {
        var turn = new CompletableFuture<Void>();
        if (begun++ < RUNNING_MAX) turn.complete(null);
        else waiting.add(turn);
        return turn;
    }

    private synchronized void leave() {
        begun--;
        var next = waiting.poll();
        if (next != null) next.complete(null);
    }
}
