package dev.parvi.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.hostchooser.GlobalHostStatusTracker;
import org.postgresql.hostchooser.HostStatus;
import org.postgresql.util.HostSpec;

/** Tests where and for how long the feed ignores a foreign transaction. */
final class RunningTransactionsIT {
    private static final String SCHEMA = "running";
    private static final String NO_LOCK = "SELECT";
    private static final String LOCK_OF_A_WRITER = "LOCK running.entity IN ROW EXCLUSIVE MODE";

    private final PostgresServer server = Stores.startNew();
    private final List<Connection> foreignConnections = new ArrayList<>();
    private final List<PostgresReader> readers = new ArrayList<>();

    @BeforeEach
    void createTables() throws SQLException {
        // It would take ids.
        server.execute("ALTER SYSTEM SET autovacuum = off");
        server.execute("SELECT pg_reload_conf()");
        EventStore.migrate(Stores.config(server, SCHEMA));
        server.execute("CHECKPOINT");
    }

    @AfterEach
    void stop() throws SQLException {
        try (server) {
            readers.forEach(PostgresReader::disconnect);
            for (var connection : foreignConnections) connection.close();
        }
    }

    @Test
    void the_feed_waits_for_a_writer_that_gets_the_same_id_after_a_crash() throws SQLException {
        var store = connectionsTo(server.url());
        // The server uses those ids again that have not reached the log on its disk.
        server.freeze(
                Long.parseLong(server.query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")));
        var id = begin(server, NO_LOCK).id;
        assertThat(newFeed(store).hasPassed(id)).isTrue();

        crash();

        assertThat(begin(server, LOCK_OF_A_WRITER).id).isEqualTo(id);
        assertThat(newFeed(store).hasPassed(id)).isFalse();
    }

    @Test
    void the_feed_waits_for_a_writer_whose_id_is_foreign_on_the_former_primary() throws SQLException {
        try (var standby = server.startStandby()) {
            var store = connectionsTo("postgres://%s@127.0.0.1:%d,127.0.0.1:%d/postgres"
                    .formatted(PostgresServer.USER, standby.port(), server.port()));
            var former = newFeed(store);
            standby.promote();
            // The driver would take ten seconds to notice it.
            GlobalHostStatusTracker.reportHostStatus(new HostSpec("127.0.0.1", standby.port()), HostStatus.Primary);
            var promoted = newFeed(store);
            assertThat(store.serverChanges()).isOne();
            var id = begin(server, NO_LOCK).id;
            assertThat(begin(standby, LOCK_OF_A_WRITER).id).isEqualTo(id);

            assertThat(former.hasPassed(id)).isTrue();

            assertThat(promoted.hasPassed(id)).isFalse();
        }
    }

    @Test
    void the_feed_does_not_move_back_to_a_transaction_that_is_prepared_with_a_late_lock() throws SQLException {
        server.execute("ALTER SYSTEM SET max_prepared_transactions = 1");
        crash();
        var store = connectionsTo(server.url());
        var foreign = begin(server, NO_LOCK);
        assertThat(newFeed(store).hasPassed(foreign.id)).isTrue();

        execute(foreign.connection, LOCK_OF_A_WRITER + "; PREPARE TRANSACTION 'foreign'");
        assertThat(newFeed(store).hasPassed(foreign.id)).isTrue();

        crash();
        assertThat(newFeed(store).hasPassed(foreign.id)).isTrue();
    }

    private void crash() {
        server.kill();
        server.start();
    }

    private static PostgresConnections connectionsTo(String url) {
        return new PostgresConnections(PostgresUrl.parse(url), PostgresSettings.from(Stores.configAt(url, SCHEMA)));
    }

    private PostgresFeed newFeed(PostgresConnections store) throws SQLException {
        var reader = new PostgresReader(store, new StandbyBarrier(store), () -> {}, false);
        readers.add(reader);
        return reader.connected().feed();
    }

    private record Transaction(Connection connection, long id) {}

    /** Also ends a later transaction, because only then do snapshots list this one. A commit would flush the log. */
    private Transaction begin(PostgresServer on, String firstStatement) throws SQLException {
        var connection = on.connect();
        foreignConnections.add(connection);
        connection.setAutoCommit(false);
        execute(connection, firstStatement);
        var ids = Queries.all(connection, "SELECT pg_current_xact_id()::text::bigint", row -> row.getLong(1));
        on.execute("BEGIN; SELECT pg_current_xact_id(); ROLLBACK");
        return new Transaction(connection, ids.get(0));
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
