package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Nodes that share a store but no folder, as pods do. They must discover each other through their configuration. */
final class ScatteredNodes implements AutoCloseable {
    private static final Pattern MEMBER = Pattern.compile("\"address\":\"([^\"]+)\"");

    private final Path folder;
    private final Launcher launcher;
    private final List<String> settings;
    private final List<TestNode> nodes = new ArrayList<>();

    /** Starts a node with its name, its data folder and further arguments of {@code parvi run}. */
    interface Launcher {
        TestNode start(String name, Path data, List<String> arguments);
    }

    /** Creates the store. All nodes get these settings. */
    ScatteredNodes(Path folder, Launcher launcher, List<String> settings) {
        this.folder = folder;
        this.launcher = launcher;
        this.settings = settings;
        EventStore.migrate(ConfigFactory.parseString("parvi.persistence.store = \"" + store() + "\"")
                .withFallback(ConfigFactory.load()));
    }

    static Launcher processes(Map<String, String> environment) {
        return (name, data, arguments) -> ProcessNode.start(ProcessNode.SMALL_JVM, environment, data, data, arguments);
    }

    /** Starts one node of a cluster of this size. */
    TestNode add(int size, String... more) {
        var name = "node-" + nodes.size();
        var all = new ArrayList<>(
                List.of("parvi.node.name=" + name, "parvi.node.cluster=one", "parvi.node.formation.nodes=" + size));
        all.addAll(settings);
        all.addAll(List.of(more));
        var arguments = new ArrayList<>(List.of("--store", store()));
        for (var setting : all) arguments.addAll(List.of("--set", setting));
        var node = launcher.start(name, folder.resolve(name), arguments);
        nodes.add(node);
        return node;
    }

    TestNode get(int number) {
        return nodes.get(number);
    }

    /** Kills all nodes at once, as when a rack loses power. */
    void killAll() {
        nodes.forEach(TestNode::kill);
        nodes.clear();
    }

    static int managementPort(TestNode node) {
        return URI.create(node.managementUrl()).getPort();
    }

    /** Waits until all nodes are ready and each reports all of them as members. */
    void awaitOneCluster() {
        nodes.forEach(TestNode::awaitReady);
        await().atMost(WAIT_MAX).untilAsserted(() -> {
            var seen = nodes.stream().map(ScatteredNodes::members).collect(Collectors.toSet());
            assertThat(seen).hasSize(1);
            assertThat(seen.iterator().next()).hasSameSizeAs(nodes);
        });
    }

    /** Waits until the first node exits because it found no other node. */
    void awaitExitWithoutPeers() {
        var isolated = nodes.get(0);
        await().atMost(WAIT_MAX).until(() -> !isolated.isAlive());
        assertThat(isolated.exitCode()).as(isolated.logged()).isEqualTo(4);
        assertThat(isolated.logged()).contains("not yet a member of the cluster");
    }

    @Override
    public void close() {
        killAll();
    }

    private String store() {
        return "sqlite:" + folder.resolve("shared.db");
    }

    /** Returns whether the node is a member of a cluster, even as the only one. */
    boolean isMember(int number) throws IOException {
        return TestNode.send("GET", get(number).managementUrl() + "/status", "")
                .body()
                .contains("\"state\":\"Up\"");
    }

    /** Starts the nodes that have ended again, as a supervisor does, and returns their number. */
    int restartEnded() {
        var ended = nodes.stream().filter(node -> !node.isAlive()).count();
        nodes.replaceAll(node -> node.isAlive() ? node : node.restart());
        return Math.toIntExact(ended);
    }

    private static Set<String> members(TestNode node) {
        return Set.copyOf(addresses(node));
    }

    /** Returns the address of the node, and then those of all members, the oldest first. */
    private static List<String> addresses(TestNode node) {
        try {
            return MEMBER.matcher(TestNode.send("GET", node.managementUrl() + "/status", "")
                            .body())
                    .results()
                    .map(found -> found.group(1))
                    .toList();
        } catch (IOException unavailable) {
            return List.of();
        }
    }
}
