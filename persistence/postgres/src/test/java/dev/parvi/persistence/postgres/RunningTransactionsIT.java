package dev.parvi.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.servers.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests for how long a transaction counts as unrelated. */
final class RunningTransactionsIT {
    /** Autovacuum would take ids. */
    private static final String[] OPTIONS = {"-c", "autovacuum=off", "-c", "max_prepared_transactions=1"};

    private static final String LOCK_OF_A_WRITER = "LOCK entity IN ROW EXCLUSIVE MODE";

    private final PostgresServer server = Stores.startNew(OPTIONS);
    private final RunningTransactions running = new RunningTransactions();
    private final List<Connection> connections = new ArrayList<>();

    @BeforeEach
    void createTables() throws SQLException {
        server.execute("CREATE TABLE entity(); CREATE TABLE event(); CHECKPOINT");
    }

    @AfterEach
    void stop() throws SQLException {
        try (server) {
            for (var connection : connections) connection.close();
        }
    }

    @Test
    void a_writer_that_gets_the_same_id_after_a_crash_is_not_unrelated() throws SQLException {
        // The server uses those ids again that have not reached the log on its disk.
        server.freeze(
                Long.parseLong(server.query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")));
        var id = takeId(transaction("SELECT"));
        assertThat(running.isUnrelated(id, connect())).isTrue();
        server.kill();
        server.start(OPTIONS);
        assertThat(takeId(transaction(LOCK_OF_A_WRITER))).isEqualTo(id);

        running.renew(connect());

        assertThat(running.unrelated()).isEmpty();
        assertThat(running.isUnrelated(id, connect())).isFalse();
    }

    @Test
    void a_transaction_stays_unrelated_when_it_is_prepared_with_a_late_lock() throws SQLException {
        var foreign = transaction("SELECT");
        var id = takeId(foreign);
        assertThat(running.isUnrelated(id, connect())).isTrue();
        execute(foreign, LOCK_OF_A_WRITER + "; PREPARE TRANSACTION 'foreign'");

        running.renew(connect());

        assertThat(running.unrelated()).containsExactly(id);
    }

    /** Also ends a later transaction, because only then do snapshots list this one. A commit would flush the log. */
    private long takeId(Connection transaction) throws SQLException {
        var ids = Queries.all(transaction, "SELECT pg_current_xact_id()::text::bigint", row -> row.getLong(1));
        transaction("SELECT pg_current_xact_id()").rollback();
        return ids.get(0);
    }

    private Connection transaction(String firstStatement) throws SQLException {
        var connection = connect();
        connection.setAutoCommit(false);
        execute(connection, firstStatement);
        return connection;
    }

    private Connection connect() throws SQLException {
        var connection = server.connect();
        connections.add(connection);
        return connection;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
