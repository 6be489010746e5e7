package dev.parvi.persistence.postgres;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.RemovedMember;
import dev.parvi.persistence.SqlStoreConformance;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.servers.TestLimits;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PostgresStoreIT extends SqlStoreConformance {
    private final PostgresServer server = Stores.shared();

    @Override
    protected EventStore open() {
        return EventStore.open(Stores.emptied(server, "conformance"));
    }

    @Test
    void a_replay_of_several_pages_is_complete_or_fails() {
        var large = "x".repeat(1 << 20);
        for (var head = 0; head < 10; head++) client.append("a", head, "w", large);
        assertThat(client.replay("a", 2, Long.MAX_VALUE, 8))
                .extracting(EventStore.StoredEvent::revision)
                .containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);

        var overtaken = store.replay("a", 1, 10, 10, event -> get(store.deleteTo("a", 7)));
        assertThat(failureOf(overtaken)).isInstanceOf(NotServing.class);
    }

    @Test
    void an_append_that_waits_for_a_lock_replaces_the_entries_that_its_holder_has_stored() throws SQLException {
        var config = Stores.emptied(server, "waiting");
        var entry = new ListEntry(1, ByteString.copyFromUtf8("new"));
        try (var own = EventStore.open(config);
                var holder = server.connect();
                var statement = holder.createStatement()) {
            new StoreClient(own).append("a", 0, "w", "one");
            holder.setAutoCommit(false);
            statement.execute("SELECT FROM waiting.entity FOR UPDATE;"
                    + " INSERT INTO waiting.list_entry SELECT 1, number, 'old' FROM waiting.entity");
            var record = new EventStore.Record(ByteString.copyFromUtf8("two"), "", Set.of(entry));
            var appended = own.append(new EventStore.Append("a", 1, "w", List.of(record)));
            await().atMost(TestLimits.WAIT_MAX).until(() -> {
                try (var waiting = statement.executeQuery("SELECT FROM pg_locks WHERE NOT granted"
                        + " AND pg_backend_pid() = ANY(pg_blocking_pids(pid))")) {
                    return waiting.next();
                }
            });
            holder.commit();

            assertThat(get(appended)).isEqualTo(new Appended(2));
            assertThat(get(own.lists().orElseThrow().of("a"))).containsExactly(entry);
        }
    }

    @Test
    void a_prefetch_reads_small_events() {
        client.append("a", 0, "w", "one", "two", "x".repeat(5_000), "four");
        assertThat(get(store.prefetch(List.of(new DeliveryStore.Range("a", 1, 9))))
                        .get(0))
                .extracting(EventStore.StoredEvent::revision)
                .containsExactly(1L, 2L);
    }

    @Test
    void a_removed_member_cannot_write() throws SQLException {
        var config = Stores.emptied(server, "removed");
        try (var node = EventStore.open(config);
                var successor = EventStore.open(config);
                var connection = server.connect();
                var statement = connection.createStatement()) {
            RemovedMember.cannotWrite(node, successor);
            try (var empty = statement.executeQuery("SELECT FROM removed.entity WHERE head = 0")) {
                assertThat(empty.next()).isFalse();
            }
        }
    }

    @Test
    void a_removal_ends_the_open_transactions_of_that_member_only() throws SQLException {
        RemovedMember.list(store, RemovedMember.ID, 2);
        try (var paused = inTransactionOf(RemovedMember.ID);
                var other = inTransactionOf(2)) {
            RemovedMember.list(store, 2);

            assertThatThrownBy(paused::commit).isInstanceOf(SQLException.class);
            other.commit();
        }
    }

    private Connection inTransactionOf(long member) throws SQLException {
        var connection = server.connect();
        connection.setAutoCommit(false);
        try (var lock = connection.prepareStatement(MemberLock.SHARE)) {
            lock.setLong(1, member);
            lock.execute();
        }
        return connection;
    }

    @Test
    void two_stores_on_one_database_fence_each_other() {
        var config = Stores.freshConfig(server);
        try (var left = EventStore.open(config);
                var right = EventStore.open(config)) {
            var results = new ArrayList<CompletableFuture<AppendResult>>();
            for (var revision = 0; revision < 100; revision++) {
                results.add(left.append(appendOf("a", revision, "left", "left " + revision)));
                results.add(right.append(appendOf("a", revision, "right", "right " + revision)));
            }
            results.forEach(StoreClient::get);
            var reader = new StoreClient(left);
            var head = reader.head("a");
            assertThat(head).isPositive();
            assertThat(results.stream().filter(result -> isAppended(get(result))))
                    .hasSize((int) head);
            assertThat(reader.replay("a"))
                    .hasSize((int) head)
                    .allSatisfy(event -> assertThat(event.record().toStringUtf8())
                            .isEqualTo(event.writer() + " " + (event.revision() - 1)));
        }
    }

    @Test
    void exactly_one_of_two_racing_stores_gets_each_revision() throws Exception {
        var config = Stores.freshConfig(server);
        try (var left = EventStore.open(config);
                var right = EventStore.open(config)) {
            var acknowledged = Collections.synchronizedList(new ArrayList<String>());
            var threads = new ArrayList<Thread>();
            for (var store : List.of(left, right))
                for (var n = 0; n < 4; n++) threads.add(new Thread(() -> race(store, 15, acknowledged)));
            threads.forEach(Thread::start);
            for (var thread : threads) thread.join();
            var stored = new ArrayList<String>();
            for (var event : new StoreClient(left).replay("a"))
                stored.add(event.revision() + " " + event.record().toStringUtf8());
            assertThat(stored).containsExactlyInAnyOrderElementsOf(acknowledged);
            assertThat(left.stats().fenced() + right.stats().fenced()).isPositive();
        }
    }

    /** Appends until this number of appends was successful. */
    private static void race(EventStore store, int times, List<String> acknowledged) {
        var client = new StoreClient(store);
        var head = 0L;
        for (var own = 0; own < times; ) {
            var text = Thread.currentThread().getName() + " " + head;
            var result = client.append("a", head, text, text);
            if (isAppended(result)) {
                acknowledged.add((head + 1) + " " + text);
                own++;
            }
            head = result.<Long>fold(Appended::revision, Fenced::headRevision);
        }
    }

    @Test
    void two_stores_that_write_in_opposite_orders_do_not_deadlock() {
        var config = Stores.freshConfig(server, "postgres.writers = 1");
        var entities = IntStream.range(0, 200).mapToObj(n -> "e" + n).toList();
        var reversed = new ArrayList<>(entities);
        Collections.reverse(reversed);
        try (var left = EventStore.open(config);
                var right = EventStore.open(config)) {
            for (var revision = 0; revision < 10; revision++) {
                var results = new ArrayList<CompletableFuture<AppendResult>>();
                for (var n = 0; n < entities.size(); n++) {
                    results.add(left.append(appendOf(entities.get(n), revision, "left", "l")));
                    results.add(right.append(appendOf(reversed.get(n), revision, "right", "r")));
                }
                assertThat(results.stream().filter(result -> isAppended(get(result))))
                        .hasSize(entities.size());
            }
            assertThat(left.stats().failed() + right.stats().failed()).isZero();
        }
    }

    @Test
    void a_growing_history_can_be_read_concurrently() {
        client.append(
                "a", 0, "w", IntStream.range(0, 500).mapToObj(n -> "e" + n).toArray(String[]::new));
        var replays = new ArrayList<CompletableFuture<Void>>();
        var lists = new ArrayList<List<Long>>();
        for (var n = 0; n < 20; n++) {
            var seen = Collections.synchronizedList(new ArrayList<Long>());
            lists.add(seen);
            replays.add(
                    client.store().replay("a", 1, Long.MAX_VALUE, Long.MAX_VALUE, event -> seen.add(event.revision())));
            client.append("a", 500 + n, "w", "more");
        }
        replays.forEach(StoreClient::get);
        assertThat(lists)
                .allSatisfy(seen -> assertThat(seen)
                        .hasSizeGreaterThanOrEqualTo(500)
                        .containsExactlyElementsOf(Stream.iterate(1L, n -> n + 1)
                                .limit(seen.size())
                                .toList()));
    }

    @Test
    void pipelined_appends_are_checked_independently() {
        client.append("a", 0, "w", "one");
        var results = IntStream.range(0, 50)
                .mapToObj(n -> client.store().append(appendOf("a", n, "rival", "r" + n)))
                .toList();
        assertThat(get(results.get(0))).isEqualTo(new Fenced(1));
        // The writer is wrong about revision 1, but its next append names the correct head. Only the entity can detect
        // this, not the store.
        assertThat(get(results.get(1))).isEqualTo(new Appended(2));
    }

    @Test
    void a_damaged_record_is_reported() throws Exception {
        try (var store = EventStore.open(Stores.config(server, "damaged"))) {
            var damaged = new StoreClient(store);
            damaged.append("a", 0, "w", "one", "two", "three");
            server.execute("UPDATE damaged.event SET record = 'tow' WHERE revision = 2");
            assertThat(failureOf(store.replay("a", 1, 9, 9, event -> {})))
                    .isInstanceOf(DamagedRecord.class)
                    .hasMessageContaining("postgres://127.0.0.1")
                    .hasMessageContaining("the record of a at revision 2 is damaged");
            server.execute("DELETE FROM damaged.event WHERE revision = 2");
            assertThat(failureOf(store.replay("a", 1, 9, 9, event -> {})))
                    .isInstanceOf(DamagedRecord.class)
                    .hasMessageContaining("the record of a at revision 2 is missing");
            damaged.save("a", 1, "after 1");
            damaged.save("a", 3, "after 3");
            server.execute("UPDATE damaged.snapshot SET record = 'x' WHERE revision = 3");
            assertThat(damaged.load("a")).contains("after 1");
        }
    }

    @Test
    void an_invalid_id_only_fails_its_own_append() {
        var good = client.store().append(appendOf("good", 0, "w", "one"));
        for (var id : List.of("a\0b", "\ud800", "x".repeat(3_000)))
            assertThat(failureOf(client.store().append(appendOf(id, 0, "w", "one"))))
                    .isInstanceOf(IllegalArgumentException.class);
        assertThat(get(good)).isEqualTo(new Appended(1));
    }

    @Test
    void an_append_that_the_server_rejects_does_not_affect_its_group() throws Exception {
        try (var store = EventStore.open(Stores.config(server, "strict", "postgres.writers = 1"))) {
            server.execute("ALTER TABLE strict.event ADD CHECK (record <> 'poison')");
            var results = new ArrayList<CompletableFuture<AppendResult>>();
            for (var n = 0; n < 50; n++)
                results.add(store.append(appendOf("e" + n, 0, "w", n == 25 ? "poison" : "fine")));
            assertThat(failureOf(results.remove(25))).isInstanceOf(NotServing.class);
            assertThat(results).allSatisfy(result -> assertThat(get(result)).isEqualTo(new Appended(1)));
        }
    }

    @Test
    void a_full_queue_rejects_appends() {
        try (var store = Stores.openFresh(server, "queue-max = 10")) {
            var results = new ArrayList<CompletableFuture<AppendResult>>();
            for (var n = 0; n < 1_000; n++) results.add(store.append(appendOf("e" + n, 0, "w", "x")));
            var refused = results.stream()
                    .filter(result -> result.handle((stored, failure) -> failure instanceof NotServing)
                            .join())
                    .count();
            assertThat(refused).isPositive().isEqualTo(store.stats().failed());
            assertThat(store.stats().appends()).isEqualTo(1_000 - refused);
        }
    }

    @Test
    void events_of_all_entities_have_an_order_that_a_reader_can_follow() throws Exception {
        try (var store = EventStore.open(Stores.config(server, "ordered"));
                var connection = server.connect();
                var statement = connection.createStatement()) {
            for (var n = 0; n < 20; n++) new StoreClient(store).append("e" + n % 3, n / 3, "w", "" + n);
            // Any other transaction, such as that of a vacuum, delays the events that were stored after it.
            await().atMost(WAIT_MAX).untilAsserted(() -> {
                var order = new ArrayList<String>();
                try (var rows = statement.executeQuery("SELECT record FROM ordered.event"
                        + " WHERE xact < pg_snapshot_xmin(pg_current_snapshot()) ORDER BY xact, position")) {
                    while (rows.next())
                        order.add(ByteString.copyFrom(rows.getBytes(1)).toStringUtf8());
                }
                assertThat(order)
                        .containsExactlyElementsOf(
                                IntStream.range(0, 20).mapToObj(n -> "" + n).toList());
            });
        }
    }

    @Test
    void an_accepted_write_is_stored_before_the_store_closes() {
        var config = Stores.freshConfig(server);
        var store = EventStore.open(config);
        var results = IntStream.range(0, 500)
                .mapToObj(n -> store.append(appendOf("a", n, "w", "e" + n)))
                .toList();
        store.close();
        assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
        try (var again = EventStore.open(config)) {
            assertThat(new StoreClient(again).head("a")).isEqualTo(500);
        }
    }

    @Test
    void a_connection_that_was_cut_while_idle_is_replaced() throws Exception {
        try (var store = EventStore.open(configOf("idler"))) {
            var idler = new StoreClient(store);
            idler.append("a", 0, "w", "one");
            server.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'idler'");
            var answered = store.append(appendOf("a", 1, "w", "two")).handle((stored, failure) -> failure == null);
            if (!get(answered)) idler.append("a", 1, "w", "two");
            assertThat(idler.records("a")).containsExactly("one", "two");
        }
    }

    @Test
    void a_closed_store_leaves_no_connections() throws Exception {
        var config = configOf("leaver");
        var store = EventStore.open(config);
        new StoreClient(store).append("a", 0, "w", "one");
        var unusable =
                ConfigFactory.parseString("parvi.persistence { auto-migrate = off, postgres.schema = never_made }");
        assertThatThrownBy(() -> EventStore.open(unusable.withFallback(config))).isInstanceOf(UnusableStore.class);
        assertThat(connectionsOf("leaver")).isPositive();
        store.close();
        await().atMost(WAIT_MAX).until(() -> connectionsOf("leaver") == 0);
    }

    /** Uses a separate user, whose connections can be distinguished from those of other tests. */
    private Config configOf(String user) throws SQLException {
        server.execute("CREATE ROLE " + user + " SUPERUSER LOGIN PASSWORD '" + PostgresServer.PASSWORD + "'");
        return Stores.configAt(server.url().replace(PostgresServer.USER + "@", user + "@"), user);
    }

    private int connectionsOf(String user) throws SQLException {
        try (var connection = server.connect();
                var statement = connection.createStatement();
                var rows = statement.executeQuery(
                        "SELECT count(*) FROM pg_stat_activity WHERE usename = '" + user + "'")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    static boolean isAppended(AppendResult result) {
        return result.fold(appended -> true, fenced -> false);
    }
}
