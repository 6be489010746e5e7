package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.sharding.ReleaseNumbers;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.onejvm.OneJvm;
import dev.parvi.testkit.onejvm.OneJvm.Ports;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.management.JMX;
import javax.management.ObjectName;
import org.apache.pekko.cluster.ClusterNodeMBean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes that reach each other, but whose stores or releases do not fit. The nodes take three places, of which A has the lowest address and would found a cluster. */
@NullMarked
final class OneStoreScenario {
    private static final String LAST_RELEASE = "parvi.earlier-release";
    private static final String IMPATIENT = "parvi.node.formation.give-up-after=15s";
    private static final String REFUSAL = "does not join the cluster of";
    private static final int NOT_JOINED = 4;
    private static final int REMOVED = 5;
    private static final int ACCOUNTS = 20;
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final List<Ports> places = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private NeighbourStores stores;
    private OneJvm jvm;

    /** A setting, or empty for nodes that share their data folder. */
    private String formation = "";

    private int deposits;

    @BeforeEach
    void choosePlaces() throws IOException {
        stores = NeighbourStores.of(TestStore.SQLITE, folder);
        jvm = new OneJvm(folder, List.of());
        while (places.size() <= C) places.add(Ports.free());
        places.sort(Comparator.comparingInt(Ports::management));
        formation = "parvi.node.formation.contact-points=" + listOf(place -> "127.0.0.1:" + place.management());
    }

    @AfterEach
    void stop() {
        jvm.close();
        nodes.forEach(Node::kill);
        stores.close();
    }

    @Test
    void a_node_on_a_clone_does_not_join_the_nodes_of_its_data_folder() throws Exception {
        formation = "";
        var member = start(B, stores.create("own")).awaitReady();
        deposit(member);

        requireRefusal(start(A, stores.cloneOf("own")), member);

        assertThat(member.members()).isEqualTo(1);
    }

    @Tag("features")
    @ParameterizedTest
    @EnumSource(TestStore.class)
    void only_a_node_with_the_store_of_the_members_joins_them(TestStore kind) throws Exception {
        stores = NeighbourStores.of(kind, folder);
        var own = stores.create("own");
        var members = List.of(start(A, own), start(B, own), start(C, own));
        members.forEach(Node::awaitReady);
        var member = members.get(B);
        deposit(member);
        var clone = stores.cloneOf("own");

        // The first step of a rolling update with a wrong URL.
        members.get(A).terminate();
        var sameName = start(A, stores.create("wrong"), IMPATIENT);
        assertThat(sameName.awaitExit(NOT_JOINED))
                .containsSubsequence("was not ready within", "production", REFUSAL, member.address);
        requireRefusal(start(A, stores.create("staging"), "parvi.node.cluster=staging"), member);
        requireRefusal(start(A, clone), member);
        assertThat(member.members()).isEqualTo(2);

        var corrected = start(A, own).awaitReady();
        deposit(corrected);
        assertThat(corrected.members()).isEqualTo(3);
    }

    @Tag("features")
    @Test
    void nodes_found_and_find_their_cluster_beside_a_foreign_one() throws Exception {
        var foreign = start(A, stores.create("other"), "parvi.node.formation.required-contact-points=1")
                .awaitReady();
        var own = stores.create("own");
        var members = List.of(start(B, own), start(C, own));
        members.forEach(Node::awaitReady);
        deposit(members.get(0));

        members.get(0).terminate();
        var restarted = start(B, own).awaitReady();

        deposit(restarted);
        assertThat(List.of(restarted.members(), foreign.members())).containsExactly(2, 1);
        assertThat(foreign.api().balance("a0")).isZero();
    }

    @Tag("features")
    @Test
    void at_a_cold_start_the_founder_with_a_wrong_store_serves_nothing() throws Exception {
        var wrong = start(A, stores.create("wrong"), "parvi.node.formation.give-up-after=45s");
        var own = stores.create("own");
        var second = start(B, own);
        second.awaitLine(REFUSAL);
        var third = start(C, own);

        assertThat(wrong.awaitExit(NOT_JOINED)).containsSubsequence("wrong.db", "needs 2 of the nodes", second.address);
        deposit(third.awaitReady());
        assertThat(second.awaitReady().members()).isEqualTo(2);
    }

    @Tag("features")
    @Test
    void seed_nodes_of_pekko_need_the_same_store_too() throws Exception {
        formation = "pekko.cluster.seed-nodes=" + listOf(OneStoreScenario::addressOf);
        var own = stores.create("own");
        var members = List.of(start(A, own), start(B, own), start(C, own));
        members.forEach(Node::awaitReady);
        members.get(A).terminate();

        assertThat(start(A, stores.create("wrong"), IMPATIENT).awaitExit(NOT_JOINED))
                .contains(REFUSAL);

        var corrected = start(A, own).awaitReady();
        deposit(corrected);
        assertThat(corrected.members()).isEqualTo(3);
    }

    @Tag("nightly")
    @Test
    @EnabledIfSystemProperty(named = LAST_RELEASE, matches = ".+")
    void a_node_with_another_store_does_not_join_members_of_the_last_release() throws Exception {
        var own = stores.create("own");
        var members = List.of(start(lastRelease(), B, own), start(lastRelease(), C, own));
        members.forEach(Node::awaitReady);
        deposit(members.get(0));

        requireRefusal(start(Release.current(), A, stores.create("wrong")), members.get(0));
        requireRefusal(start(Release.current(), A, stores.cloneOf("own")), members.get(0));

        deposit(start(Release.current(), A, own).awaitReady());
    }

    @Tag("features")
    @Test
    void of_two_nodes_whose_releases_are_too_far_apart_the_later_one_ends() throws Exception {
        formation = "";
        var tooOld = ReleaseNumbers.CURRENT - 2;
        var announcement = "pekko.cluster.roles=[parvi-release-" + tooOld + "]";
        var reason = " runs release " + tooOld + " of Parvi or an older one";
        var own = stores.create("own");
        var old = start(B, own, announcement).awaitReady();

        assertThat(start(A, own).awaitExit(NOT_JOINED)).contains(old.address + reason);
        deposit(old);

        old.terminate();
        var member = start(A, own).awaitReady();
        var late = start(C, own, announcement);

        eventually().until(() -> !late.node.isAlive());
        assertThat(late.node.exitCode()).as(late.logged()).isEqualTo(REMOVED);
        assertThat(member.logged()).contains(late.address + reason);
        deposit(member);
    }

    /**
     * The foreign node does not join by itself, so the test makes it join through Pekko's JMX bean. No shard of the accounts is allocated before it
     * has joined, so it would get its share.
     */
    @Tag("cluster")
    @Test
    void a_node_that_has_joined_with_a_clone_gets_no_work_and_is_removed() throws Exception {
        var own = stores.create("own");
        var member =
                start(B, own, "parvi.node.formation.required-contact-points=1").awaitReady();
        var foreign = start(
                A,
                stores.cloneOf("own"),
                "pekko.cluster.jmx.enabled=on",
                "pekko.cluster.jmx.multi-mbeans-in-same-jvm=on");
        foreign.awaitLine(REFUSAL);
        var bean = new ObjectName("pekko:type=Cluster,port=" + places.get(A).cluster());
        JMX.newMBeanProxy(ManagementFactory.getPlatformMBeanServer(), bean, ClusterNodeMBean.class)
                .join(member.address);
        eventually().until(() -> member.logged().contains(foreign.address + " has joined"));

        var answer = TestNode.send(
                "POST", foreign.node.url() + "/account/a0/deposit", "{\"amount\":7}", "Request-Timeout", "5");
        assertThat(answer.statusCode()).as(answer.body()).isIn(503, 504);
        deposit(member);
        for (var n = 0; n < ACCOUNTS; n++) member.api().startTransfer("t" + n, 1);
        member.api().awaitIdleConsumers();
        assertThat(member.members())
                .as("all workers have run while the foreign node was there")
                .isEqualTo(2);

        foreign.awaitExit(REMOVED);
        assertThat(member.logged()).containsSubsequence(foreign.address + " has not proved", "own.db");
        deposit(start(A, own).awaitReady());
    }

    /** Ends the foreign node, and requires that the member has lost nothing by it. */
    private void requireRefusal(Node foreign, Node member) throws IOException {
        assertThat(foreign.awaitLine(REFUSAL)).containsSubsequence(foreign.address, "store ", REFUSAL, member.address);
        deposit(member);
        assertThat(foreign.members()).isZero();
        foreign.kill();
        deposit(member);
    }

    /** Adds 1 to each account, and requires all deposits so far. */
    private void deposit(Node node) {
        deposits++;
        for (var n = 0; n < ACCOUNTS; n++) {
            node.api().deposit("a" + n, 1);
            assertThat(node.api().balance("a" + n)).isEqualTo(deposits);
        }
    }

    private String listOf(Function<Ports, String> address) {
        return places.stream().map(address).collect(Collectors.joining("\",\"", "[\"", "\"]"));
    }

    private static Release lastRelease() {
        return Release.installedIn(Path.of(System.getProperty(LAST_RELEASE, "")));
    }

    private Node start(int place, Map<String, String> store, String... settings) {
        var data = folder.resolve(formation.isEmpty() ? "data" : "node-" + nodes.size());
        return added(
                place, jvm.start(TestCluster.names(3).get(place), data, places.get(place), arguments(store, settings)));
    }

    /** Starts a process. It cannot form a cluster with nodes in this JVM, whose relays pass only each other's data. */
    private Node start(Release release, int place, Map<String, String> store, String... settings) {
        var name = "node-" + nodes.size();
        var arguments = arguments(store, settings);
        arguments.add("--data=" + folder.resolve(name));
        return added(place, new CommandNode(release, places.get(place), folder.resolve(name + ".log"), arguments));
    }

    private List<String> arguments(Map<String, String> store, String... settings) {
        var all = new ArrayList<>(List.of(
                "parvi.node.overlay=test",
                // No member fails here, so a slow one must not be removed.
                "parvi.node.failure.acceptable-pause=20s",
                "parvi.node.cluster=production"));
        if (!formation.isEmpty()) all.add(formation);
        store.forEach((key, value) -> all.add(key + "=" + value));
        all.addAll(List.of(settings));
        all.replaceAll(setting -> "--set=" + setting);
        return all;
    }

    private Node added(int place, TestNode started) {
        var node = new Node(addressOf(places.get(place)), started);
        nodes.add(node);
        return node;
    }

    private static String addressOf(Ports place) {
        return "pekko://parvi@127.0.0.1:" + place.cluster();
    }

    private record Node(String address, TestNode node) {
        NodeApi api() {
            return NodeApi.of(node);
        }

        String logged() throws IOException {
            return Files.readString(node.log());
        }

        int members() {
            return api().management("/status").required("members").size();
        }

        Node awaitReady() {
            node.awaitReady();
            return this;
        }

        /** Returns the log. The node must not become ready meanwhile. */
        String awaitLine(String text) {
            return eventually()
                    .failFast("the node serves or has ended: " + node.log(), () -> isReady() || !node.isAlive())
                    .until(this::logged, all -> all.contains(text));
        }

        /** Returns the log. The node must not become ready meanwhile. */
        String awaitExit(int code) throws IOException {
            eventually()
                    .failFast("the node serves: " + node.log(), this::isReady)
                    .until(() -> !node.isAlive());
            assertThat(node.exitCode()).as(logged()).isEqualTo(code);
            return logged();
        }

        void terminate() {
            node.terminate();
        }

        void kill() {
            node.kill();
        }

        private boolean isReady() {
            try {
                return TestNode.send("GET", node.managementUrl() + "/ready", "").statusCode() == 200;
            } catch (IOException notListening) {
                return false;
            }
        }
    }
}
