package dev.parvi.scenarios;

import static dev.parvi.scenarios.ScatteredNodes.managementPort;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes start at once on a store whose nodes were all killed, and get too little processor time: one or two of them are always stopped, for up
 * to five seconds. Nodes that end are started again.
 */
@Timeout(3_600)
@NullMarked
@Tag("nightly")
class ColdStartScenario {
    private static final int STARTS = Integer.getInteger("parvi.scenario.cold-starts", 2);
    private static final String NAME = "_management._tcp.nodes.parvi.test";
    private static final int NODES = 3;
    private static final int PAUSE_MILLIS_MAX = 5_000;
    private static final int PAUSES_MAX = 14;

    @TempDir
    Path folder = Path.of("");

    @Test
    void starved_nodes_form_one_cluster_each_time() throws IOException, InterruptedException {
        try (var names = SrvServer.start(NAME);
                var nodes = new ScatteredNodes(folder, ScatteredNodes.processes(Map.of()), settings(names))) {
            for (var start = 1; start <= STARTS; start++) {
                for (var n = 0; n < NODES; n++) names.list(managementPort(nodes.add(NODES)));
                var restarts = starve(nodes, new Random(start));
                for (var n = 0; n < NODES; n++) {
                    NodeApi.of(nodes.get(n)).deposit("a", 1);
                    for (var reader = 0; reader < NODES; reader++)
                        assertThat(NodeApi.of(nodes.get(reader)).balance("a")).isEqualTo((start - 1L) * NODES + n + 1);
                }
                nodes.awaitOneCluster();
                System.out.printf("cold start %d: one cluster, %d restarts%n", start, restarts);
                for (var n = 0; n < NODES; n++) names.unlist(managementPort(nodes.get(n)));
                nodes.killAll();
            }
        }
    }

    private static List<String> settings(SrvServer names) {
        return List.of(
                "parvi.node.overlay=production",
                "parvi.node.consumers=off",
                "parvi.node.formation.dns=" + NAME,
                "pekko.io.dns.async-dns.nameservers=[\"127.0.0.1:" + names.port() + "\"]");
    }

    /** Returns the number of restarts, when all nodes are ready. */
    private static int starve(ScatteredNodes nodes, Random random) throws InterruptedException {
        var restarts = 0;
        for (var round = 0; !areReady(nodes); round++) {
            assertThat(round).as("rounds until all nodes are ready").isLessThan(100);
            restarts += nodes.restartEnded();
            var stopped = random.ints(round < PAUSES_MAX ? 2 : 0, 0, NODES)
                    .distinct()
                    .mapToObj(n -> (ProcessNode) nodes.get(n))
                    .toList();
            stopped.forEach(node -> ifAlive(node, node::freeze));
            Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
            stopped.forEach(node -> ifAlive(node, node::thaw));
        }
        return restarts;
    }

    private static void ifAlive(TestNode node, Runnable signal) {
        if (node.isAlive()) signal.run();
    }

    private static boolean areReady(ScatteredNodes nodes) {
        return IntStream.range(0, NODES).mapToObj(nodes::get).allMatch(node -> {
            try {
                return TestNode.send("GET", node.managementUrl() + "/ready", "").statusCode() == 200;
            } catch (IOException notListening) {
                return false;
            }
        });
    }
}
