package dev.parvi.bench.peers;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.cassandra.KeyspaceAndTableStatements;
import org.apache.pekko.persistence.cassandra.PluginSettings;

/** The database of one {@link AccountCluster}. */
public sealed interface ClusterStore {
    /** Returns the process of the server. */
    ProcessHandle server();

    /** Returns the options of {@code parvi run}. */
    List<String> parviOptions();

    /** Creates the tables of Pekko's plugin, and returns the settings of {@link PlainPekko}. */
    List<String> preparePekko(boolean tags) throws IOException;

    /** A keyspace. */
    record Cassandra(CassandraServers ring, String keyspace) implements ClusterStore {
        private static final String PLUGIN = "pekko.persistence.cassandra";

        @Override
        public ProcessHandle server() {
            return ProcessHandle.of(ring.nodes().getFirst().pid()).orElseThrow();
        }

        @Override
        public List<String> parviOptions() {
            return List.of("--store=cassandra://" + address() + "/" + keyspace);
        }

        /** The plugin could create its tables, but does not wait long enough for them on a busy server. */
        @Override
        public List<String> preparePekko(boolean tags) {
            try (var session = CqlSession.builder()
                    .addContactPoint(ring.contactPoint())
                    .withLocalDatacenter(ring.datacenter())
                    .withConfigLoader(DriverConfigLoader.programmaticBuilder()
                            .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofMinutes(1))
                            .build())
                    .build()) {
                schema().forEach(session::execute);
            }
            return List.of(
                    "pekko.persistence.journal.plugin=" + PLUGIN + ".journal",
                    "pekko.persistence.snapshot-store.plugin=" + PLUGIN + ".snapshot",
                    PLUGIN + ".journal.keyspace=" + keyspace,
                    PLUGIN + ".snapshot.keyspace=" + keyspace,
                    PLUGIN + ".events-by-tag.enabled=" + tags,
                    "datastax-java-driver.basic.contact-points.0=" + address(),
                    "datastax-java-driver.basic.load-balancing-policy.local-datacenter=" + ring.datacenter());
        }

        private List<String> schema() {
            var config = ConfigFactory.parseMap(Map.of(
                    PLUGIN + ".journal.keyspace",
                    keyspace,
                    PLUGIN + ".snapshot.keyspace",
                    keyspace,
                    "pekko.loglevel",
                    "WARNING"));
            var system = ActorSystem.create("tables", config.withFallback(ConfigFactory.load()));
            try {
                var plugin = new KeyspaceAndTableStatements(system, PLUGIN, PluginSettings.apply(system));
                var statements = new ArrayList<String>();
                statements.add(plugin.createJournalKeyspaceStatement());
                statements.addAll(plugin.getCreateJournalTablesStatements());
                statements.addAll(plugin.getCreateSnapshotTablesStatements());
                statements.add("CREATE TABLE " + keyspace + ".offsets (tag text PRIMARY KEY, place timeuuid)");
                return statements;
            } finally {
                system.terminate();
            }
        }

        private String address() {
            return ring.contactPoint().getHostString() + ":"
                    + ring.contactPoint().getPort();
        }
    }

    /** A whole server. A cluster that is suspended within a transaction would hold back the feed and the vacuum of another cluster. */
    record Postgres(PostgresServer own) implements ClusterStore {
        @Override
        public ProcessHandle server() {
            return ProcessHandle.of(own.pid()).orElseThrow();
        }

        @Override
        public List<String> parviOptions() {
            return List.of(
                    "--store=" + own.url(), "--set=parvi.persistence.postgres.password-file=" + own.passwordFile());
        }

        @Override
        public List<String> preparePekko(boolean tags) throws IOException {
            try (var schema = Objects.requireNonNull(
                    Postgres.class.getResourceAsStream("/schema/postgres/postgres-create-schema.sql"))) {
                for (var statement : new String(schema.readAllBytes(), StandardCharsets.UTF_8).split(";", -1))
                    own.execute(statement);
            } catch (SQLException failure) {
                throw new IOException("the tables of Pekko's plugin cannot be created", failure);
            }
            var database = "pekko-persistence-jdbc.shared-databases.slick.db.";
            return List.of(
                    "pekko.persistence.journal.plugin=jdbc-journal",
                    "pekko.persistence.snapshot-store.plugin=jdbc-snapshot-store",
                    database + "url=jdbc:postgresql://127.0.0.1:" + own.port() + "/postgres?reWriteBatchedInserts=true",
                    database + "user=" + PostgresServer.USER,
                    database + "password=" + PostgresServer.PASSWORD);
        }
    }
}
