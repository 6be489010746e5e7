package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Requires that an operation succeeds whenever enough complete replicas of all that it needs are up. No messages may be lost meanwhile. */
final class AvailabilityJudge {
    /** The circuit breaker may be open, and a server may have returned since the last look at the ring. */
    private static final int TRIES = 4;

    private final SimulatedRing ring;
    private final EventLoop loop;
    private boolean isExcused;

    AvailabilityJudge(SimulatedRing ring) {
        this.ring = ring;
        this.loop = ring.loop();
    }

    /** @param failureOf runs an operation, and returns its failure or null */
    void judge(
            StoreUser node,
            String entity,
            boolean isIndexed,
            Function<Supplier<CompletableFuture<?>>, @Nullable Throwable> failureOf) {
        var store = node.store();
        var operations = new LinkedHashMap<String, Supplier<CompletableFuture<?>>>();
        operations.put("a read of " + entity, () -> node.read(entity));
        operations.put("an append to " + entity, () -> node.append(entity, isIndexed));
        operations.put("a list", () -> node.list("k0"));
        operations.put("a page of entities", () -> store.entities("", "", 2));
        operations.put(
                "the feed",
                () -> store.recentCursor()
                        .thenCompose(cursor ->
                                store.awaitFeed().thenCompose(fed -> store.feed(Slices.ALL, "", cursor, 100))));
        node.whenSending(this::onStatement);
        operations.forEach((name, operation) -> require(name + " on " + node, () -> failureOf.apply(operation)));
        node.whenSending((sectors, reads) -> {});
    }

    private void require(String name, Supplier<@Nullable Throwable> attempt) {
        isExcused = ring.servers().all().stream().noneMatch(RingServer::acceptsClients);
        for (var tries = 1; ; tries++) {
            var failure = attempt.get();
            if (failure == null || isExcused) return;
            loop.trace(() -> name + " fails: " + failure);
            if (tries == TRIES) loop.fail(name + " fails although its complete replicas are up: " + failure);
            loop.sleep(1_500);
        }
    }

    private void onStatement(Collection<Integer> sectors, boolean reads) {
        for (var sector : sectors)
            isExcused |= reads
                    ? !ring.operator().unrepaired.canRead(sector, ring.servers())
                    : ring.quorum(sector).isEmpty();
    }
}
