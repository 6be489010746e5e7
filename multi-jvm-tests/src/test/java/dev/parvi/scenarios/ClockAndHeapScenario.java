package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.FaultRun;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code {A, B, C}} under load: a clock is wrong, a heap is full. */
@Tag("cluster")
final class ClockAndHeapScenario {
    private static final int CLIENTS = 6;
    private static final int ENTITIES = 40;
    /** The exit code of a node whose heap is full. */
    private static final int OUT_OF_MEMORY = 3;

    @Test
    @ClusterTest(nodes = 2, needs = Needs.CLOCK)
    void wrong_clocks_lose_nothing_and_refuse_nothing(TestCluster cluster) throws Exception {
        try (var run = FaultRun.on(cluster)) {
            var deposits = run.add(new DepositLoad(run.clients(), ENTITIES)).startClients(CLIENTS);
            run.awaitProgress();
            cluster.apply(Fault.jumpClock("A", Duration.ofHours(1)));
            awaitAhead(cluster.node("A"), 59);
            requireService(cluster, deposits);
            run.apply(Fault.driftClock("B", 3));
            cluster.apply(Fault.jumpClock("A", Duration.ofHours(-2)));
            awaitAhead(cluster.node("A"), -59);
            requireService(cluster, deposits);
            run.apply(Fault.setClockRight("A"), Fault.setClockRight("B"));

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
        }
    }

    @Test
    @ClusterTest
    void a_node_with_a_full_heap_exits_and_logs_the_reason(TestCluster cluster) throws Exception {
        try (var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            cluster.apply(Fault.exhaustHeap("A"));
            await().atMost(WAIT_MAX).until(() -> !cluster.node("A").isAlive());
            assertThat(cluster.node("A").exitCode()).isEqualTo(OUT_OF_MEMORY);
            assertThat(Files.readString(cluster.node("A").log()))
                    .contains("Terminating due to java.lang.OutOfMemoryError");
            run.awaitProgress();

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.byAge()).hasSize(2);
        }
    }

    /** Each node owns some entities, so one of them gets deadlines that have passed by its own clock. */
    private static void requireService(TestCluster cluster, DepositLoad deposits) {
        for (var node : cluster.nodes())
            assertThat(deposits.revisions(node.url())).hasSize(ENTITIES);
    }

    /** Waits until the node stores events with the time of its changed clock. */
    private static void awaitAhead(TestNode node, long minutes) {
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
}
