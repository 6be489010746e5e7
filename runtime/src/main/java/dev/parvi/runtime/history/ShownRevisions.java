package dev.parvi.runtime.history;

import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Generations;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;

/** Converts between places in the store and {@linkplain Generations shown} revisions. Reads events only if the store was restored. */
public final class ShownRevisions {
    private final EventStore store;
    private final StoreGeneration generation;

    /** Reads the generation of the store for each conversion. */
    public ShownRevisions(EventStore store) {
        this(store, new StoreGeneration(store, () -> false));
    }

    ShownRevisions(EventStore store, StoreGeneration generation) {
        this.store = store;
        this.generation = generation;
    }

    /** Returns the revision of an event; its place if it is unreadable. */
    public static long of(StoredEvent event) {
        return ShownRevision.of(event.revision(), StoredEvents.record(event).getGeneration())
                .value();
    }

    /** Returns false if all revisions are places. */
    public CompletableFuture<Boolean> isRestored() {
        return generation.number().thenApply(number -> number != 0);
    }

    /** Returns the revision of the event at a place; the place itself if the event is missing or damaged. */
    public CompletableFuture<Long> at(String entity, long place) {
        return isRestored()
                .thenCompose(isRestored -> isRestored ? read(entity, place) : CompletableFuture.completedFuture(place))
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DamagedRecord
                        ? CompletableFuture.completedFuture(place)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the revision of the entity's last event, 0 if there is none. */
    public CompletableFuture<Long> head(String entity) {
        return store.head(entity).thenCompose(head -> at(entity, head));
    }

    /** Returns the place that the events with greater revisions follow. The revision may be that of a lost event, or beyond the last one. */
    public CompletableFuture<Long> placeUpTo(String entity, long shown) {
        return isRestored().thenCompose(isRestored -> {
            if (!isRestored || shown == 0) return CompletableFuture.completedFuture(shown);
            return store.head(entity).thenCompose(head -> {
                var place = Math.min(new ShownRevision(shown).place(), head);
                return read(entity, place)
                        .thenCompose(found -> found == shown
                                ? CompletableFuture.completedFuture(place)
                                : search(entity, shown, 0, head));
            });
        });
    }

    /** A binary search. Revisions grow with places, and only the first events of an entity can be missing. */
    private CompletableFuture<Long> search(String entity, long shown, long low, long high) {
        if (low == high) return CompletableFuture.completedFuture(low);
        var middle = (low + high + 1) / 2;
        return read(entity, middle)
                .thenCompose(found ->
                        found <= shown ? search(entity, shown, middle, high) : search(entity, shown, low, middle - 1));
    }

    private CompletableFuture<Long> read(String entity, long place) {
        if (place == 0) return CompletableFuture.completedFuture(0L);
        var found = new ArrayList<StoredEvent>(1);
        return store.replay(entity, place, place, 1, found::add)
                .thenApply(done -> found.isEmpty()
                        ? place
                        : ShownRevision.of(
                                        place,
                                        StoredEvents.require(found.get(0)).getGeneration())
                                .value());
    }
}
