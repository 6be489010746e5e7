package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code {A, B, C}} under load: a crash loses nothing and applies nothing twice. {@link FaultSeriesScenario} has more faults. */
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

        var nodes = three(PATIENT);

        var driver = Driver.start(nodes, CLIENTS, "oldest-", ENTITIES, history);
        awaitMore();
        var fault = System.nanoTime();
        nodes.get(0).kill();
        awaitMore();
        driver.close();

        judge("kill -9 of the oldest node", fault, driver, nodes.subList(1, 3));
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
}
