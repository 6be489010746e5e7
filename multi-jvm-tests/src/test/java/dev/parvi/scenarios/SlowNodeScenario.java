package dev.parvi.scenarios;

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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One of three nodes is slow or paused. The accounts are new, so their shards must be allocated while it is. */
@NullMarked
class SlowNodeScenario {
    private static final String QUIET = "parvi.node.consumers=off";
    private static final String PAUSE = "parvi.node.failure.acceptable-pause=5s";
    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final int REMOVED = 5;

    /** Heartbeats that are all delayed by the same time do not make a node unreachable, so the delay grows in steps that they tolerate. */
    @Tag("cluster")
    @Test
    @ClusterTest(
            needs = Needs.NETWORK,
            settings = {QUIET, PAUSE})
    void a_node_that_answers_later_than_the_acceptable_pause_is_removed(TestCluster cluster) throws IOException {
        var slow = youngest(cluster);
        for (var seconds : List.of(2, 4, 6)) {
            delay(cluster, slow, Duration.ofSeconds(seconds));
            await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
        }

        assertThat(deposit(cluster, slow, 6)).isEqualTo(6);

        await().atMost(WITHIN).until(() -> !cluster.node(slow).isAlive());
        assertThat(cluster.node(slow).exitCode()).isEqualTo(REMOVED);
        assertThat(cluster.nodes())
                .filteredOn(TestNode::isAlive)
                .hasSize(2)
                // The words depend on whether the slow node has reported its own links in time.
                .allSatisfy(node ->
                        assertThat(node.logged()).containsAnyOf("it answers later than", "too slow, or loses packets"));
    }

    @Tag("cluster")
    @Test
    @ClusterTest(
            needs = Needs.NETWORK,
            settings = {QUIET, PAUSE})
    void a_node_that_answers_within_the_acceptable_pause_stays_and_blocks_no_shard(TestCluster cluster)
            throws IOException {
        var slow = youngest(cluster);
        delay(cluster, slow, Duration.ofMillis(1_500));

        assertThat(deposit(cluster, slow, 6)).isEqualTo(6);
        assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
    }

    @Tag("nightly")
    @Test
    @ClusterTest(
            needs = Needs.NETWORK,
            settings = {QUIET, PAUSE})
    void one_link_that_is_too_slow_costs_one_of_its_ends(TestCluster cluster) {
        for (var seconds : List.of(2, 4, 6)) {
            cluster.apply(Fault.delay("B", "C", Duration.ofSeconds(seconds), Duration.ofSeconds(seconds)));
            await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
        }

        await().atMost(WITHIN).until(() -> !cluster.nodes().stream().allMatch(TestNode::isAlive));
        assertThat(deposit(cluster, "B", 6)).isEqualTo(6);
        assertThat(cluster.nodes()).filteredOn(TestNode::isAlive).hasSize(2).contains(cluster.node("A"));
    }

    /** The control: with a limit that the slow node always misses, the coordinator is blocked. */
    @Tag("nightly")
    @Test
    @ClusterTest(
            needs = Needs.NETWORK,
            settings = {
                QUIET,
                PAUSE,
                "pekko.cluster.sharding.updating-state-timeout=1s",
                "parvi.node.readiness.tolerance=1s"
            })
    void nodes_whose_coordinator_is_blocked_are_not_ready(TestCluster cluster) throws IOException {
        var slow = youngest(cluster);
        var healthy = other(cluster, slow);
        delay(cluster, slow, Duration.ofMillis(1_500));

        assertThat(TestNode.send("GET", healthy.url() + "/account/a", "", "Request-Timeout", "5")
                        .statusCode())
                .isEqualTo(503);
        var ready = await().atMost(WITHIN)
                .until(() -> TestNode.send("GET", healthy.managementUrl() + "/ready", ""), r -> r.statusCode() == 503);
        assertThat(ready.body()).contains("shard coordinator", "account");

        cluster.apply(Fault.heal());
        healthy.awaitReady();
    }

    /** The accept queue of the paused node fills, which must not look like a lost machine. */
    @Tag("nightly")
    @Test
    @ClusterTest(settings = {QUIET, "parvi.node.failure.stable-after=90s"})
    void a_paused_node_gets_all_of_its_time(TestCluster cluster) throws IOException {
        var paused = youngest(cluster);
        cluster.apply(Fault.freeze(paused));
        await().pollDelay(Duration.ofSeconds(40)).atMost(WITHIN).until(() -> true);
        cluster.apply(Fault.thaw(paused));

        assertThat(other(cluster, paused).logged()).doesNotContain("its entities move");
        assertThat(NodeApi.of(cluster.node(paused)).balance("a")).isZero();
    }

    /** Both pauses are within the first 30 seconds of the member, and much longer than the five seconds that a silent node has. */
    @Tag("nightly")
    @Test
    @ClusterTest(settings = QUIET)
    void a_new_member_may_be_silent_until_it_has_started(TestCluster cluster) throws IOException {
        var name = youngest(cluster);
        var observer = other(cluster, name);
        var logged = Files.readString(observer.log()).length();
        var restart = CompletableFuture.runAsync(() -> cluster.apply(Fault.restart(name)));
        await().atMost(WITHIN)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> Files.readString(observer.log()).indexOf("has joined", logged) >= 0);
        var node = cluster.process(name);

        node.freeze();
        await().pollDelay(Duration.ofSeconds(10)).atMost(WITHIN).until(() -> true);
        node.thaw();

        assertThat(restart).succeedsWithin(WITHIN);
        assertThat(deposit(cluster, name, 3)).isEqualTo(3);
        assertThat(cluster.nodes()).allMatch(TestNode::isAlive);

        node.freeze();
        await().pollDelay(Duration.ofSeconds(10)).atMost(WITHIN).until(() -> true);
        node.thaw();

        await().atMost(WITHIN).until(() -> !node.isAlive());
        assertThat(node.exitCode()).isEqualTo(REMOVED);
    }

    /** Delays all that the node sends to the others. */
    private static void delay(TestCluster cluster, String node, Duration by) {
        for (var other : TestCluster.names(3)) if (!other.equals(node)) cluster.apply(Fault.delay(node, other, by, by));
    }

    /** Deposits 1 into each of some accounts through a healthy node, and returns the sum of their balances. */
    private static long deposit(TestCluster cluster, String slow, int accounts) {
        var bank = NodeApi.of(other(cluster, slow));
        var sum = 0L;
        for (var n = 0; n < accounts; n++) {
            bank.deposit("a" + n, 1);
            sum += bank.balance("a" + n);
        }
        return sum;
    }

    private static TestNode other(TestCluster cluster, String node) {
        return cluster.node(node.equals("A") ? "B" : "A");
    }

    private static String youngest(TestCluster cluster) {
        return cluster.byAge().get(2);
    }
}
