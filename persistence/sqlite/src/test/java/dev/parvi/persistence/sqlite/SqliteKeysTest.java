package dev.parvi.persistence.sqlite;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.persistence.UnusableStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no idempotency key is lost between batches, writers and versions of the schema. The key of each event is its revision. */
@Tag("unit")
final class SqliteKeysTest {
    @TempDir
    Path folder = Path.of("");

    @Test
    void exactly_the_keys_of_existing_events_are_found_after_random_appends_and_deletions() {
        var random = new Random(27);
        try (var one = open();
                var other = open()) {
            var deleted = new long[2];
            for (var step = 0; step < 80; step++) {
                var store = random.nextBoolean() ? one : other;
                var n = random.nextInt(2);
                var head = append(store, "e" + n, 1 + random.nextInt(step % 10 == 0 ? 3 * SqliteKeys.BATCH : 5));
                if (random.nextInt(10) == 0) {
                    deleted[n] = random.nextBoolean() ? head : random.nextLong(deleted[n], head);
                    get(store.deleteTo("e" + n, deleted[n]));
                }
                assertKeys(one, "e" + n, deleted[n]);
            }
        }
    }

    @Test
    void keys_are_found_at_each_revision_around_the_end_of_a_batch() {
        try (var store = open()) {
            while (append(store, "a", 1) < 2 * SqliteKeys.BATCH + 2) assertKeys(store, "a", 0);
        }
    }

    @Test
    void a_deletion_leaves_no_hash_of_a_key() throws SQLException {
        try (var store = open();
                var connection = connect()) {
            get(store.deleteTo("a", append(store, "a", 100)));
            assertThat(count(connection, "indexed_key")).isZero();
        }
    }

    @Test
    void a_file_of_version_3_is_migrated_with_its_keys_once_no_other_process_has_it_open() throws SQLException {
        try (var store = open()) {
            append(store, "a", 50);
        }
        try (var other = connect()) {
            SqliteFile.execute(other, "DROP TABLE indexed_key");
            SqliteFile.execute(other, "CREATE INDEX event_key ON event(entity, key_hash) WHERE key_hash IS NOT NULL");
            SqliteFile.execute(other, "UPDATE meta SET value = '3' WHERE name = 'schema-version'");

            assertThatThrownBy(this::open)
                    .isInstanceOf(UnusableStore.class)
                    .hasMessageContaining("store.db has schema version 3")
                    .hasMessageContaining("stop all nodes, and run \"parvi store migrate\"");
            assertThat(count(other, "event INDEXED BY event_key WHERE key_hash IS NOT NULL"))
                    .isEqualTo(50);
        }
        try (var store = open();
                var connection = connect()) {
            assertThat(count(connection, "sqlite_master WHERE name = 'event_key'"))
                    .isZero();
            assertKeys(store, "a", 0);
            append(store, "a", 50);
            assertKeys(store, "a", 0);
        }
    }

    @Test
    void a_look_up_scans_no_table() throws SQLException {
        open().close();
        var steps = new ArrayList<String>();
        try (var connection = connect();
                var plan = connection.prepareStatement("EXPLAIN QUERY PLAN " + SqliteKeys.FIND);
                var rows = plan.executeQuery()) {
            while (rows.next()) steps.add(rows.getString("detail"));
        }
        assertThat(steps)
                .anyMatch(step -> step.endsWith("(entity=? AND key_hash=?)"))
                .anyMatch(step -> step.endsWith("(entity=? AND revision>?)"))
                .noneMatch(step -> step.matches("SCAN (event|entity|indexed_key).*"));
    }

    /** Returns the new head. */
    private static long append(EventStore store, String entity, int events) {
        long head = get(store.head(entity));
        var keys = LongStream.rangeClosed(head + 1, head + events).mapToObj(Long::toString);
        new StoreClient(store).appendKeyed(entity, head, keys.toArray(String[]::new));
        return head + events;
    }

    private static void assertKeys(EventStore store, String entity, long deleted) {
        var client = new StoreClient(store);
        var head = client.head(entity);
        for (var revision = 1L; revision <= head + 1; revision++)
            assertThat(client.find(entity, Long.toString(revision)))
                    .as("key %d of %d", revision, head)
                    .isEqualTo(revision > deleted && revision <= head ? List.of(revision) : List.of());
    }

    private static long count(Connection connection, String from) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT count(*) FROM " + from)) {
            return rows.getLong(1);
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"));
    }

    private EventStore open() {
        return EventStore.open(StoreSettings.configOn(folder.resolve("store.db")));
    }
}
