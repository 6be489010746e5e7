package dev.parvi.persistence.postgres;

import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.StoreClient;
import dev.parvi.servers.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cursors after a failover or a restore that loses transactions, whose ids the server then uses again. */
final class AsynchronousStandbyIT {
    /** Readers of one type share their queries, and the others do not. */
    private static final List<String> PREFIXES = List.of("t/", "t");

    private final Deque<Runnable> closings = new ArrayDeque<>();
    private final PostgresServer primary = owned(Stores.startNew());
    private final EventStore first = open(primary.url(), "auto-migrate = on");

    @AfterEach
    void close() {
        closings.forEach(Runnable::run);
    }

    /** Both standbys get the second timeline. No store is connected while they are promoted. */
    @Tag("cluster")
    @Test
    void only_lost_cursors_are_refused_on_two_standbys_that_are_promoted_in_turn() throws SQLException {
        append(first, "t/old");
        var unnamed = get(first.feedEnd());
        get(first.nameCursors());
        append(first, "t/kept");
        primary.execute("CREATE ROLE reader LOGIN PASSWORD '" + PostgresServer.PASSWORD
                + "'; GRANT USAGE ON SCHEMA s TO reader; GRANT SELECT ON ALL TABLES IN SCHEMA s TO reader");
        var kept = cursors(first);
        var standbys = List.of(stoppedStandby(), stoppedStandby());
        append(first, "t/lost");
        var lost = cursors(first);

        for (var standby : standbys) {
            promote(standby);
            useIds(standby, 3);
            var tool = open(standby.url().replace(PostgresServer.USER + "@", "reader@"), "auto-migrate = off");
            requireLost(tool, lost.subList(0, 2));
            var store = open(standby.url(), "auto-migrate = off");
            for (var n = 0; n < 10; n++) append(store, "t/new");

            for (var reader : List.of(store, tool)) {
                requireLost(reader, lost);
                for (var prefix : PREFIXES) {
                    for (var cursor : kept)
                        assertThat(after(reader, prefix, cursor)).hasSize(10).containsOnly("t/new");
                    assertThat(after(reader, prefix, unnamed)).hasSize(11);
                }
            }
            lost = cursors(store);
        }
    }

    @Tag("nightly")
    @Test
    void a_cursor_is_refused_if_only_a_transaction_before_its_last_one_is_lost() throws SQLException {
        get(first.nameCursors());
        append(first, "t/kept");
        var kept = get(first.feedEnd());
        var standby = owned(primary.startStandby());
        try (var slow = primary.connect();
                var statement = slow.createStatement()) {
            slow.setAutoCommit(false);
            statement.execute("INSERT INTO s.entity(id, head) VALUES ('t/slow', 1);"
                    + " INSERT INTO s.event(entity, revision, checksum, writer, record) SELECT number, 1, "
                    + RecordChecksum.of(RecordChecksum.entityBytes("t/slow"), 1, new byte[0])
                    + ", 'w', '' FROM s.entity WHERE id = 't/slow'");
            append(first, "t/fast");
            stopWhenCurrent(standby);
            slow.commit();
        }
        var passed = cursors(first).subList(0, 2);

        promote(standby);
        var store = open(standby.url(), "auto-migrate = off");
        append(store, "t/slow");

        requireLost(store, passed);
        assertThat(after(store, "t/", kept)).containsExactly("t/fast", "t/slow");
    }

    @Tag("nightly")
    @Test
    void a_restart_keeps_all_cursors_and_an_older_dump_on_the_same_server_does_not(@TempDir Path folder)
            throws SQLException {
        get(first.nameCursors());
        append(first, "t/kept");
        var kept = cursors(first);
        primary.dump("s", folder.resolve("dump.sql"));
        first.close();
        primary.kill();
        primary.start();
        var restarted = open(primary.url(), "auto-migrate = off");
        append(restarted, "t/lost");
        for (var cursor : kept) assertThat(after(restarted, "t/", cursor)).containsExactly("t/lost");
        var lost = cursors(restarted);
        restarted.close();

        primary.execute("DROP SCHEMA s CASCADE");
        primary.restore(folder.resolve("dump.sql"));
        var restored = open(primary.url(), "auto-migrate = off");
        append(restored, "t/new");

        requireLost(restored, lost);
        for (var cursor : kept) assertThat(after(restored, "t/", cursor)).containsExactly("t/new");
    }

    /** Returns the cursors of two readers of all events, and then the end of the feed. */
    private static List<String> cursors(EventStore store) {
        var end = get(store.feedEnd());
        return List.of(
                get(store.feed(Slices.ALL, PREFIXES.get(0), "", 100)).next(),
                get(store.feed(Slices.ALL, PREFIXES.get(1), "", 100)).next(),
                end);
    }

    private static void requireLost(EventStore store, List<String> cursors) {
        for (var prefix : PREFIXES)
            for (var cursor : cursors)
                assertThatThrownBy(() -> after(store, prefix, cursor), cursor).hasCauseInstanceOf(LostCursor.class);
    }

    private static List<String> after(EventStore store, String prefix, String cursor) {
        get(store.awaitFeed());
        return store.feed(Slices.ALL, prefix, cursor, 100).join().events().stream()
                .map(StoredEvent::entity)
                .toList();
    }

    private static void append(EventStore store, String entity) {
        var client = new StoreClient(store);
        client.append(entity, client.head(entity), "w", "");
    }

    /** Acts as another application. */
    private static void useIds(PostgresServer server, int count) throws SQLException {
        for (var n = 0; n < count; n++) server.execute("SELECT pg_current_xact_id()");
    }

    private PostgresServer stoppedStandby() throws SQLException {
        var standby = owned(primary.startStandby());
        stopWhenCurrent(standby);
        return standby;
    }

    private void stopWhenCurrent(PostgresServer standby) throws SQLException {
        var end = primary.query("SELECT pg_current_wal_flush_lsn()");
        await().atMost(WAIT_MAX)
                .until(() -> standby.query("SELECT pg_last_wal_replay_lsn() >= '" + end + "'")
                        .equals("t"));
        standby.kill();
    }

    private void promote(PostgresServer standby) {
        primary.kill();
        standby.start();
        standby.promote();
    }

    private PostgresServer owned(PostgresServer server) {
        closings.push(server::close);
        return server;
    }

    private EventStore open(String url, String change) {
        var store = EventStore.open(Stores.configAt(url, "s", change));
        closings.push(store::close);
        return store;
    }
}
