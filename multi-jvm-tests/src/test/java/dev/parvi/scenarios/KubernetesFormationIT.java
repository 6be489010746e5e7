package dev.parvi.scenarios;

import static dev.parvi.scenarios.ScatteredNodes.managementPort;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests cluster formation through the Kubernetes API, with Pekko's discovery. */
@Timeout(TEST_SECONDS_MAX)
final class KubernetesFormationIT {
    private static final String LISTED = "Nodes listed by Kubernetes for app.kubernetes.io/instance=parvi: ";

    @TempDir
    Path folder;

    private PodsApi api;
    private ScatteredNodes nodes;

    @BeforeEach
    void start() throws IOException {
        api = PodsApi.start(folder.resolve("account"));
        var settings = new ArrayList<>(api.settings());
        settings.add("parvi.node.formation.kubernetes=app.kubernetes.io/instance=parvi");
        nodes = new ScatteredNodes(folder, ScatteredNodes.processes(api.environment()), settings);
    }

    @AfterEach
    void stop() {
        nodes.close();
        api.close();
    }

    @Tag("cluster")
    @Test
    void pods_with_the_label_and_the_port_form_one_cluster() throws IOException {
        api.add("another-release", "other", "management", TestNode.freePort());
        api.add("store-of-parvi", "parvi", "cql", TestNode.freePort());
        for (var n = 0; n < 2; n++) list(nodes.add(3));

        nodes.awaitOneCluster();
        for (var n = 0; n < 2; n++)
            assertThat(nodes.get(n).logged()).contains(LISTED).doesNotContain(LISTED + 3, LISTED + 4);
    }

    @Tag("features")
    @Test
    void one_of_three_nodes_alone_forms_no_cluster() {
        list(nodes.add(3, "parvi.node.formation.give-up-after=20s"));

        nodes.awaitExitWithoutPeers();
        assertThat(nodes.get(0).logged()).contains(LISTED + 1);
    }

    @Tag("features")
    @Test
    void a_node_without_permission_to_list_pods_reports_it() {
        api.deny();
        var node = nodes.add(3);

        await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(node.logged()).contains(PodsApi.DENIED));
    }

    private void list(TestNode node) {
        var port = managementPort(node);
        api.add("parvi-" + port, "parvi", "management", port);
    }
}
