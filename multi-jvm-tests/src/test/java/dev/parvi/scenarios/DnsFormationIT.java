package dev.parvi.scenarios;

import static dev.parvi.scenarios.ScatteredNodes.managementPort;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm;
import dev.parvi.testkit.onejvm.OneJvm.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests cluster formation from only a DNS name, as in a StatefulSet. */
@Timeout(TEST_SECONDS_MAX)
final class DnsFormationIT {
    private static final String NAME = "_management._tcp.nodes.parvi.test";
    /** A node that may form a cluster alone does so before it has sent this many queries. */
    private static final int MANY = 30;

    @TempDir
    Path folder;

    private SrvServer names;
    private OneJvm jvm;
    private ScatteredNodes nodes;

    @BeforeEach
    void start() throws IOException {
        names = SrvServer.start(NAME);
        jvm = new OneJvm(folder, List.of());
        nodes = new ScatteredNodes(
                folder,
                (name, data, arguments) -> jvm.start(name, data, Ports.free(), arguments),
                List.of(
                        "parvi.node.formation.dns=" + NAME,
                        "pekko.io.dns.async-dns.nameservers=[\"127.0.0.1:" + names.port() + "\"]"));
    }

    @AfterEach
    void stop() {
        jvm.close();
        names.close();
    }

    @Tag("cluster")
    @Test
    void nodes_that_start_at_once_form_one_cluster_and_again_after_all_have_died() throws IOException {
        for (var n = 0; n < 3; n++) list(nodes.add(3));
        nodes.awaitOneCluster();
        deposit(nodes.get(0), "first");

        // All nodes restart on other ports, as pods restart with other addresses.
        for (var n = 0; n < 3; n++) names.unlist(managementPort(nodes.get(n)));
        nodes.killAll();
        for (var n = 0; n < 3; n++) list(nodes.add(3));
        nodes.awaitOneCluster();
        assertThat(TestNode.send("GET", nodes.get(2).url() + "/account/first", "")
                        .body())
                .isEqualTo("{\"balance\":\"1\"}");
    }

    @Tag("features")
    @Test
    void one_of_three_nodes_forms_no_cluster_until_it_finds_another() throws IOException {
        list(nodes.add(3));
        var asked = names.asked();
        await().atMost(WAIT_MAX).until(() -> names.asked() > asked + MANY);
        assertThat(nodes.get(0).isAlive()).isTrue();
        assertThat(nodes.isMember(0)).isFalse();
        list(nodes.add(3));
        nodes.awaitOneCluster();
    }

    @Tag("features")
    @Test
    void a_majority_forms_the_cluster_and_later_nodes_join_it() {
        for (var n = 0; n < 2; n++) list(nodes.add(3));
        nodes.awaitOneCluster();
        list(nodes.add(3));
        nodes.awaitOneCluster();
    }

    /** In a pod, the name of a service is enough, because the resolver appends the search domains. */
    @Tag("features")
    @Test
    void a_short_name_is_resolved_with_the_search_domains() {
        var shortly = new String[] {
            "parvi.node.formation.dns=_management._tcp.nodes",
            "pekko.io.dns.async-dns.search-domains=[\"elsewhere.test\", \"parvi.test\"]"
        };
        for (var n = 0; n < 2; n++) list(nodes.add(2, shortly));
        nodes.awaitOneCluster();
    }

    @Tag("features")
    @Test
    void one_of_three_nodes_alone_forms_no_cluster() {
        list(nodes.add(3, "parvi.node.formation.give-up-after=15s"));

        nodes.awaitExitWithoutPeers();
        assertThat(nodes.get(0).logged()).contains(NAME + ": 1");
        assertThat(names.asked()).isPositive();
    }

    /** The control: only the required majority prevents one of three nodes from forming its own cluster. */
    @Tag("features")
    @Test
    void a_node_that_requires_no_majority_forms_a_cluster_alone() throws IOException {
        list(nodes.add(3, "parvi.node.formation.required-contact-points=1"));

        nodes.awaitOneCluster();
        assertThat(nodes.isMember(0)).isTrue();
    }

    private void list(TestNode node) {
        names.list(managementPort(node));
    }

    private static void deposit(TestNode node, String id) throws IOException {
        assertThat(TestNode.send("POST", node.url() + "/account/" + id + "/deposit", "{\"amount\": 1}")
                        .statusCode())
                .isEqualTo(200);
    }
}
