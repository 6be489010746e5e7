package dev.parvi.scenarios;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.rings.TemporaryRing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Makes several stores of one kind. Each method returns the settings of the new store. */
@NullMarked
interface NeighbourStores extends AutoCloseable {
    String URL = "parvi.persistence.store";

    /** Skips the test if the machine lacks the server. */
    static NeighbourStores of(TestStore kind, Path folder) {
        assumeTrue(kind.missing().isEmpty(), kind.missing());
        return switch (kind) {
            case SQLITE -> new SqliteFiles(folder);
            case POSTGRES -> new Schemas(folder, PostgresServer.startNew(), PostgresServer.startNew());
            case CASSANDRA -> new Keyspaces(TemporaryRing.shared());
        };
    }

    Map<String, String> create(String name);

    /** Copies all rows of a store that is in use, including its owner and its roster. */
    Map<String, String> cloneOf(String name) throws IOException, SQLException;

    @Override
    default void close() {}

    record SqliteFiles(Path folder) implements NeighbourStores {
        @Override
        public Map<String, String> create(String name) {
            return Map.of(URL, "sqlite:" + folder.resolve(name + ".db"));
        }

        @Override
        public Map<String, String> cloneOf(String name) throws SQLException {
            try (var connection =
                            DriverManager.getConnection("jdbc:" + create(name).get(URL));
                    var copy = connection.prepareStatement("VACUUM INTO ?")) {
                copy.setString(1, folder.resolve("clone.db").toString());
                copy.execute();
            }
            return create("clone");
        }
    }

    record Schemas(Path folder, PostgresServer server, PostgresServer forClone) implements NeighbourStores {
        @Override
        public Map<String, String> create(String name) {
            return migrated(server, name);
        }

        @Override
        public Map<String, String> cloneOf(String name) {
            var dump = folder.resolve("dump.sql");
            server.dump(name, dump);
            forClone.restore(dump);
            return migrated(forClone, name);
        }

        private static Map<String, String> migrated(PostgresServer on, String schema) {
            var settings = Map.of(
                    URL,
                    on.url(),
                    "parvi.persistence.postgres.schema",
                    schema,
                    "parvi.persistence.postgres.password-file",
                    on.passwordFile().toString());
            EventStore.migrate(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
            return settings;
        }

        @Override
        public void close() {
            server.close();
            forClone.close();
        }
    }

    /** The names of the keyspaces are fixed, so only one test of a JVM may use them. */
    record Keyspaces(TemporaryRing server) implements NeighbourStores {
        private static final ObjectMapper JSON = new ObjectMapper();

        @Override
        public Map<String, String> create(String name) {
            var settings = Map.of(URL, server.url(name));
            EventStore.migrate(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
            return settings;
        }

        @Override
        public Map<String, String> cloneOf(String name) throws IOException {
            var clone = create("clone");
            var url = URI.create(clone.getOrDefault(URL, ""));
            try (var session = CqlSession.builder()
                    .addContactPoint(new InetSocketAddress(url.getHost(), url.getPort()))
                    .withLocalDatacenter("datacenter1")
                    .build()) {
                for (var table : session.execute(
                        patient("SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", name)))
                    copy(session, name + "." + table.getString(0), "clone." + table.getString(0));
            }
            return clone;
        }

        /** The rows get an early timestamp, so that they hide no later write. */
        private static void copy(CqlSession session, String from, String to) throws IOException {
            for (var row : session.execute(patient("SELECT JSON * FROM " + from))) {
                var cells = JSON.readTree(row.getString(0));
                var columns = cells.properties().stream()
                        .filter(cell -> !cell.getValue().isNull())
                        .map(Map.Entry::getKey)
                        .toList();
                var values =
                        columns.stream().map(cells::get).map(JsonNode::toString).toArray();
                var marks = String.join(",", Collections.nCopies(values.length, "fromJson(?)"));
                session.execute(patient(
                        "INSERT INTO %s (%s) VALUES (%s) USING TIMESTAMP 1"
                                .formatted(to, String.join(",", columns), marks),
                        values));
            }
        }

        private static SimpleStatement patient(String query, Object... values) {
            return SimpleStatement.newInstance(query, values).setTimeout(Duration.ofMinutes(1));
        }
    }
}
