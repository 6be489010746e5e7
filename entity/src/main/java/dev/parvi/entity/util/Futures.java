package dev.parvi.entity.util;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sequences of asynchronous steps. */
public final class Futures {
    private Futures() {}

    public static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Runs the step for each element when that for the one before has succeeded. */
    public static <T> CompletableFuture<Void> inTurn(Collection<T> all, Function<T, CompletableFuture<Void>> step) {
        var done = done();
        for (var each : all) done = done.thenCompose(before -> step.apply(each));
        return done;
    }

    /** Runs the step for each element, for this many at a time. */
    public static <T> CompletableFuture<Void> atOnce(
            Collection<T> all, int max, Function<T, CompletableFuture<Void>> step) {
        var left = new ConcurrentLinkedQueue<>(all);
        return CompletableFuture.allOf(Stream.generate(() -> repeat(() -> {
                    var next = left.poll();
                    return next == null
                            ? CompletableFuture.completedFuture(false)
                            : step.apply(next).thenApply(done -> true);
                }))
                .limit(Math.min(max, all.size()))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Runs the step again as long as it returns true. Steps that are complete at once do not grow the stack. */
    public static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> step) {
        var end = new CompletableFuture<Void>();
        repeat(step, end);
        return end;
    }

    private static void repeat(Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> end) {
        var next = done().thenCompose(begun -> step.get());
        while (next.isDone() && !next.isCompletedExceptionally() && next.join())
            next = done().thenCompose(begun -> step.get());
        var unused = next.whenComplete((continues, failure) -> {
            if (failure != null) end.completeExceptionally(failure);
            else if (continues) repeat(step, end);
            else end.complete(null);
        });
    }
}
