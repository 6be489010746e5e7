package dev.parvi.persistence.postgres;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.StoreClient;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests readers of one type at the end of the feed. */
final class SharedFeedIT {
    private static final String TYPE = "account/";

    /** A separate server, because transactions of other tests would interfere. */
    private static @Nullable PostgresServer own;

    private final PostgresServer server = server();

    /** A second writer would connect in the background, and be counted among the sessions that wait for a lock. */
    private final Config config = Stores.emptied(server, "shared_feed", "postgres { readers = 2, writers = 1 }");

    private final EventStore store = EventStore.open(config);
    private final StoreClient client = new StoreClient(store);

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
    void begin() throws SQLException {
        client.append(TYPE + "first", 0, "w", "one");
        connectBothReaders(store);
    }

    /** Each new connection discards the list, and the second one is opened in the background. Two reads that wait at once prove that it is open. */
    private void connectBothReaders(EventStore opened) throws SQLException {
        try (var blocker = open()) {
            execute(blocker, "LOCK TABLE entity");
            var reads = List.of(opened.head(TYPE + "first"), opened.head(TYPE + "first"));
            awaitWaiting(2);
            blocker.rollback();
            reads.forEach(StoreClient::get);
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void sixteen_readers_examine_an_event_twice_in_all() throws SQLException {
        var events = 800;
        store.close();
        var before = examinedRows();
        try (var counted = EventStore.open(config)) {
            connectBothReaders(counted);
            var end = get(counted.feedEnd());
            var readers = IntStream.range(0, Slices.COUNT)
                    .mapToObj(slice -> new FeedReader(counted, new Slices(slice, slice), TYPE, end, 500))
                    .toList();
            readers.forEach(FeedReader::next);
            IntStream.range(0, events)
                    .mapToObj(n -> counted.append(appendOf(TYPE + n, 0, "w", "one")))
                    .toList()
                    .forEach(StoreClient::get);
            get(counted.awaitFeed());
            for (var reader : readers) while (!reader.next().isLast()) continue;
            assertThat(readers.stream().mapToLong(FeedReader::events).sum()).isEqualTo(events);
        }
        assertThat(examinedRows() - before).isBetween(2L * events, 3L * events);
    }

    /** A session reports its numbers at the latest when it ends. */
    private long examinedRows() throws SQLException {
        await().atMost(WAIT_MAX)
                .until(() -> ask("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'parvi'") == 0);
        return ask("SELECT idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = 'event_feed'");
    }

    /** The first query has its snapshot, and waits for the table that only it needs. */
    @Test
    void a_reader_does_not_get_the_result_of_a_query_that_began_before_its_call() throws SQLException {
        var cursor = atEnd().cursor();
        client.append(TYPE + "a", 0, "w", "one");
        try (var writer = open();
                var blocker = open()) {
            insert(writer, TYPE + "late");
            var lock = CompletableFuture.runAsync(() -> execute(blocker, "LOCK TABLE entity"));
            awaitWaiting(1);
            var first = store.feed(Slices.ALL, TYPE, cursor, 10);
            awaitWaiting(2);
            writer.commit();
            get(lock);
            var second = store.feed(Slices.ALL, TYPE, cursor, 10);
            blocker.rollback();

            get(first);
            assertThat(get(second).events()).map(StoredEvent::entity).containsExactly(TYPE + "a", TYPE + "late");
        }
    }

    private void awaitWaiting(int sessions) {
        await().atMost(WAIT_MAX)
                .until(() -> ask("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'") == sessions);
    }

    @Test
    void events_wait_for_an_earlier_writer_and_the_delay_is_reported() throws SQLException {
        var reader = atEnd();
        try (var slow = open()) {
            insert(slow, TYPE + "slow");
            client.append(TYPE + "fast", 0, "w", "one");
            await().atMost(WAIT_MAX).until(() -> reader.next().delayMillis() > 300);
            assertThat(reader.events()).isZero();
            slow.commit();
        }
        var page = reader.next();
        assertThat(page.events()).map(StoredEvent::entity).containsExactly(TYPE + "slow", TYPE + "fast");
        assertThat(page.delayMillis()).isZero();
    }

    @Test
    void a_foreign_transaction_does_not_delay_the_readers() throws SQLException {
        var reader = atEnd();
        try (var unrelated = open()) {
            execute(unrelated, "SELECT pg_current_xact_id()");
            client.append(TYPE + "a", 0, "w", "one");
            assertThat(reader.next().events()).hasSize(1);
        }
    }

    @Test
    void listed_events_that_are_deleted_or_damaged_later_are_not_delivered() throws SQLException {
        var reader = atEnd();
        client.append(TYPE + "a", 0, "w", "one", "two", "three");
        atEnd();
        get(store.deleteTo(TYPE + "a", 1));
        server.execute("UPDATE shared_feed.event SET record = 'TWO' WHERE revision = 2");
        reader.next();
        assertThat(reader.revisions(TYPE + "a")).containsExactly(3L);
        assertThat(reader.damaged()).hasSize(1);
    }

    @Test
    void a_reader_that_has_fallen_behind_the_list_misses_nothing() {
        var slow = atEnd();
        var fast = atEnd();
        var count = 2 * RecentEvents.KEPT + 1;
        client.append(TYPE + "a", 0, "w", Collections.nCopies(count, "").toArray(String[]::new));
        for (var reader : List.of(fast, slow)) {
            while (!reader.next().isLast()) continue;
            assertThat(reader.revisions(TYPE + "a"))
                    .isEqualTo(LongStream.rangeClosed(1, count).boxed().toList());
        }
    }

    @Test
    void a_new_reader_does_not_wait_until_an_unused_list_has_caught_up() {
        atEnd();
        client.append(
                "other/a",
                0,
                "w",
                Collections.nCopies(2 * PostgresFeed.ROWS_MAX, "").toArray(String[]::new));
        var end = get(store.feedEnd());
        client.append(TYPE + "a", 0, "w", "one");
        assertThat(get(store.feed(Slices.ALL, TYPE, end, 10)).events()).hasSize(1);
    }

    @Test
    void a_page_of_large_events_is_limited() {
        var reader = atEnd();
        var text = "x".repeat((int) FeedPage.BYTES_MAX / 4 - 1_000);
        for (var n = 0; n < 7; n++) client.append(TYPE + "a", n, "w", text);
        assertThat(reader.next().events()).hasSize(5);
        assertThat(reader.next().events()).hasSize(2);
    }

    @Test
    void cursors_of_a_later_state_or_another_server_are_lost() {
        var parts = atEnd().cursor().split("[.@]");
        for (var cursor : List.of(Long.parseLong(parts[0]) + 1_000_000 + ".0@" + parts[2], parts[0] + ".0@1", "x"))
            assertThat(failureOf(store.feed(Slices.ALL, TYPE, cursor, 10))).isInstanceOf(LostCursor.class);
    }

    /** Returns a reader whose type is listed from now on. */
    private FeedReader atEnd() {
        var reader = new FeedReader(store, Slices.ALL, TYPE, get(store.feedEnd()), 5_000);
        reader.next();
        return reader;
    }

    private Connection open() throws SQLException {
        var connection = server.connect();
        connection.setSchema("shared_feed");
        connection.setAutoCommit(false);
        return connection;
    }

    private static void insert(Connection connection, String entity) {
        execute(connection, "INSERT INTO entity(id, head) VALUES ('" + entity + "', 1)");
        execute(
                connection,
                "INSERT INTO event(entity, revision, checksum, writer, record) SELECT number, 1, "
                        + RecordChecksum.of(RecordChecksum.entityBytes(entity), 1, new byte[0])
                        + ", 'w', '' FROM entity WHERE id = '" + entity + "'");
    }

    private static void execute(Connection connection, String sql) {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException failure) {
            throw new AssertionError(failure);
        }
    }

    private long ask(String sql) throws SQLException {
        try (var connection = server.connect();
                var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getLong(1);
        }
    }
}
