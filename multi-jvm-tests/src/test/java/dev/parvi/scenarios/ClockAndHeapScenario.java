package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code {A, B, C}} under load: a clock is wrong, a heap is full. */
final class ClockAndHeapScenario {
    private static final int CLIENTS = 6;
    private static final int ENTITIES = 40;
    private static final int MORE = 100;
    /** The exit code of a node whose heap is full. */
    private static final int OUT_OF_MEMORY = 3;

    private final History history = new History();

    @Tag("faults")
    @Test
    @ClusterTest(nodes = 2, needs = Needs.CLOCK)
    void wrong_clocks_lose_nothing_and_refuse_nothing(TestCluster cluster) throws IOException {
        var driver = Driver.start(cluster.nodes(), CLIENTS, ENTITIES, history);
        awaitMore();
        cluster.apply(Fault.jumpClock("A", Duration.ofHours(1)));
        awaitAhead(cluster.node("A"), driver, 59);
        requireService(cluster, driver);
        cluster.apply(Fault.driftClock("B", 3));
        awaitMore();
        cluster.apply(Fault.jumpClock("A", Duration.ofHours(-2)));
        awaitAhead(cluster.node("A"), driver, -59);
        requireService(cluster, driver);
        cluster.apply(Fault.setClockRight("A"));
        cluster.apply(Fault.setClockRight("B"));
        awaitMore();
        driver.close();

        assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
        judge("wrong clocks", driver, cluster.node("B"));
    }

    @Test
    @Tag("faults")
    @ClusterTest
    void a_node_with_a_full_heap_exits_and_logs_the_reason(TestCluster cluster) throws IOException {
        var driver = Driver.start(cluster.nodes(), CLIENTS, ENTITIES, history);
        awaitMore();
        cluster.apply(Fault.exhaustHeap("A"));
        await().atMost(WAIT_MAX).until(() -> !cluster.node("A").isAlive());
        assertThat(cluster.node("A").exitCode()).isEqualTo(OUT_OF_MEMORY);
        assertThat(Files.readString(cluster.node("A").log())).contains("Terminating due to java.lang.OutOfMemoryError");
        awaitMore();
        driver.close();
        judge("full heap", driver, cluster.node("B"));
    }

    /** Each node owns some entities, so one of them gets deadlines that have passed by its own clock. */
    private static void requireService(TestCluster cluster, Driver driver) throws IOException {
        for (var node : cluster.nodes()) assertThat(driver.revisions(node)).hasSize(ENTITIES);
    }

    private void awaitMore() {
        var enough = history.size() + MORE;
        await().atMost(WAIT_MAX).until(() -> history.size() >= enough);
    }

    /** Waits until the node stores events with the time of its changed clock. */
    private static void awaitAhead(TestNode node, Driver driver, long minutes) {
        await().atMost(WAIT_MAX).ignoreExceptions().until(() -> {
            var date = TestNode.send("GET", node.url() + "/account/e0", "")
                    .headers()
                    .firstValue("Date")
                    .orElseThrow();
            var ahead = ChronoUnit.MINUTES.between(
                    Instant.now(), Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date)));
            return minutes > 0 ? ahead >= minutes : ahead <= minutes;
        });
    }

    private void judge(String what, Driver driver, TestNode witness) throws IOException {
        var violations = history.violations(driver.revisions(witness));
        System.out.printf("%s: %d acknowledged, %d violations%n", what, history.size(), violations.size());
        assertThat(violations).isEmpty();
    }
}
