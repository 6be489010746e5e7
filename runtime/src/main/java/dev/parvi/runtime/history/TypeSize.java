package dev.parvi.runtime.history;

import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.TypeStorage;
import java.time.Duration;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;

/** Counts what a store has of one type, from the listing. No store keeps such sums, because each append would have to change them. Blocks. */
public final class TypeSize {
    private static final int PAGE = 1_000;
    private static final Duration WALK_MAX = Duration.ofSeconds(1);
    private static final int SAMPLED_ENTITIES = 4;
    private static final int SAMPLED_EVENTS = 32;

    /** Begins the cursors of the second listing, that of the digests. */
    private static final String DIGESTS = "digests:";

    private TypeSize() {}

    /** Adds the entities from a cursor on, as many as can be listed in about a second. In a type with retention, their digests follow. */
    public static void count(EventStore store, String cursor, TypeStorage.Builder size) {
        var begunNanos = System.nanoTime();
        size.setNext(cursor);
        do {
            if (size.getNext().startsWith(DIGESTS)) addDigests(store, size);
            else addEntities(store, size);
        } while (!size.getNext().isEmpty() && System.nanoTime() - begunNanos < WALK_MAX.toNanos());
    }

    private static void addEntities(EventStore store, TypeStorage.Builder size) {
        var page = StateReplayer.join(store.entities(EntityName.prefixOf(size.getType()), size.getNext(), PAGE));
        var events = page.entities().stream().mapToLong(TypeSize::eventsOf).sum();
        size.setEntities(size.getEntities() + page.entities().size())
                .setEvents(size.getEvents() + events)
                .setBytes(size.getBytes() + Math.round(events * bytesOfEvent(store, page.entities())))
                .setNext(page.next().isEmpty() && !size.getRetention().isEmpty() ? DIGESTS : page.next());
    }

    private static void addDigests(EventStore store, TypeStorage.Builder size) {
        var prefix = DataKind.REMOVED_KEYS.prefix() + EntityName.prefixOf(size.getType());
        var page = StateReplayer.join(store.entities(prefix, size.getNext().substring(DIGESTS.length()), PAGE));
        var digests = page.entities().stream().mapToLong(TypeSize::eventsOf).sum();
        size.setDigests(size.getDigests() + digests)
                .setDigestBytes(size.getDigestBytes() + Math.round(digests * bytesOfEvent(store, page.entities())))
                .setNext(page.next().isEmpty() ? "" : DIGESTS + page.next());
    }

    private static long eventsOf(EntityExtent extent) {
        return extent.head() - extent.deleted();
    }

    /** The entities with the most events determine the size. */
    private static double bytesOfEvent(EventStore store, List<EntityExtent> extents) {
        var sizes = new IntSummaryStatistics();
        extents.stream()
                .sorted(Comparator.comparingLong(TypeSize::eventsOf).reversed())
                .limit(SAMPLED_ENTITIES)
                .forEach(extent -> StateReplayer.join(store.replay(
                        extent.entity(),
                        Math.max(1, extent.head() - SAMPLED_EVENTS + 1),
                        extent.head(),
                        SAMPLED_EVENTS,
                        event -> sizes.accept(event.record().size()))));
        return sizes.getAverage();
    }
}
