package dev.parvi.persistence.cassandra.schema;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.ThreeCoordinators;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node of three misses a change of the schema. */
@Tag("nightly")
final class SchemaDisagreementIT {
    @TempDir
    static Path folder = Path.of("");

    private static CassandraServers servers;

    @BeforeAll
    static void start() {
        var options = CassandraOptions.standard();
        // By default, a node that missed a change asks the others only once a minute.
        for (var node = 1; node <= 3; node++)
            options = options.withEnvironment(
                    node, Map.of("JDK_JAVA_OPTIONS", "-Dcassandra.schema_pull_interval_ms=1000"));
        servers = CassandraServers.start(3, folder, options, progress -> {});
    }

    @AfterAll
    static void stop() {
        if (servers != null) servers.close();
    }

    @Test
    void a_frozen_node_receives_the_change_when_it_resumes() {
        var url = url("frozen");
        var node = servers.nodes().get(2);
        node.freeze();
        try {
            var outcome = outcomeOf(url);
            assertThat(outcome)
                    .matches(".*went from schema version 0 to " + CassandraSchema.VERSION
                            + ".*|the nodes of Cassandra do not agree on the schema.*" + "127.0.0.3.*=no answer.*");
        } finally {
            node.thaw();
        }
        awaitAgreement();
        assertThat(EventStore.migrate(OneNode.config(url))).contains("schema version");
        requireServing(url);
    }

    @Test
    void a_stopped_node_receives_the_change_when_it_restarts() {
        var url = url("down");
        var node = servers.nodes().get(2);
        node.kill();
        assertThat(EventStore.migrate(OneNode.config(url)))
                .contains("went from schema version 0 to " + CassandraSchema.VERSION);
        node.restart();
        awaitAgreement();
        requireServing(url);
    }

    private static String outcomeOf(String url) {
        try {
            return EventStore.migrate(OneNode.config(url));
        } catch (UnusableStore refusal) {
            return String.valueOf(refusal.getMessage());
        }
    }

    /** Uses each node on its own, including the one that missed the change. */
    private static void requireServing(String url) {
        for (var n = 0; n < 3; n++) {
            try (var store = ThreeCoordinators.open(servers.nodes().get(n), url, Duration.ZERO, "auto-migrate = off")) {
                var client = new StoreClient(store);
                var head = n;
                await().atMost(WAIT_MAX)
                        .ignoreExceptions()
                        .until(() -> client.append("a", head, "w", "event").equals(new Appended(head + 1)));
            }
        }
    }

    private static void awaitAgreement() {
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofSeconds(3))
                .ignoreExceptions()
                .until(() -> servers.nodes().stream()
                                .map(SchemaDisagreementIT::versionAt)
                                .collect(Collectors.toSet())
                                .size()
                        == 1);
    }

    private static String versionAt(CassandraServers.Node node) {
        var longTimeouts = DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(20))
                .build();
        try (var session = CqlSession.builder()
                .withConfigLoader(longTimeouts)
                .addContactPoint(node.address())
                .withLocalDatacenter(servers.datacenter())
                .build()) {
            var self = session.getMetadata().getNodes().values().stream()
                    .filter(each -> each.getEndPoint().resolve().equals(node.address()))
                    .findFirst()
                    .orElseThrow();
            var query = SimpleStatement.newInstance("SELECT schema_version FROM system.local")
                    .setNode(self);
            var row = session.execute(query).one();
            return String.valueOf(row == null ? null : row.getUuid("schema_version"));
        }
    }

    private static String url(String keyspace) {
        var contact = servers.contactPoint();
        return "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/" + keyspace;
    }
}
