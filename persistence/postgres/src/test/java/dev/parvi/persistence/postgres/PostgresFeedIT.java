package dev.parvi.persistence.postgres;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.StoreClient;
import dev.parvi.servers.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the feed with overlapping transactions, foreign transactions and restored dumps. */
final class PostgresFeedIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path folder = Path.of("");

    /** A separate server, because transactions and locks of other tests would interfere. */
    private static @Nullable PostgresServer own;

    private final PostgresServer server = server();
    private final Config config = Stores.emptied(server, "feed", "postgres.writers = 1");
    private final String schema = config.getString("parvi.persistence.postgres.schema");
    private final EventStore store = EventStore.open(config);
    private final StoreClient client = new StoreClient(store);
    private final List<Connection> foreignConnections = new ArrayList<>();

    private static PostgresServer server() {
        var running = own == null ? Stores.startNew() : own;
        own = running;
        return running;
    }

    @AfterAll
    static void stop() {
        if (own != null) own.close();
    }

    @BeforeEach
    void begin() {
        client.append("first", 0, "w", "one");
    }

    @AfterEach
    void close() throws SQLException {
        for (var foreignConnection : foreignConnections) foreignConnection.close();
        store.close();
    }

    @Test
    void an_event_that_is_committed_late_is_still_delivered_in_order() throws SQLException {
        var slow = foreignConnection();
        execute(slow, "INSERT INTO entity(id, head) VALUES ('slow', 1)");
        execute(
                slow,
                "INSERT INTO event(entity, revision, checksum, writer, record) SELECT number, 1, "
                        + RecordChecksum.of(RecordChecksum.entityBytes("slow"), 1, new byte[0])
                        + ", 'w', '' FROM entity WHERE id = 'slow'");
        client.append("fast", 0, "w", "one");
        var reader = FeedReader.from(store, "", 10);
        for (var n = 0; n < 5; n++) reader.next();
        assertThat(reader.entities()).containsExactly("first");
        // The page is marked as the last one, so that readers do not poll without a pause.
        assertThat(reader.next().isLast()).isTrue();
        Awaitility.await().until(() -> reader.next().delayMillis() > 500);
        slow.commit();
        reader.readUntil(TIMEOUT, () -> reader.events() == 3);
        assertThat(reader.next().delayMillis()).isZero();
        assertThat(reader.entities()).containsExactly("fast", "first", "slow");
    }

    @Test
    void the_end_is_after_an_event_that_an_open_transaction_holds_up() throws SQLException {
        var slow = foreignConnection();
        execute(slow, "INSERT INTO entity(id, head) VALUES ('slow', 0)");
        client.append("a", 0, "w", "old");

        var end = store.feedEnd();
        var recent = FeedReader.from(store, get(store.recentCursor()), 10);
        Awaitility.await().atMost(WAIT_MAX).until(() -> recent.next().delayMillis() > 500);
        slow.rollback();
        var strict = FeedReader.from(store, get(end), 10);
        client.append("a", 1, "w", "new");

        recent.readUntil(TIMEOUT, () -> recent.events() == 2);
        strict.readUntil(TIMEOUT, () -> strict.events() > 0);
        assertThat(strict.revisions("a")).containsExactly(2L);
    }

    @Tag("nightly")
    @Test
    void the_end_is_refused_if_a_transaction_stays_open() throws SQLException {
        execute(foreignConnection(), "INSERT INTO entity(id, head) VALUES ('slow', 0)");
        client.append("a", 0, "w", "one");

        assertThat(StoreClient.failureOf(store.feedEnd()))
                .isInstanceOf(NotServing.class)
                .hasMessageContaining("held-feed");
    }

    /** The second writer has the higher number and stores its event while the first one waits for the lock. */
    @Test
    void events_of_an_entity_are_in_order_regardless_of_transaction_numbers() throws Exception {
        for (var entity : List.of("gate", "x", "y", "z")) client.append(entity, 0, "w", "one");
        try (var rival = EventStore.open(config)) {
            var gate = foreignConnection();
            execute(gate, "SELECT FROM entity WHERE id = 'gate' FOR UPDATE");
            var waiting = store.append(appendOf("gate", 1, "w", "two"));
            awaitWriterThatWaits();
            var y = foreignConnection();
            execute(y, "SELECT FROM entity WHERE id = 'y' FOR UPDATE");
            // The new entity keeps the store from appending to all of them in a single statement.
            var group = List.of(
                    store.append(appendOf("new", 0, "w", "one")),
                    store.append(appendOf("x", 1, "w", "two")),
                    store.append(appendOf("y", 1, "w", "two")),
                    store.append(appendOf("z", 2, "w", "three")));
            gate.rollback();
            assertThat(get(waiting)).isEqualTo(new Appended(2));
            awaitWriterThatWaits();
            assertThat(new StoreClient(rival).append("z", 1, "rival", "two")).isEqualTo(new Appended(2));
            y.rollback();
            assertThat(get(group.get(3))).isEqualTo(new Appended(3));
            assertThat(ask("SELECT x.xact < a.xact FROM event x, event a WHERE x.revision = 2 AND a.revision = 2"
                            + " AND x.entity = (SELECT number FROM entity WHERE id = 'x')"
                            + " AND a.entity = (SELECT number FROM entity WHERE id = 'z')"))
                    .as("the first writer had its number first")
                    .isEqualTo("t");
            var reader = FeedReader.from(store, "", 1);
            reader.readUntil(TIMEOUT, () -> reader.events() == 11);
            assertThat(reader.revisions("z")).containsExactly(1L, 2L, 3L);
        }
    }

    /** The first writer's rows arrive in the opposite order, and it appends to them in a single statement. */
    @Test
    void a_writer_that_waits_for_a_row_has_locked_no_later_one() throws Exception {
        for (var entity : List.of("gate", "a", "b")) client.append(entity, 0, "w", "one");
        var gate = foreignConnection();
        execute(gate, "SELECT FROM entity WHERE id = 'gate' FOR UPDATE");
        var waiting = store.append(appendOf("gate", 1, "w", "two"));
        awaitWriterThatWaits();
        var other = foreignConnection();
        execute(other, "SELECT FROM entity WHERE id = 'a' FOR UPDATE");
        var group = List.of(store.append(appendOf("b", 1, "w", "two")), store.append(appendOf("a", 1, "w", "two")));
        gate.rollback();
        get(waiting);
        awaitWriterThatWaits();

        execute(other, "SELECT FROM entity WHERE id = 'b' FOR UPDATE NOWAIT");

        other.rollback();
        assertThat(group).map(StoreClient::get).containsOnly(new Appended(2));
    }

    private void awaitWriterThatWaits() {
        Awaitility.await()
                .atMost(WAIT_MAX)
                .until(() -> ask("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'parvi'"
                                + " AND wait_event_type = 'Lock'")
                        .equals("1"));
    }

    @Test
    void a_foreign_transaction_does_not_delay_the_feed() throws SQLException {
        var unrelated = foreignConnection();
        execute(unrelated, "CREATE TABLE of_a_stranger(n int)");
        unrelated.commit();
        execute(unrelated, "INSERT INTO of_a_stranger VALUES (1)");
        var reader = FeedReader.from(store, get(store.feedEnd()), 10);
        client.append("a", 0, "w", "one", "two");
        assertThat(ask("SELECT bool_and(xact > pg_snapshot_xmin(pg_current_snapshot())) FROM event WHERE writer = 'w'"
                        + " AND entity = (SELECT number FROM entity WHERE id = 'a')"))
                .as("the unrelated transaction would delay a reader that does not ignore it")
                .isEqualTo("t");
        reader.readUntil(TIMEOUT, () -> reader.events() == 2);
        assertThat(reader.entities()).containsExactly("a");
        var end = FeedReader.from(store, get(store.feedEnd()), 10);
        client.append("a", 2, "w", "three");
        end.readUntil(TIMEOUT, () -> end.events() == 1);
        assertThat(end.revisions("a")).containsExactly(3L);
        unrelated.rollback();
        assertThat(reader.next().events()).hasSize(1);
    }

    /** Connections are also opened in the background, and so between two queries for the end of the feed, or for a cut. */
    @Test
    void a_new_connection_does_not_move_the_feed_back_to_a_foreign_transaction() throws SQLException {
        var unrelated = foreignConnection();
        execute(unrelated, "SELECT pg_current_xact_id()");
        client.append("a", 0, "w", "one");
        get(store.awaitFeed());
        var mark = get(store.changeMark());
        // From now on, it looks like a writer.
        execute(unrelated, "SELECT FROM entity FOR UPDATE");

        ask("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'parvi'");

        // Unlike the other reads, this one does not examine a transaction that holds it up.
        var later = Awaitility.await()
                .atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> get(store.changeMark()), any -> true);
        assertThat(later).isNotEmpty().isEqualTo(mark);
    }

    /** Each savepoint has its own number. The server lists them in no order, so a few transactions have many. */
    @Test
    void savepoints_of_foreign_transactions_do_not_delay_the_feed() throws SQLException {
        execute(foreignConnection(), "CREATE TABLE of_savepoints(n int)");
        foreignConnections.get(0).commit();
        for (var each = 0; each < 3; each++) {
            var unrelated = foreignConnection();
            for (var n = 0; n < 20; n++) {
                execute(unrelated, "INSERT INTO of_savepoints VALUES (1)");
                unrelated.setSavepoint();
            }
        }
        var reader = FeedReader.from(store, get(store.feedEnd()), 10);
        client.append("a", 0, "w", "one");
        reader.readUntil(TIMEOUT, () -> reader.events() == 1);
    }

    @Test
    void no_event_is_missed_during_foreign_transactions() throws Exception {
        execute(foreignConnection(), "CREATE TABLE of_strangers(n int)");
        foreignConnections.get(0).commit();
        var stopping = new AtomicBoolean();
        var threads = new ArrayList<Thread>();
        for (var n = 0; n < 2; n++) {
            var unrelated = foreignConnection();
            threads.add(new Thread(() -> comeAndGo(unrelated, stopping)));
        }
        try (var other = EventStore.open(config)) {
            for (var writer : List.of(new StoreClient(store), new StoreClient(other)))
                for (var n = 0; n < 2; n++) {
                    var prefix = writer.hashCode() + "/" + n + "/";
                    threads.add(new Thread(() -> {
                        for (var revision = 0; revision < 100; revision++)
                            for (var entity = 0; entity < 3; entity++)
                                writer.append(prefix + entity, revision, "w", "one");
                    }));
                }
            threads.forEach(Thread::start);
            var reader = FeedReader.from(store, "", 7);
            reader.readUntil(TIMEOUT, () -> reader.events() == 1 + 4 * 100 * 3);
            stopping.set(true);
            for (var thread : threads) thread.join();
            for (var entity : reader.entities())
                if (!entity.equals("first"))
                    assertThat(reader.revisions(entity))
                            .isEqualTo(LongStream.rangeClosed(1, 100).boxed().toList());
        }
    }

    private static void comeAndGo(Connection unrelated, AtomicBoolean stopping) {
        try {
            for (var n = 0; !stopping.get(); n++) {
                execute(unrelated, "INSERT INTO of_strangers VALUES (1)");
                Thread.sleep(n % 10);
                unrelated.commit();
            }
        } catch (SQLException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void another_process_can_continue_from_a_saved_cursor() {
        client.append("a", 0, "w", "one", "two", "three");
        var reader = FeedReader.from(store, "", 2);
        reader.next();
        var end = get(store.feedEnd());
        try (var other = EventStore.open(config)) {
            var second = FeedReader.from(other, reader.cursor(), 10);
            second.readUntil(TIMEOUT, () -> second.events() == 2);
            assertThat(second.revisions("a")).containsExactly(2L, 3L);
            assertThat(FeedReader.from(other, end, 10).next().events()).isEmpty();
        }
    }

    @Test
    void a_damaged_event_is_reported_and_the_feed_continues() throws SQLException {
        client.append("a", 0, "w", "one", "two", "three");
        server.execute("UPDATE " + schema + ".event SET record = 'TWO' WHERE revision = 2");
        for (var max : List.of(1, 100)) {
            var reader = FeedReader.from(store, "", max);
            reader.readUntil(TIMEOUT, () -> reader.events() == 3);
            assertThat(reader.revisions("a")).containsExactly(1L, 3L);
            assertThat(reader.damaged())
                    .singleElement()
                    .satisfies(damaged ->
                            assertThat(damaged).hasMessageContaining("the record of a at revision 2 is damaged"));
        }
    }

    @Test
    void a_filtered_page_ends_before_it_has_read_everything() {
        var texts = IntStream.range(0, PostgresFeed.ROWS_MAX).mapToObj(n -> "").toArray(String[]::new);
        client.append("many", 0, "w", texts);
        client.append("one", 0, "w", "wanted");
        var reader = new FeedReader(store, Slices.ALL, "one", "", 10);
        assertThat(reader.next().isLast()).isFalse();
        assertThat(reader.events()).isZero();
        reader.readUntil(TIMEOUT, () -> reader.events() == 1);
        assertThat(reader.next().isLast()).isTrue();
    }

    @Test
    void the_last_event_is_found_without_reading_the_others() throws SQLException {
        assertThat(ask("EXPLAIN (FORMAT JSON) " + PostgresFeed.FIND_LAST))
                .contains("event_feed")
                .doesNotContain("Sort");
    }

    @Test
    void a_restored_server_invalidates_newer_cursors() {
        var parts = get(store.feedEnd()).split("[.@]");
        var later = Long.parseLong(parts[0]) + 1_000_000 + "." + parts[1] + "@" + parts[2];
        assertThat(failureOf(store.feed(Slices.ALL, "", later, 10)))
                .isInstanceOf(LostCursor.class)
                .hasMessageContaining("was reset");
    }

    @Test
    void the_feed_of_a_restored_dump_continues_after_the_first_write() throws Exception {
        try (var another = Stores.startNew()) {
            var busy = foreignConnection();
            for (var n = 0; n < 1_000; n++) {
                execute(busy, "SELECT pg_current_xact_id()");
                busy.commit();
            }
            client.append("a", 0, "w", "one");
            client.append("a", 1, "w", "two");
            var cursor = get(store.feedEnd());
            var dump = folder.resolve("dump.sql");
            server.dump(schema, dump);
            another.restore(dump);
            var there = Stores.config(another, schema, "auto-migrate = off");
            try (var restored = EventStore.open(there)) {

                assertThat(failureOf(restored.feed(Slices.ALL, "", "", 10)))
                        .isInstanceOf(NotServing.class)
                        .hasMessageContaining("parvi store migrate");
                new StoreClient(restored).append("a", 2, "w", "three");
                new StoreClient(restored).append("a", 3, "w", "four");
                get(restored.awaitFeed());
                assertThat(get(restored.feed(Slices.ALL, "", cursor, 10)).events())
                        .map(event -> event.revision())
                        .endsWith(3L, 4L);
                var reader = FeedReader.from(restored, "", 1);
                reader.readUntil(TIMEOUT, () -> reader.events() == 5);
                assertThat(reader.revisions("a")).containsExactly(1L, 2L, 3L, 4L);
            }
        }
    }

    /** Opens a transaction like a person who works with the tables directly. */
    private Connection foreignConnection() throws SQLException {
        var foreignConnection = server.connect();
        foreignConnections.add(foreignConnection);
        foreignConnection.setSchema(schema);
        foreignConnection.setAutoCommit(false);
        return foreignConnection;
    }

    private String ask(String sql) throws SQLException {
        try (var connection = server.connect()) {
            connection.setSchema(schema);
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery(sql)) {
                rows.next();
                return rows.getString(1);
            }
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
