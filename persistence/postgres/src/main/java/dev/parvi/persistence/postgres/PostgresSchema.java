package dev.parvi.persistence.postgres;

import dev.parvi.persistence.UnusableStore;
import java.sql.SQLException;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;

/** Creates and migrates the tables with the numbered scripts beside this class. */
final class PostgresSchema {
    /** The version of the newest script. */
    static final int VERSION = 4;

    private static final String HISTORY = "schema_history";
    /** An arbitrary number for this lock in the database. */
    private static final long ADVISORY_LOCK = 0x7061727669L;

    private final PostgresConnections connections;

    PostgresSchema(PostgresConnections connections) {
        this.connections = connections;
    }

    /** Migrates the tables to this version. Several processes may call this at once: one migrates, the others wait. */
    void migrate() {
        try (var connection = connections.openPlain();
                var lock = connection.prepareStatement("SELECT pg_advisory_lock(?)")) {
            lock.setLong(1, ADVISORY_LOCK);
            lock.execute();
            // The lock is released with the connection.
            flyway().migrate();
            connection.setSchema(connections.settings().schema());
            Relabelling.run(connection);
        } catch (SQLException | FlywayException failure) {
            throw new UnusableStore(PostgresFailure.sentence(connections.url(), failure), failure);
        }
    }

    /** Throws {@link UnusableStore} unless the tables have this version. */
    void check() {
        int found;
        try {
            found = version();
        } catch (SQLException failure) {
            throw new UnusableStore(PostgresFailure.sentence(connections.url(), failure), failure);
        }
        var schema =
                connections.url() + ": the schema \"" + connections.settings().schema() + "\"";
        if (found > VERSION)
            throw new UnusableStore(schema + " has version " + found + ", but this node supports version " + VERSION
                    + ": use a newer release");
        if (found < VERSION)
            throw new UnusableStore(schema + (found == 0 ? " has no tables" : " has version " + found)
                    + ", but this node needs version " + VERSION
                    + ": run \"parvi store migrate\", or set parvi.persistence.auto-migrate=on");
    }

    /** Returns 0 if there are no tables. */
    private int version() throws SQLException {
        var session = connections.openReader();
        try (var find = session.connection.prepareStatement(
                        "SELECT max(version::int) FROM " + HISTORY + " WHERE success");
                var rows = find.executeQuery()) {
            return rows.next() ? rows.getInt(1) : 0;
        } catch (SQLException failure) {
            if (PostgresFailure.isMissingTable(failure)) return 0;
            throw failure;
        } finally {
            session.close();
        }
    }

    private Flyway flyway() throws SQLException {
        return Flyway.configure(PostgresSchema.class.getClassLoader())
                .dataSource(connections.unlimited())
                .schemas(connections.settings().schema())
                .table(HISTORY)
                .locations("classpath:dev/parvi/persistence/postgres")
                .loggers("slf4j")
                .load();
    }
}
