package dev.parvi.persistence.cassandra.ring;

import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.core.store.ShownReason;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraConnection;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.server.RackedRing;
import dev.parvi.protobuf.Risk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maintains a rack of two real servers, replaces one of them, and repairs it in subranges. The other two racks have one server each. */
@Tag("nightly")
final class RackedRingIT {
    private static final int ENTITIES = 40;
    private static final String KEYSPACE = "shop";
    private static final long QUARTER = 1L << 62;

    /** Longer than a store trusts a silent server, and as long as Cassandra waits before a replacement. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private RackedRing ring;
    private int head;

    @BeforeEach
    void start(@TempDir Path folder) {
        ring = new RackedRing(folder, "abcc");
        ring.start();
        EventStore.migrate(OneNode.config(ring.url(KEYSPACE), "cassandra.replication-factor = 3"));
    }

    @AfterEach
    void stop() {
        ring.close();
    }

    @Test
    void a_quorum_serves_except_for_the_moved_ranges_that_are_not_repaired() throws InterruptedException {
        var second = ring.servers().get(1);
        var third = ring.servers().get(2);
        var rack = ring.servers().subList(2, 4);
        assertSameReplicasAsTheDriver();
        leaveRowOfGoneServer();
        try (var running = open()) {
            appendToAll(running);
            rack.forEach(RackedRing.Server::refuseClients);
            Thread.sleep(SILENCE.toMillis());
            rack.forEach(RackedRing.Server::stop);
            appendToAll(running);
            try (var started = open()) {
                appendToAll(started);
                get(started.awaitFeed());
                assertThat(get(started.entities("", "", 100)).entities()).hasSize(ENTITIES);
            }
            rack.forEach(RackedRing.Server::start);
            awaitAllEvents(running);
            assertThat(risk(running)).isEmpty();
            var secondId = second.hostId();

            second.stop();
            appendToAll(running);
            second.start();
            third.stop();
            Thread.sleep(SILENCE.toMillis());
            third.replace();
            await().atMost(WAIT_MAX).until(() -> risk(running).startsWith("75 %"));

            second.stop();
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(failures(running))
                            .isNotEmpty()
                            .allMatch(reason -> reason.contains(secondId + " in rack b")
                                    && reason.contains("until the changed ring is repaired")));
            assertThat(IntStream.range(0, ENTITIES).mapToObj(n -> running.load("a/" + n, SnapshotRange.ALL)))
                    .as("reads that need a single range")
                    .anyMatch(read ->
                            read.handle((none, failure) -> failure == null).join());
            second.start();
            third.stop();
            awaitAllEvents(running);
            assertThat(get(running.entities("", "", 100)).entities()).hasSize(ENTITIES);
            get(running.awaitFeed());
            third.start();

            third.repair(KEYSPACE, -QUARTER, 0, false);
            await().atMost(WAIT_MAX).until(() -> risk(running).startsWith("50 %"));
            third.repair(KEYSPACE, Long.MIN_VALUE, -QUARTER, true);
            third.repair(KEYSPACE, QUARTER, Long.MIN_VALUE, true);
            await().atMost(WAIT_MAX).until(() -> risk(running).isEmpty());
        }
        ring.servers().get(0).stop();
        try (var started = open()) {
            awaitAllEvents(started);
        }
    }

    private void assertSameReplicasAsTheDriver() {
        var config = OneNode.config(ring.url(KEYSPACE));
        try (var connection = CassandraConnection.open(ring.url(KEYSPACE), "url", config)) {
            var session = connection.session();
            var tables = new SystemTables(
                    session, KEYSPACE, CassandraSettings.from(config).scope());
            var replicas = get(tables.view(get(tables.identities()).get(0).server()))
                    .layout()
                    .replicas();
            var tokens = session.getMetadata().getTokenMap().orElseThrow();
            for (var token :
                    List.of(Long.MIN_VALUE + 1, -QUARTER, -QUARTER + 1, 0L, 1L, QUARTER, QUARTER + 1, Long.MAX_VALUE))
                assertThat(tokens.getReplicas(KEYSPACE, tokens.parse(token.toString())).stream()
                                .map(Node::getHostId))
                        .containsExactlyInAnyOrderElementsOf(replicas.at(token));
        }
    }

    /** One of the two servers that outlast the rack gets it, so that there is no majority against it. */
    private void leaveRowOfGoneServer() {
        var url = ring.url(KEYSPACE);
        try (var connection = CassandraConnection.open(url, "url", OneNode.config(url))) {
            var session = connection.session();
            var first = session.getMetadata().getNodes().values().stream()
                    .filter(server -> "a".equals(server.getRack()))
                    .findAny()
                    .orElseThrow();
            session.execute(SimpleStatement.newInstance(
                            "INSERT INTO system.peers_v2 (peer, peer_port, host_id, data_center, rack)"
                                    + " VALUES ('127.0.0.99', 1, uuid(), 'east', 'c') USING TIMESTAMP 1")
                    .setNode(first));
        }
    }

    private EventStore open() {
        return OneNode.open(ring.url(KEYSPACE), "cassandra.request-timeout = 10s");
    }

    private void appendToAll(EventStore store) {
        for (var n = 0; n < ENTITIES; n++) {
            assertThat(get(store.recover("a/" + n))).isEqualTo(head);
            assertThat(new StoreClient(store).append("a/" + n, head, "w" + head, "" + head))
                    .isEqualTo(new Appended(head + 1));
        }
        head++;
    }

    /** The driver reconnects within seconds. */
    private void awaitAllEvents(EventStore store) {
        await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(failures(store)).isEmpty());
    }

    /** A history that can be read must be whole. */
    private List<String> failures(EventStore store) {
        var failures = new ArrayList<String>();
        for (var n = 0; n < ENTITIES; n++) {
            try {
                var found = new StoreClient(store).records("a/" + n).size();
                if (found != head)
                    throw new IllegalStateException("a/" + n + " has " + found + " of " + head + " events");
            } catch (CompletionException failure) {
                failures.add(ShownReason.forClient("refused", failure).reason());
            }
        }
        return failures;
    }

    /** Returns the description of the risk, or an empty string if it is absent. */
    private static String risk(EventStore store) {
        return store.risks().stream()
                .filter(risk -> risk.getName().equals("changed-ring")
                        && !risk.getRemedy().isEmpty())
                .map(Risk::getWhat)
                .collect(Collectors.joining());
    }
}
