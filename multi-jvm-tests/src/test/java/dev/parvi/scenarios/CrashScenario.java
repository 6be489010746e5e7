package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code {A, B, C}} under load: a crash or a freeze of any one loses nothing and applies nothing twice. */
@Order(3)
class CrashScenario {
    private static final int CLIENTS = 6;
    private static final int ENTITIES = 40;
    private static final int ENOUGH = 200;

    /** The cluster that all tests on SQLite share, and its data. */
    private static final List<ProcessNode> NODES = new ArrayList<>();

    /** A killed node is recognised by its closed port. So slow nodes need not be removed, and a busy machine fails no test. */
    private static final List<String> PATIENT = List.of(
            "--set=parvi.node.failure.acceptable-pause=2m", "--set=pekko.cluster.sharding.updating-state-timeout=5s");

    private static List<String> argumentsOfNodes = List.of();

    @TempDir
    static Path shared;

    private final History history = new History();

    /**
     * Starts the missing nodes, including those that the previous test killed. The first node to start is the oldest
     * and runs the shard coordinator.
     */
    private static List<ProcessNode> three(List<String> arguments) {
        if (!arguments.equals(argumentsOfNodes)) stop();
        argumentsOfNodes = arguments;
        var started = new ArrayList<ProcessNode>();
        for (var n = 0; n < 3; n++) {
            if (n < NODES.size() && NODES.get(n).isAlive()) continue;
            var node = QuietNodes.start(shared, arguments.toArray(String[]::new));
            if (n == NODES.size()) NODES.add(node);
            else NODES.set(n, node);
            // Nodes that start together join in any order.
            if (n == 0) node.awaitReady();
            started.add(node);
        }
        started.forEach(TestNode::awaitReady);
        return List.copyOf(NODES);
    }

    @AfterAll
    static void stop() {
        NODES.forEach(TestNode::close);
        NODES.clear();
    }

    @Test
    @Tag("quick")
    void a_crash_of_the_oldest_node_under_load_loses_nothing() throws IOException {
        stop();
        crash(0);
    }

    @Tag("faults")
    @ParameterizedTest(name = "'{A, B, C}' kill -9 {0} => the others answer for all")
    @ValueSource(ints = {2, 1})
    void a_crash_of_any_other_node_under_load_loses_nothing(int victim) throws IOException {
        crash(victim);
    }

    private void crash(int victim) throws IOException {
        var nodes = three(PATIENT);
        var survivors = new ArrayList<>(nodes);
        survivors.remove(victim);

        var driver = Driver.start(nodes, CLIENTS, "victim" + victim + "-", ENTITIES, history);
        awaitMore();
        var fault = System.nanoTime();
        nodes.get(victim).kill();
        awaitMore();
        driver.close();

        judge("kill -9 of node " + (victim + 1), fault, driver, survivors);
    }

    @Tag("faults")
    @Test
    void a_crash_under_load_loses_nothing_on_cassandra_either(@TempDir Path data)
            throws IOException, InterruptedException {
        var nodes = new ArrayList<ProcessNode>();
        try (var servers = CassandraServers.start(1, data.resolve("cassandra"), progress -> {})) {
            var contact = servers.contactPoint();
            var url = "cassandra://" + contact.getHostString() + ":" + contact.getPort();
            var config = ConfigFactory.parseString("parvi.persistence.store = \"" + url + "\"")
                    .withFallback(ConfigFactory.load());
            EventStore.migrate(config);
            var arguments = new ArrayList<>(PATIENT);
            arguments.add("--store=" + url);
            for (var n = 0; n < 3; n++) nodes.add(QuietNodes.start(data, arguments.toArray(String[]::new)));
            nodes.forEach(TestNode::awaitReady);
            try (var feed = FeedFollower.start(EventStore.open(config))) {
                var driver = Driver.start(nodes, CLIENTS, ENTITIES, history);
                awaitMore();
                var fault = System.nanoTime();
                nodes.get(0).kill();
                awaitMore();
                driver.close();

                judge("kill -9 of node 1 on Cassandra", fault, driver, nodes.subList(1, 3));
                requireDelivered(feed, driver.revisions(nodes.get(1)));
            }
        } finally {
            nodes.forEach(TestNode::close);
        }
    }

    /** Requires that the feed reaches the last revision of every entity after writes have stopped. */
    private static void requireDelivered(FeedFollower feed, Map<String, Long> heads) {
        var expected = heads.entrySet().stream()
                .collect(Collectors.toMap(head -> "account/" + head.getKey(), Map.Entry::getValue));
        await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(feed.reached()).containsAllEntriesOf(expected));
        System.out.printf("the feed delivered %d events, including duplicates%n", feed.delivered());
        assertThat(feed.faults()).isEmpty();
    }

    @Tag("faults")
    @Test
    void a_frozen_node_that_wakes_up_acknowledges_nothing_stale() throws IOException {
        var nodes = three(List.of());
        var driver = Driver.start(nodes, CLIENTS, "frozen-", ENTITIES, history);
        awaitMore();
        var fault = System.nanoTime();
        nodes.get(0).freeze();
        pause(Duration.ofSeconds(20));
        nodes.get(0).thaw();
        pause(Duration.ofSeconds(5));
        driver.close();

        judge("freeze of node 1 for 20 s", fault, driver, nodes.subList(1, 3));
        // The node must leave or has left. The next test should not wait for that.
        nodes.get(0).kill();
    }

    /** The node holds the write lock that all nodes need, and is never resumed. */
    @Test
    @Tag("faults")
    void a_node_frozen_inside_a_write_does_not_stop_the_others_for_long() throws IOException {
        var nodes = three(List.of());
        var frozen = nodes.get(2);
        var driver = Driver.start(nodes, CLIENTS, "inside-", ENTITIES, history);
        awaitMore();
        WriteLock.freeze(true, shared.resolve("parvi.db"), frozen::freeze, frozen::thaw);
        var fault = System.nanoTime();
        await().atMost(WAIT_MAX).until(() -> !frozen.isAlive());
        awaitMore();
        driver.close();

        judge("freeze of node 3 inside a write", fault, driver, nodes.subList(0, 2));
    }

    @Test
    void a_crash_of_all_nodes_loses_nothing() throws IOException {
        var nodes = new CopyOnWriteArrayList<TestNode>(three(PATIENT));
        var driver = Driver.start(nodes, CLIENTS, "all-", ENTITIES, history).withLongTimeout();
        awaitMore();
        var fault = System.nanoTime();
        nodes.forEach(TestNode::kill);
        var restarted = QuietNodes.start(shared, PATIENT.toArray(String[]::new));
        NODES.set(0, restarted);
        nodes.replaceAll(dead -> restarted);
        restarted.awaitReady();
        awaitMore();
        driver.close();

        judge("kill -9 of all, restart of one", fault, driver, List.of(restarted));
    }

    private void judge(String what, long fault, Driver driver, List<ProcessNode> witnesses) throws IOException {
        for (var witness : witnesses) {
            var violations = history.violations(driver.revisions(witness));
            System.out.printf(
                    "%s: %d acknowledged, %d requests failed at running nodes, %d violations, longest gap of an entity %.1f s%n",
                    what,
                    history.size(),
                    history.requestsFailed(),
                    violations.size(),
                    history.longestGap(fault).toMillis() / 1e3);
            assertThat(violations).isEmpty();
        }
        assertThat(history.size()).as("the load was sufficient").isGreaterThan(ENOUGH);
    }

    private void awaitMore() {
        var before = history.size();
        await().atMost(WAIT_MAX).until(() -> history.size() > before + ENOUGH);
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
