package dev.parvi.persistence.cassandra.lists;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.google.protobuf.ByteString;
import com.google.protobuf.Type;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListPlan;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.core.time.Clocks;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.cassandra.InterceptedSession;
import dev.parvi.persistence.cassandra.InterceptedStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.protobuf.schema.ListIndex;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests lists when a node ends between an event and its entries, or has a wrong clock. */
final class ListsIT {
    private static final long INDEX = 7;
    private static final Clocks EARLY = behind(Duration.ofHours(1));

    private String url = "";

    @BeforeEach
    void useAnEmptyKeyspace() {
        url = OneNode.emptyUrl(getClass());
    }

    @Test
    void the_entry_of_a_frozen_node_is_not_listed() {
        var frozen = new CompletableFuture<Void>();
        try (var store = open(Clocks.SYSTEM, "INSERT INTO %s.event", frozen);
                var next = open(Clocks.SYSTEM)) {
            var unanswered = store.append(append(0, "frozen", "x"));
            awaitRows("list_entry", 1);
            assertThat(list(next, "x")).isEmpty();
            append(next, 0, "y");
            frozen.complete(null);
            assertThat(get(unanswered)).isEqualTo(new Fenced(1));
            append(next, 1, "y");
            assertThat(list(next, "x")).isEmpty();
            assertThat(list(next, "y")).containsExactly("auction/a");
            awaitRows("list_entry", 1);
        }
    }

    @Test
    void obsolete_entries_of_a_killed_node_are_not_listed_and_later_deleted() {
        try (var store = open(Clocks.SYSTEM, "DELETE", new CompletableFuture<>())) {
            append(store, 0, "x");
            append(store, 1, "y");
            assertThat(list(store, "x")).isEmpty();
            assertThat(list(store, "y")).containsExactly("auction/a");
            assertThat(rows("list_entry")).isEqualTo(2);
        }
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 2, "z");
            awaitRows("list_entry", 1);
            assertThat(list(store, "y")).isEmpty();
            assertThat(list(store, "z")).containsExactly("auction/a");
            awaitRows("list_version", 2);
        }
    }

    /** A repair copies an entry back from a replica that has missed its deletion. */
    @Test
    void a_list_deletes_an_entry_that_has_returned() {
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 0, "y");
            OneNode.execute("INSERT INTO " + keyspace() + ".list_entry(list, slice, key, entity) VALUES (" + INDEX
                    + ", " + Math.floorMod("auction/a".hashCode(), ListCql.SLICES)
                    + ", 0x78, 'auction/a') USING TIMESTAMP 1");
            assertThat(list(store, "x")).isEmpty();
            awaitRows("list_entry", 1);
            append(store, 1, "x");
            assertThat(list(store, "x")).containsExactly("auction/a");
        }
    }

    @Tag("nightly")
    @Test
    void totals_refuse_too_many_entries_and_delete_the_obsolete_ones() {
        var range = new ListRange(ByteString.EMPTY, ByteString.copyFromUtf8("x"), ByteString.copyFromUtf8("z"));
        var plan = new TotalsPlan(
                new ListPlan(ListIndex.parse(Type.getDescriptor(), "name"), List.of(range), false), List.of(), null);
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 0, "y");
            var insert = "INSERT INTO " + keyspace() + ".list_entry(list, slice, key, entity) VALUES (" + INDEX + ", "
                    + Math.floorMod("auction/a".hashCode(), ListCql.SLICES)
                    + ", 0x78%04x, 'auction/a') USING TIMESTAMP 1;";
            for (var from = 0; from <= 10_000; from += 100)
                OneNode.execute(IntStream.range(from, from + 100)
                        .mapToObj(insert::formatted)
                        .collect(Collectors.joining("", "BEGIN UNLOGGED BATCH ", "APPLY BATCH")));
            var lists = store.lists().orElseThrow();

            assertThat(lists.totals(INDEX, plan).join().all().count()).isEqualTo(1);
            assertThat(OneNode.execute("SELECT key FROM " + keyspace() + ".list_entry WHERE list = " + INDEX
                                    + " ALLOW FILTERING")
                            .all())
                    .hasSize(1);

            var one = List.of(new Record(
                    ByteString.copyFromUtf8("event"), "", Set.of(new ListEntry(INDEX, ByteString.copyFromUtf8("y")))));
            Futures.atOnce(
                            IntStream.range(0, 10_000).boxed().toList(),
                            64,
                            n -> store.append(new Append("auction/many" + n, 0, "owner", one))
                                    .thenAccept(stored -> {}))
                    .join();
            assertThat(lists.totals(INDEX, plan).join().all().count()).isEqualTo(10_001);

            for (var n = 0; n < 1_800; n++) {
                var entries = IntStream.range(0, 50)
                        .mapToObj(value -> new ListEntry(INDEX, ByteString.copyFromUtf8("y" + value)))
                        .collect(Collectors.toSet());
                get(store.append(new Append(
                        "auction/" + n,
                        0,
                        "owner",
                        List.of(new Record(ByteString.copyFromUtf8("event"), "", entries)))));
            }
            assertThatThrownBy(() -> lists.totals(INDEX, plan).join())
                    .cause()
                    .isInstanceOf(Rejection.class)
                    .hasMessageContaining("100,000");
        }
    }

    @Test
    void lists_and_index_builds_delete_no_entry_of_a_slow_append() {
        var slow = new CompletableFuture<Void>();
        try (var other = open(Clocks.SYSTEM);
                var store = open(EARLY, "INSERT INTO %s.list_version", slow)) {
            append(other, 0, "x");
            var unanswered = store.append(append(1, "slow", "y"));
            awaitRows("list_entry", 2);
            for (var key : List.of("y", "z"))
                assertThat(get(other.lists().orElseThrow().replace("auction/a", 1, entries(key))))
                        .isTrue();
            assertThat(list(other, "y")).isEmpty();
            slow.complete(null);
            assertThat(get(unanswered)).isEqualTo(new Appended(2));
            assertThat(list(other, "y")).containsExactly("auction/a");
            assertThat(list(other, "z")).isEmpty();
        }
    }

    @Test
    void a_repeated_append_of_a_replaced_owner_deletes_no_later_entries() {
        try (var replaced = open(Clocks.SYSTEM);
                var store = open(Clocks.SYSTEM)) {
            var first = append(0, "replaced", "x");
            assertThat(get(replaced.append(first))).isEqualTo(new Appended(1));
            append(store, 1, "y");
            awaitRows("list_entry", 1);
            assertThat(get(replaced.append(first))).isEqualTo(new Appended(1));
            await().during(Duration.ofMillis(300))
                    .untilAsserted(() -> assertThat(list(store, "y")).containsExactly("auction/a"));
        }
    }

    @Test
    void the_version_that_counts_is_found_behind_those_of_many_failed_appends() {
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 0, "x");
            get(store.append(appendOf("auction/a", 1, "owner", "event")));
            for (var n = 0; n < 7; n++)
                assertThat(get(store.append(append(1, "stale" + n, "y")))).isEqualTo(new Fenced(2));
            assertThat(list(store, "x")).containsExactly("auction/a");
            append(store, 2, "z");
            awaitRows("list_entry", 1);
            awaitRows("list_version", 2);
            assertThat(list(store, "z")).containsExactly("auction/a");
        }
    }

    @Test
    void a_deleted_entity_keeps_none_of_the_values_that_a_killed_node_has_left() {
        try (var store = open(Clocks.SYSTEM, "DELETE", new CompletableFuture<>())) {
            for (var n = 0; n < 5; n++) append(store, n, "secret" + n);
        }
        try (var store = open(Clocks.SYSTEM)) {
            var deletion = new Record(ByteString.copyFromUtf8("deleted"), "", Set.of());
            get(store.append(new Append("auction/a", 5, "owner", List.of(deletion))));
            get(store.deleteTo("auction/a", 5));
            assertThat(rows("list_entry")).isZero();
            assertThat(rows("list_version")).isEqualTo(1);
        }
    }

    @Test
    void an_entry_returns_although_the_clock_of_its_node_is_slow() {
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 0, "x");
            append(store, 1, "y");
            awaitRows("list_entry", 1);
        }
        try (var store = open(EARLY)) {
            append(store, 2, "x");
            assertThat(list(store, "x")).containsExactly("auction/a");
            awaitRows("list_entry", 1);
            assertThat(list(store, "x")).containsExactly("auction/a");
        }
    }

    @Test
    void a_damaged_event_costs_no_entry() {
        var event = " WHERE entity = 'auction/a' AND bucket = 0 AND kind = 0 AND number = 2 AND revision = 0";
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 0, "x");
            get(store.append(appendOf("auction/a", 1, "owner", "event")));
            assertThat(get(store.append(append(1, "stale", "y")))).isEqualTo(new Fenced(2));
        }
        var checksum = OneNode.execute("SELECT checksum FROM " + keyspace() + ".event" + event)
                .all()
                .get(0)
                .getLong(0);
        try (var store = open(Clocks.SYSTEM)) {
            OneNode.execute("UPDATE " + keyspace() + ".event SET checksum = 0" + event + " IF EXISTS");
            await().during(Duration.ofMillis(500)).until(() -> list(store, "x").isEmpty());
            OneNode.execute("UPDATE " + keyspace() + ".event SET checksum = " + checksum + event + " IF EXISTS");
            assertThat(list(store, "x")).containsExactly("auction/a");
        }
    }

    /** The backup of the index was taken after that of the events. */
    @Test
    void an_index_build_restores_an_entry_that_a_lost_version_has_deleted() {
        try (var store = open(Clocks.SYSTEM)) {
            append(store, 0, "x");
            OneNode.execute("DELETE FROM " + keyspace() + ".list_entry USING TIMESTAMP "
                    + (System.currentTimeMillis() * 1_000 + 1) + " WHERE list = " + INDEX + " AND slice = "
                    + Math.floorMod("auction/a".hashCode(), ListCql.SLICES));
            assertThat(list(store, "x")).isEmpty();
            assertThat(get(store.lists().orElseThrow().replace("auction/a", 1, entries("x"))))
                    .isTrue();
            assertThat(list(store, "x")).containsExactly("auction/a");
        }
    }

    private static Clocks behind(Duration difference) {
        return new Clocks(System::nanoTime, () -> System.currentTimeMillis() - difference.toMillis());
    }

    private EventStore open(Clocks clocks) {
        return open(clocks, "", new CompletableFuture<>());
    }

    /** Opens a store whose requests with a statement that begins like this are held until the future completes. */
    private EventStore open(Clocks clocks, String held, CompletableFuture<?> until) {
        var prefix = String.format(held, keyspace());
        return InterceptedStore.open(
                OneNode.settings(url),
                CassandraSettings.from(OneNode.config(url)),
                real -> InterceptedSession.sending(
                        real,
                        request -> !held.isEmpty() && contains(request, prefix)
                                ? until.thenCompose(end -> real.executeAsync(request))
                                : real.executeAsync(request)),
                clocks);
    }

    private static boolean contains(Statement<?> request, String prefix) {
        if (request instanceof BatchStatement batch) {
            for (var each : batch) if (contains(each, prefix)) return true;
            return false;
        }
        return request instanceof BoundStatement bound
                && bound.getPreparedStatement().getQuery().startsWith(prefix);
    }

    private static void append(EventStore store, long expectedRevision, String key) {
        assertThat(get(store.append(append(expectedRevision, UUID.randomUUID().toString(), key))))
                .isEqualTo(new Appended(expectedRevision + 1));
    }

    private static Append append(long expectedRevision, String writer, String key) {
        var record = new Record(ByteString.copyFromUtf8("event"), "", entries(key));
        return new Append("auction/a", expectedRevision, writer, List.of(record));
    }

    private static Set<ListEntry> entries(String key) {
        return Set.of(new ListEntry(INDEX, ByteString.copyFromUtf8(key)));
    }

    private static List<String> list(EventStore store, String key) {
        var from = ByteString.copyFromUtf8(key);
        var range = new ListRange(ByteString.EMPTY, from, from.concat(ByteString.copyFrom(new byte[1])));
        var lists = store.lists().orElseThrow();
        return get(lists.read(INDEX, List.of(range), false, "", 10)).entities().stream()
                .map(EntityExtent::entity)
                .toList();
    }

    private void awaitRows(String table, int count) {
        await().atMost(Duration.ofSeconds(60)).until(() -> rows(table) == count);
    }

    private int rows(String table) {
        return OneNode.execute("SELECT * FROM " + keyspace() + "." + table)
                .all()
                .size();
    }

    private String keyspace() {
        return url.substring(url.lastIndexOf('/') + 1);
    }
}
