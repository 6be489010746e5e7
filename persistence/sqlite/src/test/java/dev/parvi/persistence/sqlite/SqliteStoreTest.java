package dev.parvi.persistence.sqlite;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.NotServing;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.RemovedMember;
import dev.parvi.persistence.SqlStoreConformance;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.StoreSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the conformance suite with a file, and tests errors that only files can have. */
final class SqliteStoreTest extends SqlStoreConformance {
    @TempDir
    Path folder = Path.of("");

    @Override
    protected EventStore open() {
        return open("store.db");
    }

    @Test
    void a_removed_member_cannot_write() {
        try (var successor = open()) {
            RemovedMember.cannotWrite(store, successor);
        }
    }

    @Test
    void many_may_open_a_new_file_at_the_same_moment() {
        for (var round = 0; round < 10; round++) {
            var name = "fresh-" + round + ".db";
            var opening = IntStream.range(0, 4)
                    .mapToObj(n -> CompletableFuture.supplyAsync(() -> open(name), task -> new Thread(task).start()))
                    .toList();
            opening.forEach(store -> store.join().close());
        }
    }

    @Test
    void stored_events_exist_after_reopening() {
        try (var store = open("again.db")) {
            var first = new StoreClient(store);
            first.append("a", 0, "w", "one", "two");
            first.save("a", 2, "after 2");
            first.appendKeyed("keyed", 0, "k1", "k2");
        }
        try (var store = open("again.db")) {
            var second = new StoreClient(store);
            assertThat(second.records("a")).containsExactly("one", "two");
            assertThat(second.load("a")).contains("after 2");
            assertThat(second.find("keyed", "k1")).containsExactly(1L);
            assertThat(second.append("a", 1, "w", "rival")).isEqualTo(new Fenced(2));
            assertThat(second.append("a", 2, "w", "three")).isEqualTo(new Appended(3));
        }
    }

    @Test
    void a_folder_may_have_any_name() {
        var name = "a b?mode=memory&cache=shared#c%20d;e/store.db";
        try (var store = open(name)) {
            new StoreClient(store).append("a", 0, "w", "one");
        }
        assertThat(folder.resolve(name)).isNotEmptyFile();
        try (var store = open(name)) {
            assertThat(new StoreClient(store).records("a")).containsExactly("one");
        }
    }

    @Test
    void events_of_another_process_are_found() {
        try (var one = open("found.db");
                var two = open("found.db")) {
            new StoreClient(one).appendKeyed("a", 0, "k");
            assertThat(new StoreClient(two).find("a", "k")).containsExactly(1L);
        }
    }

    @Test
    void keys_with_the_same_hash_are_found_together() {
        var file = folder.resolve("collision.db");
        try (var store = SqliteStore.open(file, StoreSettings.on(file), SqliteConnection::new, key -> 7)) {
            var colliding = new StoreClient(store);
            colliding.appendKeyed("a", 0, "k1", "k2");
            colliding.append("a", 2, "w", "without a key");
            assertThat(colliding.find("a", "k1")).containsExactly(2L, 1L);
            assertThat(colliding.find("a", "")).isEmpty();
        }
    }

    /** Existing files contain these hashes, so another hash function would not find their keys. */
    @Test
    void the_hash_of_a_key_never_changes() {
        assertThat(RecordChecksum.ofKey("abc")).isEqualTo(0xba7816bf8f01cfeaL);
    }

    @Test
    void the_writing_connection_syncs_every_commit_and_runs_no_automatic_checkpoints() throws SQLException {
        var file = folder.resolve("store.db");
        try (var connection = new SqliteFile(file, StoreSettings.on(file)).openWriter()) {
            assertThat(ask(connection, "PRAGMA synchronous")).isEqualTo("2");
            assertThat(ask(connection, "PRAGMA journal_mode")).isEqualTo("wal");
            assertThat(ask(connection, "PRAGMA wal_autocheckpoint")).isEqualTo("0");
        }
    }

    @Test
    void closing_stores_accepted_writes() {
        var results = new ArrayList<CompletableFuture<AppendResult>>();
        try (var store = open("closing.db")) {
            for (var n = 0; n < 2_000; n++) results.add(store.append(appendOf("a", n, "w", "event " + n)));
        }
        assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
        try (var store = open("closing.db")) {
            assertThat(new StoreClient(store).head("a")).isEqualTo(2_000);
        }
    }

    @Test
    void the_last_of_several_that_close_at_once_leaves_one_complete_file() {
        for (var round = 0; round < 10; round++) {
            var name = "closing-" + round + ".db";
            var stores = List.of(open(name), open(name), open(name));
            for (var store : stores) new StoreClient(store).append("e" + store.hashCode(), 0, "w", "event");
            var closing = stores.stream()
                    .map(store -> CompletableFuture.runAsync(store::close, task -> new Thread(task).start()))
                    .toList();
            closing.forEach(CompletableFuture::join);
            assertThat(folder.resolve(name + "-wal")).doesNotExist();
        }
    }

    @Test
    void concurrent_callers_share_a_sync() throws SQLException {
        try (var store = open("group.db");
                var lock = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("group.db"))) {
            SqliteFile.execute(lock, "BEGIN IMMEDIATE");
            var results = new ArrayList<CompletableFuture<AppendResult>>();
            for (var n = 0; n < 1_000; n++) results.add(store.append(appendOf("e" + n, 0, "w", "event")));
            SqliteFile.execute(lock, "COMMIT");
            results.forEach(StoreClient::get);
            assertThat(store.stats().commits()).isLessThan(100);
        }
    }

    @Test
    void two_stores_on_one_file_fence_each_other() {
        try (var one = open("shared.db");
                var two = open("shared.db")) {
            var left = new StoreClient(one);
            var right = new StoreClient(two);
            for (var revision = 0; revision < 40; revision += 2) {
                assertThat(left.append("a", revision, "left", "l")).isEqualTo(new Appended(revision + 1));
                assertThat(right.append("a", revision, "right", "r")).isEqualTo(new Fenced(revision + 1));
                assertThat(right.append("a", revision + 1, "right", "r")).isEqualTo(new Appended(revision + 2));
                assertThat(left.append("a", revision + 1, "left", "l")).isEqualTo(new Fenced(revision + 2));
            }
            assertThat(left.records("a")).isEqualTo(right.records("a")).hasSize(40);
        }
    }

    @Test
    void a_damaged_record_fails_the_replay_with_its_revision() throws SQLException {
        client.append("a", 0, "w", "one", "two", "three");
        tamper("UPDATE event SET record = CAST('TWO' AS BLOB) WHERE revision = 2");
        assertThat(failureOf(replayOf("a")))
                .isInstanceOfSatisfying(DamagedRecord.class, damaged -> {
                    assertThat(damaged.entity()).isEqualTo("a");
                    assertThat(damaged.revision()).isEqualTo(2);
                })
                .hasMessage(folder.resolve("store.db")
                        + ": the record of a at revision 2 is damaged: its checksum does not match");
    }

    @Test
    void a_record_under_another_entity_or_revision_is_damaged() throws SQLException {
        client.append("a", 0, "w", "one");
        client.append("b", 0, "w", "uno");
        tamper("UPDATE event SET entity = 3 - entity, revision = revision + 10");
        tamper("UPDATE event SET revision = revision - 10");
        assertThat(failureOf(replayOf("a"))).isInstanceOf(DamagedRecord.class);
    }

    @Test
    void a_missing_record_fails_the_replay_with_its_revision() throws SQLException {
        client.append("a", 0, "w", "one", "two", "three");
        tamper("DELETE FROM event WHERE revision = 2");
        assertThat(failureOf(replayOf("a"))).hasMessageEndingWith("the record of a at revision 2 is missing");
    }

    @Test
    void a_damaged_snapshot_is_ignored() throws SQLException {
        client.append("a", 0, "w", "one", "two");
        client.save("a", 1, "after 1");
        client.save("a", 2, "after 2");
        tamper("UPDATE snapshot SET record = CAST('AFTER 2' AS BLOB) WHERE revision = 2");
        assertThat(client.load("a")).contains("after 1");
    }

    @Test
    void failed_readers_recover() throws SQLException {
        client.append("a", 0, "w", "one");
        tamper("ALTER TABLE event RENAME TO hidden");
        for (var n = 0; n < 5; n++) assertThat(failureOf(replayOf("a"))).isInstanceOf(NotServing.class);
        tamper("ALTER TABLE hidden RENAME TO event");
        for (var n = 0; n < 5; n++) assertThat(client.records("a")).containsExactly("one");
    }

    @Test
    void the_feed_continues_after_reopening_with_events_of_another_process() {
        var cursor = "";
        try (var store = open("feed.db")) {
            new StoreClient(store).append("a", 0, "w", "one", "two", "three");
            var reader = FeedReader.from(store, "", 2);
            assertThat(reader.next().isLast()).isFalse();
            cursor = reader.cursor();
            assertThat(reader.next().isLast()).isTrue();
            assertThat(get(store.feedEnd())).isEqualTo(reader.cursor());
        }
        try (var store = open("feed.db");
                var another = open("feed.db")) {
            new StoreClient(another).append("a", 3, "w2", "four");
            var reader = FeedReader.from(store, cursor, 10);
            assertThat(reader.next().isLast()).isTrue();
            assertThat(reader.revisions("a")).containsExactly(3L, 4L);
        }
    }

    @Test
    void a_damaged_event_is_reported_and_the_feed_continues() throws SQLException {
        client.append("a", 0, "w", "one", "two", "three");
        client.append("b", 0, "w", "of b");
        tamper("UPDATE event SET record = CAST('TWO' AS BLOB) WHERE revision = 2");
        for (var max : List.of(1, 100)) {
            var reader = FeedReader.from(client.store(), "", max);
            reader.readToEnd(FEED_TIMEOUT);
            assertThat(reader.revisions("a")).containsExactly(1L, 3L);
            assertThat(reader.revisions("b")).containsExactly(1L);
            assertThat(reader.damaged()).singleElement().satisfies(damaged -> {
                assertThat(damaged.entity() + " " + damaged.revision()).isEqualTo("a 2");
                assertThat(damaged).hasMessageContaining("checksum does not match");
            });
        }
    }

    /** The deletion leaves a gap, which {@code VACUUM} would close if the positions were not the primary key. */
    @Test
    void a_cursor_is_valid_in_a_copy_of_the_running_file() throws SQLException {
        client.append("a", 0, "w", "one", "two", "three");
        var cursor = get(store.feedEnd());
        client.append("b", 0, "w", "one", "two");
        get(store.deleteTo("a", 2));
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"))) {
            SqliteFile.execute(connection, "VACUUM INTO '" + folder.resolve("copy.db") + "'");
        }
        try (var copy = open("copy.db")) {
            new StoreClient(copy).append("a", 3, "w", "four");
            var reader = FeedReader.from(copy, cursor, 10);
            reader.readToEnd(FEED_TIMEOUT);
            assertThat(reader.revisions("a")).containsExactly(4L);
            assertThat(reader.revisions("b")).containsExactly(1L, 2L);
        }
    }

    @Test
    void a_cursor_of_a_longer_file_is_rejected() {
        client.append("a", 0, "w", "one", "two");
        var cursor = get(client.store().feedEnd());
        try (var shorter = open("shorter.db")) {
            new StoreClient(shorter).append("a", 0, "w", "one");
            assertThat(failureOf(shorter.feed(Slices.ALL, "", cursor, 10)))
                    .isInstanceOf(LostCursor.class)
                    .hasMessageContaining("ends at position 1");
        }
    }

    @Test
    void a_filtered_page_ends_before_it_has_read_everything() {
        var rows = SqliteReads.FEED_ROWS_MAX;
        var texts = IntStream.range(0, rows).mapToObj(n -> "").toArray(String[]::new);
        client.append("many", 0, "w", texts);
        client.append("many", rows, "w", texts);
        client.append("one", 0, "w", "wanted");
        var reader = new FeedReader(client.store(), Slices.ALL, "one", "", 10);
        for (var n = 1; n <= 2; n++) {
            assertThat(reader.next().isLast()).isFalse();
            assertThat(reader.cursor()).isEqualTo("" + n * rows);
        }
        assertThat(reader.events()).isZero();
        assertThat(reader.next().isLast()).isTrue();
        assertThat(reader.revisions("one")).containsExactly(1L);
    }

    @Test
    void a_reader_skips_several_blocks_of_other_types_with_one_page() {
        var block = FeedTypes.BLOCK_POSITIONS;
        var texts = IntStream.range(0, block).mapToObj(n -> "").toArray(String[]::new);
        client.append("rare/1", 0, "w", "first");
        for (var n = 0; n < 4; n++) client.append("many/1", (long) n * block, "w", texts);
        client.append("rare/1", 1, "w", "second");
        var reader = new FeedReader(client.store(), Slices.ALL, "rare/", "", 10);
        var pages = 1;
        while (!reader.next().isLast()) pages++;
        assertThat(reader.revisions("rare/1")).containsExactly(1L, 2L);
        assertThat(pages).isEqualTo(3);
    }

    @Test
    void a_reader_misses_no_event_at_positions_that_a_restored_file_uses_again() throws SQLException {
        var copy = folder.resolve("copy.db");
        client.append("b/1", 0, "w", "kept");
        var reader = new FeedReader(client.store(), Slices.ALL, "a/", "", 10);
        reader.next();
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"));
                var statement = connection.createStatement()) {
            statement.executeUpdate("backup to " + copy);
            client.append("b/1", 1, "w", "lost", "lost too");
            new FeedReader(client.store(), Slices.ALL, "c/", "", 10).next();
            statement.executeUpdate("restore from " + copy);
        }
        try (var other = open()) {
            new StoreClient(other).append("a/1", 0, "w", "one", "two");
        }
        assertThat(reader.next().isLast()).isTrue();
        assertThat(reader.revisions("a/1")).containsExactly(1L, 2L);
    }

    @Test
    void a_reader_misses_no_removed_event_that_a_restore_brings_back() throws SQLException {
        var copy = folder.resolve("copy.db");
        client.append("a/1", 0, "w", "removed");
        client.append("b/1", 0, "w", "kept");
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"));
                var statement = connection.createStatement()) {
            statement.executeUpdate("backup to " + copy);
            statement.executeUpdate("DELETE FROM event WHERE entity = (SELECT number FROM entity WHERE id = 'a/1')");
            new FeedReader(client.store(), Slices.ALL, "c/", "", 10).next();
            statement.executeUpdate("restore from " + copy);
        }
        var reader = new FeedReader(client.store(), Slices.ALL, "a/", "", 10);
        reader.next();
        assertThat(reader.revisions("a/1")).containsExactly(1L);
    }

    @Test
    void readers_of_a_type_miss_none_of_its_events_among_those_of_others() {
        var random = new Random(7);
        var types = List.of("a/", "b/", "c/");
        var readers = types.stream()
                .map(type -> new FeedReader(client.store(), Slices.ALL, type, "", 10))
                .toList();
        var heads = new HashMap<String, Long>();
        try (var other = open()) {
            var writers = List.of(client, new StoreClient(other));
            for (var n = 0; n < 300; n++) {
                var entity = types.get(random.nextInt(3)) + random.nextInt(4);
                var head = heads.merge(entity, 1L, Long::sum) - 1;
                writers.get(random.nextInt(2)).append(entity, head, "w", "event");
                if (random.nextInt(3) == 0) readers.get(random.nextInt(3)).next();
            }
        }
        readers.forEach(reader -> {
            while (!reader.next().isLast()) {}
        });
        heads.forEach((entity, head) -> assertThat(
                        readers.get(types.indexOf(entity.substring(0, 2))).revisions(entity))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, head).boxed().toList()));
    }

    @Test
    void a_full_queue_rejects_immediately_and_stores_no_rejected_event() throws SQLException {
        try (var store = EventStore.open(StoreSettings.configOn(folder.resolve("full.db"), "queue-max = 3"));
                var lock = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("full.db"))) {
            SqliteFile.execute(lock, "BEGIN IMMEDIATE");
            var accepted = new ArrayList<CompletableFuture<AppendResult>>();
            for (var n = 0; n < 3; n++) accepted.add(store.append(appendOf("a", n, "w", "e")));
            var refused = store.append(appendOf("b", 0, "w", "e"));
            assertThat(refused).isCompletedExceptionally();
            assertThat(failureOf(refused)).isInstanceOf(NotServing.class).hasMessageContaining("queue is full");
            SqliteFile.execute(lock, "COMMIT");
            accepted.forEach(StoreClient::get);
            assertThat(new StoreClient(store).head("b")).isZero();
            assertThat(new StoreClient(store).append("b", 0, "w", "e")).isEqualTo(new Appended(1));
        }
    }

    @Test
    void large_events_are_bounded_by_bytes() {
        var config = StoreSettings.configOn(folder.resolve("bytes.db"), "queue-bytes-max = 1MiB");
        try (var store = EventStore.open(config)) {
            assertThat(failureOf(store.append(appendOf("a", 0, "w", "x".repeat(1 << 20)))))
                    .isInstanceOf(NotServing.class)
                    .hasMessageContaining("bytes");
        }
    }

    @Test
    void a_locked_file_rejects_writes_and_recovers() throws SQLException {
        var file = folder.resolve("busy.db");
        try (var store = EventStore.open(StoreSettings.configOn(file, "busy-timeout = 100ms"));
                var lock = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            SqliteFile.execute(lock, "BEGIN IMMEDIATE");
            assertThat(failureOf(store.append(appendOf("a", 0, "w", "one"))))
                    .isInstanceOf(NotServing.class)
                    .hasMessageContaining(file + " is locked by another process for too long");
            SqliteFile.execute(lock, "COMMIT");
            assertThat(new StoreClient(store).append("a", 0, "w", "one")).isEqualTo(new Appended(1));
        }
    }

    @Test
    void the_log_is_kept_short_while_writing() {
        var file = folder.resolve("log.db");
        try (var store = EventStore.open(StoreSettings.configOn(file, "wal-bytes-max = 1MiB"))) {
            var record = "x".repeat(10_000);
            for (var n = 0; n < 2_000; n += 50) {
                var results = new ArrayList<CompletableFuture<AppendResult>>();
                for (var i = n; i < n + 50; i++) results.add(store.append(appendOf("a", i, "w", record)));
                results.forEach(StoreClient::get);
            }
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
                get(store.append(appendOf("a" + System.nanoTime(), 0, "w", record)));
                return Files.size(file.resolveSibling("log.db-wal")) < 8L << 20;
            });
        }
    }

    @Test
    void a_long_read_blocks_no_writer_and_the_log_is_truncated_afterwards() throws SQLException {
        var file = folder.resolve("held.db");
        var record = "x".repeat(50_000);
        try (var store = EventStore.open(StoreSettings.configOn(file, "wal-bytes-max = 1MiB"))) {
            var writer = new StoreClient(store);
            writer.append("a", 0, "w", record);
            try (var reader = DriverManager.getConnection("jdbc:sqlite:" + file)) {
                SqliteFile.execute(reader, "BEGIN");
                SqliteFile.execute(reader, "SELECT count(*) FROM event");
                for (var n = 1; n < 100; n++) writer.append("a", n, "w", record);
                assertThat(file.resolveSibling("held.db-wal").toFile().length()).isGreaterThan(4 << 20);
                SqliteFile.execute(reader, "COMMIT");
            }
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
                writer.append("b" + System.nanoTime(), 0, "w", record);
                return Files.size(file.resolveSibling("held.db-wal")) <= 2 << 20;
            });
            assertThat(writer.head("a")).isEqualTo(100);
        }
    }

    @Test
    void a_store_whose_file_is_removed_stops() throws Exception {
        var file = folder.resolve("moved.db");
        try (var store = EventStore.open(StoreSettings.configOn(file))) {
            new StoreClient(store).append("a", 0, "w", "one");
            Files.move(file, folder.resolve("elsewhere.db"));
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> store.failure().isPresent());
            assertThat(failureOf(store.append(appendOf("a", 1, "w", "two"))))
                    .isInstanceOf(NotServing.class)
                    .hasMessageContaining("moved or deleted");
        }
    }

    private CompletableFuture<Void> replayOf(String entity) {
        return client.store().replay(entity, 1, Long.MAX_VALUE, Long.MAX_VALUE, event -> {});
    }

    private void tamper(String sql) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"))) {
            SqliteFile.execute(connection, sql);
        }
    }

    private static String ask(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            return rows.getString(1);
        }
    }

    private EventStore open(String name) {
        return EventStore.open(StoreSettings.configOn(folder.resolve(name)));
    }
}
