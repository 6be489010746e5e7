package dev.parvi.core.removal;

import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.ShownRevision;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The events that one worker has not handled, by its stored position. It includes every event that the feed contained before it was read.
 *
 * @param unknown why any other event may be unhandled too, or an empty string
 * @param held the place of each held event
 * @param fed the first event of each entity after the cursor, without its content
 */
record Backlog(String unknown, Map<String, Long> held, Map<String, ShownRevision> fed) {
    /** That of a quarter whose parts have replaced it. */
    static final Backlog DIVIDED = unknown("is divided");

    private static final int PAGE = 500;
    private static final int PAGES_MAX = 20;

    static CompletableFuture<Backlog> read(DeliveryStore store, String consumer, String entityType, int worker) {
        return new Positions(store)
                .isImported(entityType)
                .thenCompose(isImported -> new PositionLog(store, consumer, worker)
                        .read()
                        .thenCompose(position -> {
                            if (position.isEmpty())
                                return CompletableFuture.completedFuture(unknown("has not started"));
                            if (Positions.isDivided(position)) return CompletableFuture.completedFuture(DIVIDED);
                            var backlog = new Backlog("", new HashMap<>(), new HashMap<>());
                            position.get()
                                    .getHeldList()
                                    .forEach(held -> backlog.held.put(held.getEntity(), held.getRevision()));
                            return isImported || !position.get().getStopped().isEmpty()
                                    ? backlog.endedBy("is stopped")
                                    : backlog.scan(
                                            cursor -> store.feed(worker, entityType, cursor, PAGE),
                                            position.get().getCursor(),
                                            PAGES_MAX);
                        }));
    }

    private CompletableFuture<Backlog> scan(
            Function<String, CompletableFuture<DeliveryStore.Page>> feed, String cursor, int pages) {
        if (pages == 0) return endedBy("is far behind");
        return feed.apply(cursor)
                .thenCompose(page -> {
                    Stream.concat(page.events().stream(), page.damaged().stream())
                            .forEach(event -> fed.merge(
                                    event.log(),
                                    event.shown(),
                                    (one, other) -> one.place() <= other.place() ? one : other));
                    if (page.delayMillis() > 0) return endedBy("receives its events with a delay");
                    return page.isLast() ? endedBy("") : scan(feed, page.next(), pages - 1);
                })
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DeliveryStore.CursorLost
                        ? endedBy("is stopped")
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Backlog> endedBy(String why) {
        return CompletableFuture.completedFuture(new Backlog(why, held, fed));
    }

    private static Backlog unknown(String why) {
        return new Backlog(why, Map.of(), Map.of());
    }

    /** Returns the first event of the entity that is known to be unhandled. */
    CompletableFuture<Optional<ShownRevision>> firstOf(Logs logs, String entity) {
        var next = Optional.ofNullable(fed.get(entity));
        var place = held.get(entity);
        if (place == null || next.isPresent() && next.get().place() <= place)
            return CompletableFuture.completedFuture(next);
        return LogPages.first(logs, entity, place, place)
                .thenApply(found -> Optional.of(found.map(Logs.Entry::shown).orElse(ShownRevision.of(place, 0))));
    }
}
