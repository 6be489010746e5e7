package dev.parvi.core.positions;

import dev.parvi.core.logs.Logs;
import dev.parvi.protobuf.ConsumerPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The events that one worker has not handled, by its stored position. It includes every event that the feed contained before it was read.
 *
 * @param unknown why any event may be unhandled, or an empty string
 * @param first the first unhandled revision of each entity that has one
 */
record Backlog(String unknown, Map<String, Long> first) {
    /** That of a quarter whose parts have replaced it. */
    static final Backlog DIVIDED = new Backlog("is divided", Map.of());

    private static final int PAGE = 500;
    private static final int PAGES_MAX = 20;

    static CompletableFuture<Backlog> read(DeliveryStore store, String consumer, String entityType, int worker) {
        return new Positions(store)
                .isImported(entityType)
                .thenCompose(isImported -> new PositionLog(store, consumer, worker)
                        .read()
                        .thenCompose(position -> {
                            if (position.isEmpty()) return unknown("has not started");
                            if (Positions.isDivided(position)) return CompletableFuture.completedFuture(DIVIDED);
                            if (isImported || !position.get().getStopped().isEmpty()) return unknown("is stopped");
                            return scan(
                                    store,
                                    entityType,
                                    worker,
                                    position.get().getCursor(),
                                    held(position.get()),
                                    PAGES_MAX);
                        }));
    }

    private static Map<String, Long> held(ConsumerPosition position) {
        var first = new HashMap<String, Long>();
        position.getHeldList().forEach(held -> first.put(held.getEntity(), held.getRevision()));
        return first;
    }

    private static CompletableFuture<Backlog> scan(
            DeliveryStore store, String entityType, int worker, String cursor, Map<String, Long> first, int pages) {
        if (pages == 0) return unknown("is far behind");
        return store.feed(worker, entityType, cursor, PAGE).thenCompose(page -> {
            page.events().forEach(event -> first.merge(event.log(), event.revision(), Math::min));
            page.damaged().forEach(event -> first.merge(event.log(), event.revision(), Math::min));
            if (page.delayMillis() > 0) return unknown("receives its events with a delay");
            return page.isLast()
                    ? CompletableFuture.completedFuture(new Backlog("", first))
                    : scan(store, entityType, worker, page.next(), first, pages - 1);
        });
    }

    private static CompletableFuture<Backlog> unknown(String why) {
        return CompletableFuture.completedFuture(new Backlog(why, Map.of()));
    }

    /** Returns why the event may be unhandled, as the rest of a sentence about the consumer. Returns an empty string if it is handled. */
    CompletableFuture<String> waitsFor(Logs logs, String entity, long revision) {
        var unhandled = first.getOrDefault(entity, Long.MAX_VALUE);
        if (unhandled > revision) return CompletableFuture.completedFuture(unknown);
        return logs.read(entity, unhandled, unhandled, 1)
                .handle((read, failure) -> failure != null || read.isEmpty()
                        ? unhandled
                        : read.get(0).shownRevision())
                .thenApply(shown -> "has not handled revision " + shown + " of " + entity);
    }
}
