package dev.parvi.persistence.schema;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.protobuf.ConsumerCatalog;
import dev.parvi.protobuf.DeclaredConsumer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The consumers that a store knows. */
public final class StoredConsumers {
    private static final int SLICES_EACH = 4;
    private static final int PAGE = 500;

    private StoredConsumers() {}

    /** Returns the names of the consumers of this type that any release has declared, except those that were declared removed. Does not block. */
    public static CompletableFuture<List<String>> of(EventStore store, String entityType) {
        return read(store)
                .thenApply(stored -> stored.message().getConsumersList().stream()
                        .filter(consumer -> consumer.getEntityType().equals(entityType))
                        .map(DeclaredConsumer::getName)
                        .toList());
    }

    static CompletableFuture<StoredMessage<ConsumerCatalog>> read(EventStore store) {
        return StoredMessage.read(store, EventStore.CONSUMER_CATALOG, ConsumerCatalog.getDefaultInstance());
    }

    /** Returns the id of the position that covers a slice. It is also the owner of the timers of the entities in this slice. */
    static String position(String consumer, int slice) {
        var first = slice - slice % SLICES_EACH;
        return EventStore.CONSUMERS + consumer + "/" + first + "-" + (first + SLICES_EACH - 1);
    }

    static boolean hasPosition(EventStore store, String consumer) {
        return IntStream.iterate(0, slice -> slice < Slices.COUNT, slice -> slice + SLICES_EACH)
                .anyMatch(slice -> StoreReads.get(store.head(position(consumer, slice))) > 0);
    }

    /** Returns whether a single page shows that no consumer has a position. On Cassandra, this needs a store that is almost empty. */
    static boolean hasSurelyNoPositions(EventStore store) {
        var page = StoreReads.get(store.entities(EventStore.CONSUMERS, "", PAGE));
        return page.entities().isEmpty() && page.next().isEmpty();
    }

    /** Returns the consumers that have a position, except those of Parvi itself. Cassandra lists all entities for this. */
    static Set<String> withPositions(EventStore store) {
        var names = new TreeSet<String>();
        var progress = new ScanProgress("Searching all entities for the positions of consumers, in pages of " + PAGE);
        var cursor = "";
        do {
            var page = StoreReads.get(store.entities(EventStore.CONSUMERS, cursor, PAGE));
            for (var position : page.entities()) {
                var id = position.entity().substring(EventStore.CONSUMERS.length());
                if (!id.startsWith(".") && id.contains("/")) names.add(id.substring(0, id.lastIndexOf('/')));
            }
            progress.add(1);
            cursor = page.next();
        } while (!cursor.isEmpty());
        return names;
    }
}
