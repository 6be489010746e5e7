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
import dev.parvi.testkit.harness.ConditionJudge;
import dev.parvi.testkit.harness.FaultRun;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code {A, B, C}} under load while the disk of their store fails. */
final class DiskScenario {
    private static final int CLIENTS = 6;
    private static final int ENTITIES = 40;
    private static final String SHORT = "1";
    private static final String LONG_TIMEOUT = "9";
    private static final Set<Integer> RETRYABLE = Set.of(503, 504);

    private final AtomicInteger keys = new AtomicInteger();

    @Tag("cluster")
    @Test
    @ClusterTest(needs = Needs.DISK)
    void a_power_loss_loses_nothing(TestCluster cluster) throws Exception {
        try (var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            run.apply(Fault.losePower(), Fault.restart("A", "B", "C"));

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
        }
    }

    /** A node needs its first writes to restart at all, but the kernel keeps them in memory for a while. */
    @Test
    @ClusterTest(nodes = 1, needs = Needs.DISK)
    void a_newly_started_cluster_recovers(TestCluster cluster) throws IOException {
        assertThat(deposit(cluster, "A", LONG_TIMEOUT).statusCode()).isEqualTo(200);
        cluster.apply(Fault.losePower());
        cluster.apply(Fault.restart("A"));
        var read = TestNode.send("GET", cluster.node("A").url() + "/account/mine1", "");
        assertThat(NodeApi.revision(read)).isEqualTo(1);
    }

    /** The control: a store that does not sync loses acknowledged commands. */
    @Tag("cluster")
    @Test
    void without_a_sync_a_power_loss_loses_acknowledged_commands(@TempDir Path folder) throws Exception {
        var store = "unsynced:sqlite:" + TestCluster.dataIn(folder).resolve("parvi.db");
        try (var cluster = TestCluster.start(folder, 1, List.of("--store", store), Set.of(Needs.DISK));
                var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            run.apply(Fault.losePower(), Fault.restart("A"));

            assertThat(run.judge(new Account()).violationsOf("lost")).isPositive();
        }
    }

    @Tag("cluster")
    @Test
    @ClusterTest(needs = Needs.DISK)
    void failed_disk_writes_are_not_acknowledged(TestCluster cluster) throws Exception {
        try (var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            slowDownAndFill(cluster);
            ConditionJudge.requireNoProblem(cluster.nodes());
            failWrites(cluster);
            run.apply(Fault.mendDisk(), Fault.restart("A", "B", "C"));

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
        }
    }

    private void slowDownAndFill(TestCluster cluster) throws IOException {
        cluster.apply(Fault.slowDisk(Duration.ofMillis(10)));
        assertThat(answers(cluster, LONG_TIMEOUT))
                .as("a slow disk only delays answers")
                .containsOnly(200);
        cluster.apply(Fault.mendDisk());

        cluster.apply(Fault.fillDisk());
        await().atMost(WAIT_MAX)
                .untilAsserted(() ->
                        assertThat(deposit(cluster, "A", SHORT).statusCode()).isIn(RETRYABLE));
        assertThat(answers(cluster, SHORT))
                .as("neither a success nor an internal error")
                .isSubsetOf(RETRYABLE);
        for (var node : cluster.nodes())
            assertThat(TestNode.send("GET", node.url() + "/account/e0", "").statusCode())
                    .isEqualTo(200);
        ConditionJudge.requireProblemOf(ConditionJudge.subjectOf(cluster.node("A")), cluster.nodes());

        cluster.apply(Fault.clearDisk());
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(answers(cluster, SHORT)).containsOnly(200));
        assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
    }

    private void failWrites(TestCluster cluster) {
        cluster.apply(Fault.failDisk());
        // A node detects the failure only when it writes.
        await().atMost(WAIT_MAX).untilAsserted(() -> {
            assertThat(answers(cluster, SHORT)).isSubsetOf(RETRYABLE);
            assertThat(cluster.nodes()).allMatch(DiskScenario::hasStopped);
        });
    }

    /** Returns the answers of every node to a few commands. */
    private Set<Integer> answers(TestCluster cluster, String seconds) throws IOException {
        var statuses = new TreeSet<Integer>();
        for (var n = 0; n < 2; n++)
            for (var name : List.of("A", "B", "C"))
                statuses.add(deposit(cluster, name, seconds).statusCode());
        return statuses;
    }

    /** Deposits into a new entity that the load does not use. */
    private HttpResponse<String> deposit(TestCluster cluster, String node, String seconds) throws IOException {
        var key = "key-" + keys.incrementAndGet();
        var url = cluster.node(node).url() + "/account/mine" + keys.get() + "/deposit";
        return TestNode.send("POST", url, "{\"amount\":1}", "Idempotency-Key", key, "Request-Timeout", seconds);
    }

    private static boolean hasStopped(TestNode node) {
        try {
            return Files.readString(node.log()).contains("the store has stopped");
        } catch (IOException unreadable) {
            return false;
        }
    }
}
