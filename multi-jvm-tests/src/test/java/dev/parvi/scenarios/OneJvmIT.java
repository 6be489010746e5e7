package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.FaultRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests the cluster test kit with all nodes in this JVM. */
@Order(3)
final class OneJvmIT {
    private static final int REMOVED = 5;
    private static final int CLIENTS = 4;
    private static final int ENTITIES = 12;

    @Test
    @ClusterTest(inOneJvm = true)
    void nodes_form_a_cluster_serve_end_and_start_again(TestCluster cluster) throws IOException {
        assertThat(membersSeenBy(cluster, "C")).isEqualTo(3);
        for (var n = 1; n <= 3; n++)
            assertThat(depositWithRetries(cluster, "ABC".charAt(n - 1) + "", "k" + n))
                    .isEqualTo("" + n);

        cluster.apply(Fault.terminate("A"));
        assertThat(cluster.node("A").isAlive()).isFalse();
        assertThat(cluster.node("A").exitCode()).isZero();
        assertThat(depositWithRetries(cluster, "B", "k4")).isEqualTo("4");
        cluster.apply(Fault.restart("A", "B"));
        cluster.apply(Fault.add("D"));
        assertThat(depositWithRetries(cluster, "D", "k5")).isEqualTo("5");
        cluster.apply(Fault.remove("D"));

        var timeLine = cluster.timeLine(10_000);
        assertThat(timeLine)
                .containsSubsequence("ready: A, B, C", "terminate A", "restart A B", "ready: A, B, C, D", "remove D");
        for (var node : List.of("A", "B", "C", "D"))
            assertThat(timeLine).containsPattern("(?m)^\\S+  " + node + "    INFO ");
        assertThat(timeLine)
                .as("only B ended without leaving the cluster")
                .containsOnlyOnce("is gone; its entities move");
    }

    @Test
    @ClusterTest(inOneJvm = true)
    void a_kill_under_load_loses_nothing_and_applies_nothing_twice(TestCluster cluster) throws Exception {
        try (var run = FaultRun.on(cluster)) {
            var deposits = run.add(new DepositLoad(run.clients(), ENTITIES)).startClients(CLIENTS);
            run.awaitProgress();
            cluster.apply(Fault.kill("A"));
            assertThat(cluster.node("A").isAlive()).isFalse();
            assertRefused(cluster.node("A").url());
            run.awaitProgress();

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.byAge()).hasSize(2);
            assertThat(cluster.timeLine(10_000)).containsSubsequence("kill A", "is gone", "its entities move");
            cluster.apply(Fault.restart("A"));
            assertThat(deposits.revisions(cluster.node("A").url()))
                    .isEqualTo(deposits.revisions(cluster.node("B").url()));
        }
    }

    /** Each change of the coordinator's state waits for all nodes, also for one that has died meanwhile. */
    @Tag("features")
    @Test
    @ClusterTest(inOneJvm = true)
    void shards_without_a_node_get_one_soon_after_another_node_has_died(TestCluster cluster) throws IOException {
        var victim = youngest(cluster);
        var survivor = cluster.nodes().stream()
                .filter(node -> !node.equals(cluster.node(victim)))
                .findFirst()
                .orElseThrow();
        try (var newcomers = new Newcomers(survivor)) {
            await().atMost(WAIT_MAX).until(() -> newcomers.answered() > 5);
            cluster.apply(Fault.kill(victim));
            await().atMost(WAIT_MAX).until(() -> newcomers.answered() == Newcomers.COUNT);
            System.out.printf("one JVM, kill of %s: shards were placed within %s%n", victim, newcomers.longestWait());
            assertThat(newcomers.longestWait()).isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    @ClusterTest(inOneJvm = true)
    void a_stopping_node_hands_off_one_shard_at_a_time(TestCluster cluster) throws Exception {
        try (var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            run.apply(Fault.terminate("A"));

            assertThat(run.judge(new Account()).sentences()).isEmpty();
        }
        assertThat(cluster.byAge()).containsExactlyInAnyOrder("B", "C");
        assertThat(cluster.timeLine(10_000))
                .containsSubsequence("terminate A", "All shards have moved to other nodes")
                .doesNotContain("have not moved");
    }

    /** The negative control: data that is only in the memory of a node is lost with it, and the same checks must detect that. */
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, settings = "parvi.persistence.store=memory:")
    void without_a_durable_store_a_killed_node_loses_acknowledged_commands(TestCluster cluster) throws Exception {
        try (var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            run.awaitOutcomes(WAIT_MAX, () -> {});
            cluster.apply(Fault.kill("A"));
            cluster.apply(Fault.restart("A"));

            assertThat(run.judge().sentences()).anyMatch(violation -> violation.startsWith("balance: lost: "));
        }
    }

    @Test
    @ClusterTest(
            inOneJvm = true,
            settings = {
                "parvi.node.failure.stable-after=1s",
                "parvi.node.drain.requests=1s",
                "parvi.node.drain.hand-off=1s"
            })
    void the_minority_of_a_partition_ends_and_the_jvm_does_not(TestCluster cluster) throws Exception {
        try (var run = FaultRun.on(cluster)) {
            var deposits = run.add(new DepositLoad(run.clients(), ENTITIES)).startClients(CLIENTS);
            run.awaitProgress();
            cluster.apply(Fault.partition("A | B C"));
            await().atMost(WAIT_MAX).until(() -> !cluster.node("A").isAlive());
            assertThat(cluster.node("A").exitCode()).isEqualTo(REMOVED);
            run.awaitProgress();
            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(List.of(cluster.node("B"), cluster.node("C"))).allMatch(TestNode::isAlive);

            cluster.apply(Fault.heal());
            cluster.apply(Fault.restart("A"));
            assertThat(membersSeenBy(cluster, "A")).isEqualTo(3);
            assertThat(deposits.revisions(cluster.node("A").url()))
                    .isEqualTo(deposits.revisions(cluster.node("B").url()));
            assertThat(cluster.timeLine(10_000)).contains("The cluster continues without this node");
        }
    }

    /** Retries each command with its key until it is answered. A duplicate or missing effect would change the revisions. */
    @Tag("features")
    @Test
    @ClusterTest(inOneJvm = true)
    void links_fail_in_one_direction_flap_and_lose_packets(TestCluster cluster) {
        cluster.apply(Fault.lose("A", "B", 0.1));
        cluster.apply(Fault.flap("B", "C", 2, Duration.ofSeconds(2)));
        for (var n = 1; n <= 9; n++)
            assertThat(depositWithRetries(cluster, "ABC".charAt(n % 3) + "", "k" + n))
                    .isEqualTo("" + n);
        cluster.apply(Fault.cut("A", "B"));
        await().atMost(WAIT_MAX)
                .until(() -> cluster.timeLine(10_000).matches("(?s).*\\n\\S+  B    WARN[^\\n]* as UNREACHABLE.*"));
        cluster.apply(Fault.heal());
        assertThat(depositWithRetries(cluster, "C", "k10")).isEqualTo("10");
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void faults_that_require_a_process_are_refused(TestCluster cluster) throws IOException {
        for (var fault : List.of(
                Fault.freeze("A"),
                Fault.exhaustHeap("A"),
                Fault.starve("A", 0.5),
                Fault.jumpClock("A", Duration.ofHours(1)),
                Fault.fillDisk(),
                Fault.losePower(),
                Fault.corrupt("A", "B", 0.5)))
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.apply(fault))
                    .withMessage("\"" + fault
                            + "\" requires nodes that are processes, but these run in the JVM of the test:"
                            + " remove inOneJvm from @ClusterTest");
        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.process("A"))
                .withMessage("node A is not a process: it runs in the JVM of the test");
        assertThat(failuresOf(Contradicting.class))
                .singleElement()
                .asString()
                .contains("Needs.DISK requires nodes that are processes");
        assertThat(depositWithRetries(cluster, "A", "k1")).isEqualTo("1");
    }

    @Test
    void nothing_is_left_behind_and_a_failure_shows_the_time_line() throws IOException {
        var failure = failuresOf(Failing.class).get(0);
        assertThat(failure).hasMessage("on purpose");
        var timeLine = Throwables.getStackTrace(failure);
        assertThat(timeLine)
                .containsSubsequence("cluster of A, B, data and logs in ", "ready: A, B", "kill A", "is gone");
        assertThat(Failing.threads)
                .anyMatch(thread -> thread.startsWith("relay-to-B"))
                .contains("node-B-main");
        assertThat(Failing.urls).hasSize(4);
        for (var url : Failing.urls) assertRefused(url);
        requireNoThreadsOf(removeKept(timeLine));
    }

    @Test
    void a_failed_start_reports_the_reason() throws IOException {
        var timeLine = Throwables.getStackTrace(failuresOf(Misconfigured.class).get(0));
        assertThat(timeLine)
                .contains("the node ended")
                .containsSubsequence("cluster of A, data and logs in ", "parvi.sharding.shards");
        requireNoThreadsOf(removeKept(timeLine));
    }

    /** The last threads end shortly after their node. A pool that was not closed keeps its threads for longer than this method waits. */
    static void requireNoThreadsOf(Path cluster) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(threadsOf(cluster)).isEmpty());
    }

    /** Returns the threads of the nodes that use or used this folder, and of the network between them. */
    static List<String> threadsOf(Path cluster) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> {
                    var group = thread.getThreadGroup();
                    return group != null && group.getName().startsWith(cluster.getFileName() + "/");
                })
                .map(Thread::getName)
                .toList();
    }

    static Path folderOf(TestCluster cluster) {
        return cluster.node("A").log().getParent();
    }

    private static void assertRefused(String url) {
        assertThatThrownBy(() -> TestNode.send("GET", url + "/ready", "")).isInstanceOf(ConnectException.class);
    }

    /** The shard coordinator runs on the oldest node. */
    private static String youngest(TestCluster cluster) throws IOException {
        var members = status(cluster, "A").replaceAll("(?s).*\"members\":", "").replaceAll("(?s)].*", "");
        var last = Pattern.compile("(?s).*\"address\":\"([^\"]+)\"").matcher(members);
        assertThat(last.find()).isTrue();
        for (var name : List.of("A", "B", "C"))
            if (status(cluster, name).contains("\"address\":\"" + last.group(1) + "\",\"members\"")) return name;
        throw new AssertionError(members);
    }

    private static String status(TestCluster cluster, String node) throws IOException {
        return TestNode.send("GET", cluster.node(node).managementUrl() + "/status", "")
                .body();
    }

    private static int membersSeenBy(TestCluster cluster, String node) throws IOException {
        var status = status(cluster, node);
        return Pattern.compile("parvi@127")
                .matcher(status.substring(status.indexOf("members")))
                .results()
                .toList()
                .size();
    }

    static String depositWithRetries(TestCluster cluster, String node, String key) {
        return await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> deposit(cluster, node, key), revision -> !revision.isEmpty());
    }

    static String deposit(TestCluster cluster, String node, String key) throws IOException {
        var answer = TestNode.send(
                "POST", cluster.node(node).url() + "/account/alice/deposit", "{\"amount\":1}", "Idempotency-Key", key);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return String.valueOf(NodeApi.revision(answer));
    }

    static List<Throwable> failuresOf(Class<?> test) {
        return EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(test))
                .execute()
                .testEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class))
                .map(result -> result.getThrowable().orElseThrow())
                .toList();
    }

    private static Path removeKept(String timeLine) throws IOException {
        var folder = Pattern.compile("logs in (\\S+),").matcher(timeLine);
        assertThat(folder.find()).isTrue();
        var kept = Path.of(folder.group(1));
        try (var files = Files.walk(kept)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
        return kept;
    }

    /** Asks one node for new entities, so that more and more shards are placed, and does not wait for the answers. */
    private static final class Newcomers implements AutoCloseable {
        static final int COUNT = 50;
        private static final int PAUSE_MILLIS = 100;

        private final TestNode node;
        private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(COUNT);
        private final AtomicInteger answered = new AtomicInteger();
        private final AtomicLong longestNanos = new AtomicLong();

        Newcomers(TestNode node) {
            this.node = node;
            for (var n = 0; n < COUNT; n++) {
                var number = n;
                var unused = clients.schedule(() -> ask(number), n * PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void ask(int number) {
            var began = System.nanoTime();
            try {
                var type = List.of("account", "playback").get(number % 2);
                var answer = TestNode.send("GET", node.url() + "/" + type + "/newcomer-" + number, "");
                if (answer.statusCode() != 200) return;
                longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                answered.incrementAndGet();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        int answered() {
            return answered.get();
        }

        Duration longestWait() {
            return Duration.ofNanos(longestNanos.get());
        }

        @Override
        public void close() {
            clients.shutdownNow();
        }
    }

    static final class Failing {
        private static volatile List<String> urls = List.of();
        private static volatile List<String> threads = List.of();

        @Test
        @ClusterTest(nodes = 2, inOneJvm = true)
        void fails_after_a_kill(TestCluster cluster) throws IOException {
            urls = cluster.nodes().stream()
                    .flatMap(node -> Stream.of(node.url(), node.managementUrl()))
                    .toList();
            cluster.apply(Fault.kill("A"));
            assertThat(depositWithRetries(cluster, "B", "k1")).isEqualTo("1");
            threads = threadsOf(folderOf(cluster));
            throw new AssertionError("on purpose");
        }
    }

    /** Its node ends before it is ready. */
    static final class Misconfigured {
        @Test
        @ClusterTest(nodes = 1, inOneJvm = true, settings = "parvi.sharding.shards=0")
        void has_no_cluster(TestCluster cluster) {
            throw new AssertionError("there is a " + cluster);
        }
    }

    static final class Contradicting {
        @Test
        @ClusterTest(nodes = 1, inOneJvm = true, needs = Needs.DISK)
        void has_no_cluster(TestCluster cluster) {
            throw new AssertionError("there is a " + cluster);
        }
    }
}
