package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.InterceptedSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A store whose calls a test pauses between two statements. Its background tasks go on meanwhile. */
final class PausingNode {
    static final String CONDITIONAL_WRITE = "UPDATE parvi.event SET head";
    static final String PLAIN_APPEND = "INSERT INTO parvi.event";

    /** Blocks, like the stores of {@link BlockingRing}. */
    final EventStore store;

    private final BlockingRing simulated;
    private final EventStore unblocked;
    private Predicate<String> isAwaited = text -> false;
    private CompletableFuture<List<RingRequest>> held = new CompletableFuture<>();
    private CompletableFuture<Void> released = new CompletableFuture<>();

    PausingNode(BlockingRing simulated) {
        this.simulated = simulated;
        unblocked = simulated.stores.open(
                simulated.ring,
                new RingClient(simulated.loop),
                real -> InterceptedSession.sending(real, statement -> {
                    var batch = RingRequest.allOf(statement);
                    return isAwaited.test(batch.get(0).kind().text) && held.complete(batch)
                            ? released.thenCompose(now -> real.executeAsync(statement))
                            : real.executeAsync(statement);
                }));
        store = simulated.blocking(EventStore.class, unblocked);
    }

    /** Runs a call until it is about to send a statement that contains the text. */
    <T> Paused<T> until(String text, Function<EventStore, CompletableFuture<T>> call) {
        return until(statement -> statement.contains(text), call);
    }

    <T> Paused<T> until(Predicate<String> statement, Function<EventStore, CompletableFuture<T>> call) {
        isAwaited = statement;
        held = new CompletableFuture<>();
        released = new CompletableFuture<>();
        var result = call.apply(unblocked);
        var unused = simulated.loop.await(CompletableFuture.anyOf(held, result));
        // No assertion, because a script that misses its fault must not count as the failure of a mutation.
        if (!held.isDone()) throw new IllegalStateException("the call has ended before its pause: " + result);
        return new Paused<>(result);
    }

    final class Paused<T> {
        private final CompletableFuture<T> result;
        private final CompletableFuture<Void> release = released;
        private final List<RingRequest> batch = held.join();

        private Paused(CompletableFuture<T> result) {
            this.result = result;
        }

        /** Sends the statement, and returns when the call has ended. */
        CompletableFuture<T> resume() {
            release.complete(null);
            return simulated.loop.await(result);
        }

        Paused<T> resumeUntil(String text) {
            return until(text, same -> {
                release.complete(null);
                return result;
            });
        }

        /** Lets the write reach only these replicas. The node gets no answer. */
        void landOn(int... replicas) {
            simulated.ring.land(
                    batch, IntStream.of(replicas).mapToObj(simulated::replica).toList());
        }
    }
}
