package dev.parvi.persistence.postgres;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.postgresql.util.PSQLState;

/** Provides stores on a real server. */
final class Stores {
    private static final Set<String> MIGRATED = new HashSet<>();

    private Stores() {}

    /** Returns the server that all harmless tests share. Skips the test if PostgreSQL is not available. */
    static PostgresServer shared() {
        requireInstalled();
        return PostgresServer.shared();
    }

    /** Starts a separate server for tests that harm it. Skips the test if PostgreSQL is not available. */
    static PostgresServer startNew() {
        requireInstalled();
        return PostgresServer.startNew();
    }

    private static void requireInstalled() {
        Assumptions.assumeTrue(!isMissing(), PostgresServer.missing());
    }

    static boolean isMissing() {
        return !PostgresServer.missing().isEmpty();
    }

    /** Returns the settings of a store with new tables. */
    static Config freshConfig(PostgresServer server, String... changes) {
        return config(server, PostgresServer.freshSchema(), changes);
    }

    static Config config(PostgresServer server, String schema, String... changes) {
        return configAt(server.url(), schema, changes);
    }

    /** The timeouts are longer than in production, because many tests share the server. */
    static Config configAt(String url, String schema, String... changes) {
        var all = new ArrayList<>(List.of(
                "store = \"" + url + "\"",
                "postgres.password = " + PostgresServer.PASSWORD,
                "postgres.schema = " + schema,
                "postgres.writers = 2",
                "postgres.connect-timeout = 20s",
                "postgres.statement-timeout = 30s",
                "auto-migrate = on"));
        all.addAll(Arrays.asList(changes));
        return StoreSettings.config(all.toArray(String[]::new));
    }

    /** Settings for a store without data in this schema, whose tables are created once: a migration takes longer than most tests. */
    static synchronized Config emptied(PostgresServer server, String schema, String... changes) {
        try {
            if (MIGRATED.add(schema)) EventStore.migrate(config(server, schema));
            else truncate(server, schema);
        } catch (SQLException failure) {
            throw new AssertionError(failure);
        }
        var all = new ArrayList<>(List.of("auto-migrate = off"));
        all.addAll(Arrays.asList(changes));
        return config(server, schema, all.toArray(String[]::new));
    }

    /** The server can still run a query of the store that the last test has closed, and that query locks the tables in another order. */
    private static void truncate(PostgresServer server, String schema) throws SQLException {
        try {
            server.execute(
                    "TRUNCATE %1$s.entity, %1$s.event, %1$s.snapshot, %1$s.timer, %1$s.list_entry".formatted(schema));
        } catch (SQLException failure) {
            if (!PSQLState.DEADLOCK_DETECTED.getState().equals(failure.getSQLState())) throw failure;
            truncate(server, schema);
        }
    }

    static EventStore openFresh(PostgresServer server, String... changes) {
        return EventStore.open(freshConfig(server, changes));
    }

    static PostgresStore open(Config config, PostgresTables.Fence fence) {
        var settings = PersistenceSettings.from(config);
        return PostgresStore.open(PostgresUrl.parse(settings.store()), settings, PostgresSettings.from(config), fence);
    }
}
