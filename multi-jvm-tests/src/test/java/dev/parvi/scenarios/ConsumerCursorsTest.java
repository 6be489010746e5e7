package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListPages;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.ListQuery;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.IndexCatalog;
import dev.parvi.runtime.history.ClientWithLists;
import dev.parvi.samples.auctions.AuctionEntity;
import dev.parvi.samples.auctions.AuctionState;
import dev.parvi.testkit.InMemoryEntities;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the pages of one delivery on a store and its copy. SQLite sorts entities with equal fields by their first event, which differs in a copy. */
@NullMarked
final class ConsumerCursorsTest {
    private final ListPages pages = new ListPages();

    @Test
    void the_second_page_is_read_from_a_copy(@TempDir Path folder) {
        try (var original = open(folder.resolve("original.db"), "a", "b", "c", "d");
                var copy = open(folder.resolve("copy.db"), "d", "c", "b", "a")) {
            var first = page(original, "");
            assertThat(first.ids()).containsExactly("a", "b");

            assertThat(page(original, first.next()).ids()).containsExactly("c", "d");
            assertThat(page(copy, first.next()).ids()).containsExactly("d", "c");
        }
    }

    private ListQuery.Page page(EventStore store, String cursor) {
        EntityClient noEntities = InMemoryEntities.of(Clock.systemUTC());
        var request = new ListQuery.Request(AuctionEntity.TYPE, List.of(), "status", cursor, 2);
        return pages.read(ClientWithLists.forConsumers(noEntities, store), request)
                .join();
    }

    private static EventStore open(Path file, String... ids) {
        var store = EventStore.open(ConfigFactory.parseMap(Map.of("parvi.persistence.store", "sqlite:" + file))
                .withFallback(ConfigFactory.load()));
        store.claim("cluster", "host", false).join();
        var type = AuctionEntity.TYPE;
        var catalog = IndexCatalog.newBuilder();
        var indexes = catalog.addTypesBuilder().setEntityType(type.name());
        for (var index : type.indexes())
            indexes.addIndexesBuilder()
                    .setNumber(index.number(type.name()))
                    .setFields(index.toString())
                    .setIsComplete(true);
        append(store, DataKind.INDEXES.prefix(), catalog.build());
        var state = AuctionState.getDefaultInstance();
        for (var id : ids) {
            append(store, "auction/" + id, state);
            store.lists()
                    .orElseThrow()
                    .replace("auction/" + id, 1, ListEntry.of(type.name(), type.indexes(), state))
                    .join();
        }
        return store;
    }

    private static void append(EventStore store, String entity, Message event) {
        store.append(new Append(entity, 0, "writer", List.of(StoredEvents.toRecord(event, Instant.EPOCH))))
                .join();
    }
}
