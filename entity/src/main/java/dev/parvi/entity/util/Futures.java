package dev.parvi.entity.util;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sequences of asynchronous tasks. */
public final class Futures {
    private Futures() {}

    public static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Runs the task for each element when that for the one before has succeeded. */
    public static <T> CompletableFuture<Void> inTurn(Collection<T> all, Function<T, CompletableFuture<Void>> task) {
        var done = done();
        for (var each : all) done = done.thenCompose(before -> task.apply(each));
        return done;
    }

    /** Runs the task for each element, for this many at a time. */
    public static <T> CompletableFuture<Void> atOnce(
            Collection<T> all, int max, Function<T, CompletableFuture<Void>> task) {
        var left = new ConcurrentLinkedQueue<>(all);
        return CompletableFuture.allOf(Stream.generate(() -> repeat(() -> {
                    var next = left.poll();
                    return next == null
                            ? CompletableFuture.completedFuture(false)
                            : task.apply(next).thenApply(done -> true);
                }))
                .limit(Math.min(max, all.size()))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Runs the task again as long as it returns true. Tasks that are complete at once do not grow the stack. */
    public static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> task) {
        var end = new CompletableFuture<Void>();
        repeat(task, end);
        return end;
    }

    private static void repeat(Supplier<CompletableFuture<Boolean>> task, CompletableFuture<Void> end) {
        var next = done().thenCompose(begun -> task.get());
        while (next.isDone() && !next.isCompletedExceptionally() && next.join())
            next = done().thenCompose(begun -> task.get());
        var unused = next.whenComplete((continues, failure) -> {
            if (failure != null) end.completeExceptionally(failure);
            else if (continues) repeat(task, end);
            else end.complete(null);
        });
    }
}
