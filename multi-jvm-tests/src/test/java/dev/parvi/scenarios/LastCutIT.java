package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("features")
final class LastCutIT {

    @Test
    @ClusterTest(nodes = 1, store = TestStore.CASSANDRA)
    void a_node_that_stops_waits_for_the_feed_of_cassandra(TestCluster cluster, @TempDir Path folder) {
        var backup = folder.resolve("backup").toString();
        cluster.set(Map.of("parvi.backup.to", backup));
        cluster.apply(Fault.restart("A"));
        var node = cluster.node("A");
        node.awaitReady();
        NodeApi.of(node).deposit("ann", 1);
        NodeApi.eventually()
                .until(() -> TestNode.send("GET", node.managementUrl() + "/status", "")
                        .body()
                        .contains("\"lastCut\":\""));
        NodeApi.of(node).deposit("ann", 2);
        cluster.apply(Fault.terminate("A"));
        NodeApi.eventually().until(() -> !node.isAlive());

        var store = "--store=sqlite:" + folder.resolve("restored.db");
        Release.execute("restore", "--from", backup, store);
        try (var restored = TestCluster.startInOneJvm(folder.resolve("nodes"), 1, List.of(store))) {
            assertThat(NodeApi.of(restored.node("A")).balance("ann")).isEqualTo(3);
        }
    }
}
