package dev.parvi.core.membership;

import dev.parvi.entity.NotServing;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** Callers that wait for the same condition, oldest first. Not thread-safe. */
final class Waiters {
    /** The longest wait. It is long enough for a takeover, and short enough to leave time for a retry of the failed request. */
    private static final long WAIT_MILLIS_MAX = 5_000;

    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
    private long added;

    void add(CompletableFuture<Void> result, long uptime) {
        waiting.addLast(new Waiter(result, ++added, uptime));
    }

    /** Returns a mark for {@link #completeUpTo} that covers all callers so far, and no later caller. */
    long mark() {
        return added;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void completeUpTo(long mark) {
        while (!waiting.isEmpty() && waiting.getFirst().number <= mark)
            waiting.removeFirst().result.complete(null);
    }

    void failLate(long uptime, String reason) {
        while (!waiting.isEmpty() && uptime - waiting.getFirst().since > WAIT_MILLIS_MAX)
            waiting.removeFirst().result.completeExceptionally(new NotServing(reason));
    }

    void failAll(String reason) {
        while (!waiting.isEmpty()) waiting.removeFirst().result.completeExceptionally(new NotServing(reason));
    }

    private record Waiter(CompletableFuture<Void> result, long number, long since) {}
}
