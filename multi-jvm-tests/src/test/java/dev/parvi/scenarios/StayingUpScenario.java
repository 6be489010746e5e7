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
import dev.parvi.testkit.cluster.TestSettings;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.harness.FaultRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults of one node or link, under load. Each is judged while it lasts, and the ledger at the end. */
@NullMarked
final class StayingUpScenario {
    private static final int CLIENTS = 3;
    private static final int ENTITIES = 30;
    private static final int REMOVED = 5;

    /** How long the cluster must stay as it is. */
    private static final Duration STEADY = Duration.ofSeconds(Long.getLong("parvi.scenario.steady-seconds", 12));

    @TestSettings
    Map<String, String> timesOfProduction() {
        return Map.of(
                "parvi.node.consumers", "off",
                "parvi.node.failure.heartbeat", "1s",
                "parvi.node.failure.acceptable-pause", "3s",
                "parvi.node.failure.stable-after", "6s");
    }

    @Tag("cluster")
    @Test
    @ClusterTest(store = TestStore.POSTGRES, needs = Needs.STORE_LINKS)
    void on_postgres_a_fault_costs_only_a_node_that_has_it(TestCluster cluster) throws Exception {
        underLoad(cluster, () -> {
            refuseForAMoment(cluster);
            cutStoreOfOldest(cluster);
            breakLink(cluster);
            cutAllLinks(cluster);
        });
    }

    @Tag("nightly")
    @Test
    @ClusterTest(store = TestStore.CASSANDRA, needs = Needs.STORE_LINKS)
    void on_cassandra_a_fault_costs_only_a_node_that_has_it(TestCluster cluster) throws Exception {
        underLoad(cluster, () -> {
            cutStoreOfOldest(cluster);
            breakLink(cluster);
        });
    }

    @Tag("nightly")
    @Test
    @ClusterTest(nodes = 5, store = TestStore.POSTGRES, needs = Needs.NETWORK)
    void of_five_nodes_the_one_that_loses_packets_goes(TestCluster cluster) throws Exception {
        underLoad(cluster, () -> {
            var sick = cluster.byAge().get(0);
            var faults = TestCluster.names(5).stream()
                    .filter(other -> !other.equals(sick))
                    .flatMap(other -> List.of(Fault.lose(sick, other, 0.4), Fault.lose(other, sick, 0.4)).stream())
                    .toList();
            requireLossOfOne(cluster, faults, List.of(sick), "");
        });
    }

    /** On SQLite the frozen node may hold the lock of the file, so that the other cannot evict it, and kills it. */
    @Tag("nightly")
    @Test
    @ClusterTest(nodes = 2)
    void of_two_nodes_the_healthy_one_survives_although_it_has_the_higher_address(TestCluster cluster)
            throws Exception {
        underLoad(cluster, () -> {
            cluster.apply(Fault.freeze("A"));
            awaitService(cluster, List.of("B"));
            cluster.apply(Fault.kill("A"));
        });
    }

    private void underLoad(TestCluster cluster, Runnable faults) throws Exception {
        awaitService(cluster, running(cluster));
        try (var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            faults.run();
            run.awaitProgress();

            assertThat(run.judge(new Account()).sentences()).isEmpty();
        }
    }

    private static void refuseForAMoment(TestCluster cluster) {
        cluster.apply(Fault.refuse("C", "A"));
        await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
        cluster.apply(Fault.heal());

        awaitService(cluster, running(cluster));
        requireSteady(cluster, TestCluster.names(3));
    }

    private static void cutStoreOfOldest(TestCluster cluster) {
        var sick = cluster.byAge().get(0);
        requireLossOfOne(cluster, List.of(Fault.cutStore(sick)), List.of(sick), "it does not reach the store");
    }

    private static void breakLink(TestCluster cluster) {
        requireLossOfOne(cluster, List.of(Fault.cut("A", "B")), List.of("A", "B"), "the network between it and");
    }

    private static void cutAllLinks(TestCluster cluster) {
        cluster.apply(Fault.partition("A | B | C"));
        var begun = System.nanoTime();
        await().atMost(WAIT_MAX).until(() -> running(cluster).size() <= 1);
        var survivors = running(cluster);
        assertThat(survivors).hasSize(1);
        awaitService(cluster, survivors);
        print("partition A | B | C", begun);
        requireSteady(cluster, survivors);
    }

    /** The node is started again while its fault lasts, as a supervisor would. It must stay out until the repair, and then return. */
    private static void requireLossOfOne(TestCluster cluster, List<Fault> faults, List<String> sick, String cause) {
        var all = running(cluster);
        faults.forEach(cluster::apply);
        var begun = System.nanoTime();
        await().atMost(WAIT_MAX).until(() -> !running(cluster).equals(all));
        var survivors = running(cluster);
        var lost = all.stream().filter(name -> !survivors.contains(name)).toList();
        assertThat(lost).hasSize(1).isSubsetOf(sick);
        var name = lost.get(0);
        assertThat(cluster.node(name).exitCode()).isEqualTo(REMOVED);
        awaitService(cluster, survivors);
        print(faults.get(0).toString(), begun);
        for (var survivor : survivors) {
            var node = cluster.node(survivor);
            assertThat(logOf(node)).contains(cause, "its entities move");
            assertThat(NodeApi.of(node).management("/status").path("findings").toString())
                    .contains("removed-node", cause);
        }

        var logged = logOf(cluster.node(name)).length();
        var restart = CompletableFuture.runAsync(() -> supervise(cluster, name));
        await().atMost(WAIT_MAX).until(() -> isWaiting(logOf(cluster.node(name)).substring(logged)));
        requireSteady(cluster, survivors);
        assertThat(restart).isNotDone();
        cluster.apply(Fault.heal());
        assertThat(restart).succeedsWithin(WAIT_MAX);
        assertThat(running(cluster)).isEqualTo(all);
    }

    /** A node ends if it cannot open its store. */
    private static void supervise(TestCluster cluster, String name) {
        await().atMost(WAIT_MAX)
                .pollInSameThread()
                .ignoreException(TestNode.NotStarted.class)
                .untilAsserted(() -> cluster.apply(Fault.restart(name)));
    }

    private static boolean isWaiting(String log) {
        return log.contains("joins when it") || log.contains("opens its store") || log.contains("parvi: ");
    }

    private static String logOf(TestNode node) {
        try {
            return Files.readString(node.log());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static void requireSteady(TestCluster cluster, List<String> members) {
        for (var end = System.nanoTime() + STEADY.toNanos(); System.nanoTime() - end < 0; )
            for (var name : members) {
                var node = cluster.node(name);
                assertThat(serves(node)).as("%s serves all entities", name).isTrue();
                assertThat(NodeApi.of(node).management("/status").path("members"))
                        .hasSameSizeAs(members);
            }
    }

    private static void awaitService(TestCluster cluster, List<String> through) {
        await().atMost(WAIT_MAX)
                .pollInSameThread()
                .until(() -> through.stream().map(cluster::node).allMatch(StayingUpScenario::serves));
    }

    /** Sends one deposit to each of a second set of accounts, without a retry. */
    private static boolean serves(TestNode node) {
        return IntStream.range(0, ENTITIES).allMatch(number -> {
            try {
                var url = node.url() + "/account/probe" + number + "/deposit";
                var key = UUID.randomUUID().toString();
                return TestNode.send("POST", url, "{\"amount\":1}", "Idempotency-Key", key, "Request-Timeout", "8")
                                .statusCode()
                        == 200;
            } catch (IOException noAnswer) {
                return false;
            }
        });
    }

    private static List<String> running(TestCluster cluster) {
        return TestCluster.names(cluster.nodes().size()).stream()
                .filter(name -> cluster.node(name).isAlive())
                .toList();
    }

    private static void print(String fault, long begunNanos) {
        System.out.println(fault + ": all served after "
                + Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds() + " s");
    }
}
