package dev.parvi.persistence.cassandra;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Parvi uses one server in the east. Without the two servers in the west, there is no quorum across both datacenters.
 */
@Tag("nightly")
final class TwoDatacentersIT {
    private static final List<String> DATACENTERS = List.of("east", "west", "west");

    @TempDir
    Path folder = Path.of("");

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.parvi.persistence.cassandra");

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    @Test
    void a_store_opens_while_the_other_datacenter_is_down() throws IOException {
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try (var servers = CassandraServers.start(3, folder, options(), progress -> {})) {
            var contact = servers.contactPoint();
            var url = "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/parvi";
            assertThat(EventStore.migrate(OneNode.config(url + "_local")))
                    .contains("'east': 1")
                    .doesNotContain("west");
            assertThat(EventStore.migrate(OneNode.config(url, "cassandra.scope = global")))
                    .contains("'east': 1, 'west': 2");
            assertThat(append(url, 0, "auto-migrate = on")).isEqualTo(new Appended(1));
            assertThat(logged())
                    .as("nodes without a connection are not queried")
                    .noneMatch(line -> line.contains("is unknown") || line.contains("are down"));

            servers.nodes().get(1).kill();
            servers.nodes().get(2).kill();
            awaitDisagreement(contact);
            assertThat(append(url, 1, "auto-migrate = off")).isEqualTo(new Appended(2));
            assertThat(append(url, 2, "auto-migrate = on")).isEqualTo(new Appended(3));
            assertThat(logged())
                    .anyMatch(line -> line.contains("says that electorate is \"datacenter east\", as expected"));
        }
    }

    /** Negative control: data that needs a quorum across all datacenters can no longer be read. */
    private static void awaitDisagreement(InetSocketAddress contact) {
        var version = SimpleStatement.newInstance("SELECT value FROM parvi.meta WHERE name = 'schema-version'")
                .setConsistencyLevel(ConsistencyLevel.SERIAL);
        try (var session = CqlSession.builder()
                .addContactPoint(contact)
                .withLocalDatacenter(DATACENTERS.get(0))
                .build()) {
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThatThrownBy(() -> session.execute(version))
                            .hasMessageContaining("Not enough replicas"));
        }
    }

    private static EventLog.AppendResult append(String url, long head, String migration) {
        try (var store = OneNode.open(url, migration)) {
            return new StoreClient(store).append("a", head, "w", "event");
        }
    }

    private List<String> logged() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private CassandraOptions options() throws IOException {
        var options = CassandraOptions.standard().with("endpoint_snitch", "GossipingPropertyFileSnitch");
        for (var node = 1; node <= DATACENTERS.size(); node++) {
            var place = Files.writeString(
                    folder.resolve("place-" + node), "dc=" + DATACENTERS.get(node - 1) + "\nrack=one\n");
            options = options.withEnvironment(
                    node, Map.of("JDK_JAVA_OPTIONS", "-Dcassandra-rackdc.properties=" + place.toUri()));
        }
        return options;
    }
}
