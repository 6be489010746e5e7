package dev.parvi.core.positions;

import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.ConsumerPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Fixes where new consumers begin that do not receive old events. A node does this before it is ready. A worker would do it too late: it may
 * start after the first commands, or only after a crash or a pause.
 */
public final class FirstPositions {
    private FirstPositions() {}

    /** Stores the end of the feed for each worker of such a consumer that has no position. Several nodes may call it at once. */
    public static CompletableFuture<Void> store(DeliveryStore store, List<EventConsumer<?>> consumers) {
        var logs = new ArrayList<PositionLog>();
        for (var consumer : consumers)
            if (!consumer.receivesOldEvents())
                for (var quarter : Workers.quarters()) logs.add(new PositionLog(store, consumer.name(), quarter));
        var isAnyEmpty = CompletableFuture.completedFuture(false);
        for (var log : logs) isAnyEmpty = isAnyEmpty.thenCombine(isEmpty(store, log), Boolean::logicalOr);
        return isAnyEmpty.thenCompose(isNeeded -> isNeeded
                ? store.feedEnd()
                        .thenCompose(end -> CompletableFuture.allOf(logs.stream()
                                .map(log -> begin(store, log, at(end)))
                                .toArray(CompletableFuture<?>[]::new)))
                : CompletableFuture.completedFuture(null));
    }

    /** Stores this cursor for each worker of these consumers that has no position. */
    public static CompletableFuture<Void> store(DeliveryStore store, List<String> consumers, String cursor) {
        return CompletableFuture.allOf(consumers.stream()
                .map(consumer -> store(store, consumer, at(cursor)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Stores this position for each worker of the consumer that has none. */
    public static CompletableFuture<Void> store(DeliveryStore store, String consumer, ConsumerPosition first) {
        return CompletableFuture.allOf(Workers.quarters().stream()
                .map(quarter -> begin(store, new PositionLog(store, consumer, quarter), first))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static ConsumerPosition at(String cursor) {
        return ConsumerPosition.newBuilder().setCursor(cursor).build();
    }

    /** Only reads, because a recovery would take the log from a worker that runs. */
    private static CompletableFuture<Boolean> isEmpty(DeliveryStore store, PositionLog log) {
        return store.head(log.name()).thenApply(head -> head == 0);
    }

    private static CompletableFuture<Void> begin(DeliveryStore store, PositionLog log, ConsumerPosition first) {
        return isEmpty(store, log)
                .thenCompose(isEmpty -> isEmpty ? writeIfAbsent(log, first) : CompletableFuture.completedFuture(true))
                .thenCompose(exists -> exists ? CompletableFuture.completedFuture(null) : begin(store, log, first));
    }

    /** Returns false if another writer has interfered. */
    private static CompletableFuture<Boolean> writeIfAbsent(PositionLog log, ConsumerPosition first) {
        return log.recover()
                .thenCompose(stored -> stored.isPresent() ? CompletableFuture.completedFuture(true) : log.write(first));
    }
}
