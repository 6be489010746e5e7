package dev.parvi.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import com.datastax.oss.driver.internal.core.time.ServerSideTimestampGenerator;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a cluster whose second node is ten minutes ahead and whose third is ten minutes behind. Nodes of Parvi, whose
 * clocks are skewed as much but differently, use each of them as the coordinator in turn. No acknowledged write may
 * depend on a clock.
 */
@Tag("nightly")
final class ClockSkewIT extends ClockSkewConformance {
    private static final int RIGHT = 0;
    private static final int AHEAD = 1;
    private static final int BEHIND = 2;
    private static final Duration CONNECTED_WITHIN = Duration.ofMinutes(1);

    @TempDir
    static Path folder = Path.of("");

    private static CassandraServers servers;

    @BeforeAll
    static void start() {
        var library = library();
        assumeTrue(library.isPresent(), "skipped, not passed: libfaketime is missing, install Debian's faketime");
        servers = CassandraServers.start(
                3,
                folder,
                CassandraOptions.standard()
                        // Otherwise nodes drop each other's messages as too old, and no request is served.
                        .with("internode_timeout", "false")
                        // Back-off is useless here: contention comes from a clock, not from a competing writer.
                        .with("paxos_contention_min_wait", "0")
                        .with("paxos_contention_min_delta", "1ms")
                        .with("paxos_contention_max_wait", "2ms")
                        .withEnvironment(AHEAD + 1, clock(library.orElseThrow(), "+10m"))
                        .withEnvironment(BEHIND + 1, clock(library.orElseThrow(), "-10m")),
                progress -> {});
    }

    @AfterAll
    static void stop() {
        if (servers != null) servers.close();
    }

    @Override
    ThreeCoordinators open(String keyspace, String... changes) {
        var contact = servers.contactPoint();
        var url = "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/" + keyspace;
        return ThreeCoordinators.open(servers, url, CLIENTS, changes);
    }

    /** Negative control: the clocks are skewed, and writes that are ordered by them are lost. */
    @Test
    void without_conditions_a_deletion_by_the_node_that_is_ahead_hides_later_writes() {
        try (var session = session("control")) {
            executeAt(session, AHEAD, "DELETE FROM control.event WHERE entity = 'a'");
            executeAt(session, BEHIND, "INSERT INTO control.event (entity, number) VALUES ('a', 1)");
            // Reads from all nodes, because a single one may have missed the deletion.
            var all = SimpleStatement.newInstance("SELECT * FROM control.event WHERE entity = 'a'")
                    .setConsistencyLevel(ConsistencyLevel.ALL);
            assertThat(session.execute(all).all()).isEmpty();
        }
    }

    /**
     * Shows the effect of clock skew on Cassandra alone. Paxos v2 permits the read phase of a conditional write below
     * the ballot of a later read, finds that it may not propose, and retries without a higher ballot until it times
     * out. Nodes other than the one that is ahead can therefore write a partition only if its last write is at least as
     * late as its last read. Nothing is lost: a client that tries each node in turn succeeds.
     */
    @Test
    void after_a_read_by_the_node_that_is_ahead_only_that_one_can_write() {
        var insert = "INSERT INTO looked.event (entity, number) VALUES ('a', %d) IF NOT EXISTS";
        try (var session = session("looked")) {
            var read = SimpleStatement.newInstance("SELECT * FROM looked.event WHERE entity = 'a'")
                    .setConsistencyLevel(ConsistencyLevel.SERIAL);
            session.execute(read.setNode(connected(session, AHEAD)));
            for (var late : new int[] {RIGHT, BEHIND})
                assertThatThrownBy(() -> executeAt(session, late, insert.formatted(1)))
                        .isInstanceOf(WriteTimeoutException.class);
            assertThat(session.execute(read).all()).isEmpty();
            assertThat(executeAt(session, AHEAD, insert.formatted(1)).wasApplied())
                    .isTrue();
            // From now on the last write is as late as any read, so the other nodes learn which ballot to exceed.
            session.execute(read.setNode(connected(session, AHEAD)));
            assertThat(executeAt(session, RIGHT, insert.formatted(2)).wasApplied())
                    .isTrue();
            assertThat(executeAt(session, BEHIND, insert.formatted(3)).wasApplied())
                    .isTrue();
        }
    }

    /** Opens a session that uses server-side timestamps, and creates a table for it. */
    private static CqlSession session(String keyspace) {
        var config = DriverConfigLoader.programmaticBuilder()
                .withClass(DefaultDriverOption.TIMESTAMP_GENERATOR_CLASS, ServerSideTimestampGenerator.class)
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(20))
                .build();
        var session = CqlSession.builder()
                .withConfigLoader(config)
                .addContactPoint(servers.contactPoint())
                .withLocalDatacenter(servers.datacenter())
                .build();
        session.execute("CREATE KEYSPACE " + keyspace
                + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        session.execute(
                "CREATE TABLE " + keyspace + ".event (entity text, number bigint, PRIMARY KEY (entity, number))");
        return session;
    }

    private static ResultSet executeAt(CqlSession session, int node, String statement) {
        return session.execute(SimpleStatement.newInstance(statement).setNode(connected(session, node)));
    }

    /** A connection may be lost after a time-out, and is back soon. */
    private static Node connected(CqlSession session, int number) {
        await().atMost(CONNECTED_WITHIN).until(() -> node(session, number).getOpenConnections() > 0);
        return node(session, number);
    }

    private static Node node(CqlSession session, int number) {
        var address = servers.nodes().get(number).address();
        return session.getMetadata().getNodes().values().stream()
                .filter(each -> each.getEndPoint().resolve().equals(address))
                .findFirst()
                .orElseThrow();
    }

    /** Waits are by the monotonic clock, which must stay as it is: else every one of them ends at once, and threads spin. */
    private static Map<String, String> clock(Path library, String offset) {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAKETIME",
                offset,
                "DONT_FAKE_MONOTONIC",
                "1",
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0");
    }

    private static Optional<Path> library() {
        try (var found = Files.find(
                Path.of("/usr/lib"), 3, (path, attributes) -> path.endsWith("faketime/libfaketimeMT.so.1"))) {
            return found.findFirst();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
