package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.samples.bank.Account;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.tasks.LogBacklog;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestSettings;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.harness.ConditionJudge;
import dev.parvi.testkit.harness.FaultRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Faults of one node or link, under load. Each is judged while it lasts, and the ledger at the end. */
@NullMarked
final class StayingUpScenario {
    private static final int CLIENTS = 3;
    private static final int ENTITIES = 30;
    private static final int REMOVED = 5;
    private static final String FULL_LOG = "its audit log is full";
    private static final String STORE = "parvi.persistence.store";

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

    @Tag("nightly")
    @Test
    @ClusterTest(
            nodes = 5,
            store = TestStore.CASSANDRA,
            needs = {Needs.STORE_LINKS, Needs.PACKETS})
    void of_five_nodes_on_cassandra_the_one_with_a_slow_way_to_the_store_goes(TestCluster cluster) throws Exception {
        underLoad(cluster, () -> {
            var sick = cluster.byAge().get(1);
            requireLossOfOne(cluster, List.of(Fault.delayStore(sick, Duration.ofSeconds(2))), List.of(sick), "store");
        });
    }

    /** Only the connections of C have the name that the trigger refuses. */
    @Tag("nightly")
    @Test
    void a_node_that_can_read_but_not_write_goes(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var server = PostgresServer.startNew();
                var cluster = TestCluster.start(
                        folder,
                        2,
                        List.of(
                                "--set=" + STORE + "=" + server.url(),
                                "--set=parvi.persistence.auto-migrate=on",
                                "--set=parvi.persistence.postgres.password-file=" + server.passwordFile()))) {
            cluster.set(
                    Map.of(STORE, server.url() + (server.url().contains("?") ? "&" : "?") + "application_name=sick"));
            cluster.apply(Fault.add("C"));
            var events = server.query("SELECT table_schema FROM information_schema.tables WHERE table_name = 'event'")
                    + ".event";
            server.execute(
                    "CREATE FUNCTION public.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF current_setting('application_name') = 'sick' THEN RAISE insufficient_privilege; END IF; RETURN NULL; END $$");
            underLoad(
                    cluster,
                    () -> requireLossOfOne(
                            cluster,
                            () -> execute(
                                    server,
                                    "CREATE TRIGGER refuse BEFORE INSERT ON " + events
                                            + " EXECUTE FUNCTION public.refuse()"),
                            () -> execute(server, "DROP TRIGGER refuse ON " + events),
                            List.of("C"),
                            "its writes to the store fail"));
        }
    }

    @Tag("nightly")
    @Test
    void a_node_whose_audit_log_is_blocked_goes_and_loses_no_line(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        assumeTrue(Needs.LOG_PIPES.missing().isEmpty(), Needs.LOG_PIPES.missing());
        var executed = new AtomicLong();
        try (var cluster =
                TestCluster.start(folder, 3, List.of("--set=parvi.security.audit=all"), Set.of(Needs.LOG_PIPES))) {
            var sick = cluster.byAge().get(0);
            underLoad(
                    cluster,
                    () -> requireLossOfOne(
                            cluster,
                            () -> {
                                cluster.apply(Fault.blockLog(sick));
                                executed.set(queryUntilRefused(cluster.node(sick)));
                            },
                            () -> cluster.apply(Fault.readLog(sick)),
                            List.of(sick),
                            FULL_LOG));

            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(logOf(cluster.node(sick))
                                    .lines()
                                    .filter(line -> line.contains("\"entity\":\"account/audited\"")
                                            && line.contains("\"outcome\":\"ok\""))
                                    .distinct()
                                    .count())
                            .isEqualTo(executed.get()));
        }
    }

    /** Returns the number of queries that were answered. */
    private static long queryUntilRefused(TestNode node) {
        for (var answered = 0L; answered < 2L * LogBacklog.KEPT_MAX; answered++) {
            try {
                var answer = TestNode.send("GET", node.url() + "/account/audited", "");
                if (answer.statusCode() == 200) continue;
                assertThat(answer.body()).contains("not-serving", "the audit log of this node has no room");
                return answered;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        throw new AssertionError("the node runs requests whose audit lines have no room");
    }

    private static void execute(PostgresServer server, String sql) {
        try {
            server.execute(sql);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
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
            ConditionJudge.requireNoProblem(cluster.nodes());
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

    private static void requireLossOfOne(TestCluster cluster, List<Fault> faults, List<String> sick, String cause) {
        requireLossOfOne(cluster, () -> faults.forEach(cluster::apply), () -> cluster.apply(Fault.heal()), sick, cause);
    }

    /** The node is started again while its fault lasts, as a supervisor would. It must stay out until the repair, and then return. */
    private static void requireLossOfOne(
            TestCluster cluster, Runnable fault, Runnable repair, List<String> sick, String cause) {
        var all = running(cluster);
        var subjects = sick.stream()
                .collect(Collectors.toMap(each -> each, each -> ConditionJudge.subjectOf(cluster.node(each))));
        fault.run();
        var begun = System.nanoTime();
        await().atMost(WAIT_MAX).until(() -> !running(cluster).equals(all));
        var survivors = running(cluster);
        var lost = all.stream().filter(name -> !survivors.contains(name)).toList();
        assertThat(lost).hasSize(1).isSubsetOf(sick);
        var name = lost.get(0);
        assertThat(cluster.node(name).exitCode()).isEqualTo(REMOVED);
        ConditionJudge.requireProblemOf(
                Objects.requireNonNull(subjects.get(name)),
                survivors.stream().map(cluster::node).toList());
        System.out.println("a condition names " + name + " after "
                + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s");
        awaitService(cluster, survivors);
        print("the loss of " + name + " (" + cause + ")", begun);
        for (var survivor : survivors) {
            var node = cluster.node(survivor);
            assertThat(logOf(node)).contains(cause, "its entities move");
            assertThat(NodeApi.of(node).management("/status").path("findings").toString())
                    .contains("removed-node", cause);
        }

        var logged = logOf(cluster.node(name)).length();
        var restart = CompletableFuture.runAsync(() -> supervise(cluster, name));
        // A node whose log is blocked cannot show that it waits.
        if (!cause.equals(FULL_LOG))
            await().atMost(WAIT_MAX)
                    .until(() -> isWaiting(logOf(cluster.node(name)).substring(logged)));
        requireSteady(cluster, survivors);
        assertThat(restart).isNotDone();
        repair.run();
        assertThat(restart).succeedsWithin(WAIT_MAX);
        assertThat(running(cluster)).isEqualTo(all);
        ConditionJudge.requireNoProblem(cluster.nodes());
    }

    /** A node ends if it cannot open its store. */
    private static void supervise(TestCluster cluster, String name) {
        await().atMost(WAIT_MAX)
                .pollInSameThread()
                .ignoreException(TestNode.NotStarted.class)
                .untilAsserted(() -> cluster.apply(Fault.restart(name)));
    }

    private static boolean isWaiting(String log) {
        return Stream.of("joins when it", "opens its store", "parvi: ", "cannot be read or changed")
                .anyMatch(log::contains);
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
