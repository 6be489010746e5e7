package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.harness.ConditionJudge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Code blocks or fills the heap, and a process or consumer repeats it. The other entities are judged while the bug lasts. */
@NullMarked
final class DangerousCodeScenario {
    private static final Duration STEADY = Duration.ofSeconds(10);
    /** A node has 64 places for the deliveries of a consumer. */
    private static final int HANGING = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    /** The roster's appends are slowest on Cassandra, and must be stored before the heap is full. */
    @Tag("cluster")
    @Test
    void a_command_that_fills_the_heap_ends_only_one_node() throws IOException {
        try (var site = new Site(TestStore.CASSANDRA, folder)) {
            var cluster = start(site, 3, "--set=parvi.sharding.quarantine-retry=5m");
            var api = NodeApi.of(cluster);
            requireOthersServed(api);

            run(cluster, "to", DangerousCode.LEAKS);
            var lost = eventually()
                    .until(() -> ended(cluster), names -> !names.isEmpty())
                    .get(0);
            requireOthersServed(api);
            requireSteady(cluster, List.of(lost));
            for (var node : cluster.nodes())
                if (node.isAlive()) {
                    awaitQuarantine(
                            node,
                            "The code of ledger/to is quarantined for 20 minutes, because it has filled the heap of");
                    assertThat(Files.readString(node.log())).contains("ledger/to is quarantined");
                }
            var survivors = cluster.nodes().stream().filter(TestNode::isAlive).toList();
            ConditionJudge.requireProblemOf("ledger", survivors);
            var refusal = TestNode.send("GET", api.node().url() + "/ledger/to", "", "Request-Timeout", "2");
            assertThat(refusal.statusCode()).isEqualTo(503);
            assertThat(refusal.body()).contains("is quarantined");

            Files.delete(bug());
            Release.execute(
                    "quarantine", "ledger/to", "--end", "--node", api.node().managementUrl());
            awaitTotal(api, "to", DangerousCode.LEAKS);
        }
    }

    @Tag("nightly")
    @Test
    void a_single_node_survives_the_repetition_after_its_restart_and_ends_the_quarantine_by_itself()
            throws IOException {
        try (var site = new Site(TestStore.SQLITE, folder)) {
            var cluster = start(site, 1, "--set=parvi.sharding.quarantine-retry=10s");
            var api = NodeApi.of(cluster);

            run(cluster, "step", DangerousCode.LEAKS);
            restartAfterEnd(cluster);
            awaitQuarantine(api.node(), "The code of trade-process for trade/step is quarantined for 40 seconds");
            requireOthersServed(api);
            requireSteady(cluster, List.of());

            TestNode.send(
                    "POST", cluster.url() + "/ledger/own/add", amount(DangerousCode.LEAKS), "Idempotency-Key", "k");
            restartAfterEnd(cluster);
            awaitQuarantine(api.node(), "The code of relay for ledger/own is quarantined");
            requireSteady(cluster, List.of());
            awaitTotal(api, "own", DangerousCode.LEAKS);

            Files.delete(bug());
            awaitTotal(api, "step", DangerousCode.LEAKS);
            awaitTotal(api, "copy", DangerousCode.LEAKS);
        }
    }

    @Tag("nightly")
    @Test
    void receivers_that_hang_delay_no_other_delivery_and_one_full_heap_is_not_repeated() throws IOException {
        try (var site = new Site(TestStore.SQLITE, folder)) {
            var cluster = start(site, 1);
            var api = NodeApi.of(cluster);

            api.post("/ledger/to-wasteful/add", amount(DangerousCode.HARMLESS));
            awaitTotal(api, "to-wasteful", DangerousCode.HARMLESS);
            assertThat(Files.readString(api.node().log())).doesNotContain("quarantined");

            for (var n = 0; n < HANGING; n++) api.post("/ledger/from" + n + "/add", amount(DangerousCode.BLOCKS));
            for (var n = 0; n < HANGING; n++) api.post("/ledger/from-well" + n + "/add", amount(1));
            for (var n = 0; n < HANGING; n++) awaitTotal(api, "to-well" + n, 1);
            assertThat(api.held("relay"))
                    .as("deliveries that have timed out first")
                    .noneMatch(held -> held.path("attempts").asInt() > 0);
            eventually().until(() -> findings(api.node()).contains("does not return on"));

            run(cluster, "to-large", DangerousCode.FILLS_HEAP);
            // Another thread may get the error too.
            eventually()
                    .until(() -> !api.node().isAlive() || findings(api.node()).contains("quarantined-code"));
            if (!ended(cluster).isEmpty()) restartAfterEnd(cluster);
            requireSteady(cluster, List.of());
            assertThat(api.management("/quarantine").toString()).contains("ledger/to-large is quarantined");
        }
    }

    private Path bug() {
        return folder.resolve("bug");
    }

    private TestCluster start(Site site, int nodes, String... more) throws IOException {
        var arguments = new ArrayList<>(DangerousCode.arguments(bug()));
        arguments.addAll(List.of(more));
        return site.startNodes(nodes, arguments);
    }

    private static void run(TestCluster cluster, String id, int amount) {
        try {
            TestNode.send(
                    "POST",
                    cluster.url() + "/trade/" + id + "/run",
                    "{\"runs\":" + amount + "}",
                    "Prefer",
                    "respond-async");
        } catch (IOException endedFirst) {
            // The test waits for what the process causes.
        }
    }

    private static String amount(int amount) {
        return "{\"amount\":" + amount + "}";
    }

    private static List<String> ended(TestCluster cluster) {
        return TestCluster.names(cluster.nodes().size()).stream()
                .filter(name -> !cluster.node(name).isAlive())
                .toList();
    }

    private static void restartAfterEnd(TestCluster cluster) {
        eventually().until(() -> !cluster.node("A").isAlive());
        cluster.apply(Fault.restart("A"));
    }

    private static void requireSteady(TestCluster cluster, List<String> lost) {
        eventually()
                .during(STEADY)
                .failFast(() -> assertThat(ended(cluster)).isEqualTo(lost))
                .until(() -> true);
    }

    private static void requireOthersServed(NodeApi api) {
        IntStream.range(0, 30).forEach(number -> api.post("/ledger/other" + number + "/add", amount(1)));
    }

    private static String findings(TestNode node) throws IOException {
        return TestNode.send("GET", node.managementUrl() + "/status", "").body();
    }

    private static void awaitQuarantine(TestNode node, String sentence) {
        eventually()
                .failFast(() -> !node.isAlive())
                .untilAsserted(() -> assertThat(findings(node)).contains("quarantined-code", sentence));
    }

    private static void awaitTotal(NodeApi api, String id, long total) {
        eventually()
                .untilAsserted(
                        () -> assertThat(api.get("/ledger/" + id).path("total").asLong())
                                .isEqualTo(total));
    }
}
