package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.jvm.JavaCommands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests the cluster test kit with real nodes. */
@Order(2) // One of the longest.
@Tag("testkits")
final class ClusterKitIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    @Test
    @ClusterTest(nodes = 3)
    void nodes_are_killed_terminated_and_started_again(TestCluster cluster) throws IOException {
        assertThat(depositWithRetries(cluster, "A", "k1")).isEqualTo("1");
        cluster.apply(Fault.kill("A"));
        assertThat(cluster.node("A").isAlive()).isFalse();
        assertThat(depositWithRetries(cluster, "B", "k2")).isEqualTo("2");
        cluster.apply(Fault.restart("A"));
        assertThat(depositWithRetries(cluster, "A", "k3")).isEqualTo("3");
        cluster.apply(Fault.terminate("C"));
        assertThat(cluster.node("C").isAlive()).isFalse();
        cluster.note("end of the test");

        var timeLine = cluster.timeLine(10_000);
        assertThat(timeLine)
                .containsSubsequence("ready: A, B, C", "kill A", "restart A", "terminate C", "end of the test");
        assertThat(timeLine).containsPattern("(?m)^\\S+  A    INFO ").containsPattern("(?m)^\\S+  C    INFO ");
        assertThat(timeLine.lines().skip(1).filter(line -> line.matches("\\d\\d:.*")))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .isSorted();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.apply(Fault.kill("D")))
                .withMessage("there is no node D; there is A, B, C");
    }

    @Test
    @ClusterTest(nodes = 3)
    void in_a_partition_the_majority_continues(TestCluster cluster) throws IOException {
        cluster.apply(Fault.partition("A | B C"));
        await().atMost(WAIT_MAX).until(() -> !cluster.node("A").isAlive());
        assertThat(depositWithRetries(cluster, "C", "k1")).isEqualTo("1");
        for (var n = 2; n <= 20; n++)
            assertThat(depositWithRetries(cluster, n % 2 == 0 ? "B" : "C", "k" + n))
                    .isEqualTo("" + n);
        cluster.apply(Fault.heal());
        cluster.apply(Fault.restart("A"));
        assertThat(depositWithRetries(cluster, "A", "k21")).isEqualTo("21");
    }

    /** Retries each command with its key until it is answered. A duplicate or missing effect would change the revisions. */
    @Test
    @ClusterTest(nodes = 3)
    void a_link_may_flap(TestCluster cluster) throws IOException {
        var timeLine = CompletableFuture.supplyAsync(() -> IntStream.rangeClosed(1, 30)
                .mapToObj(n -> depositWithRetries(cluster, "C", "k" + n))
                .toList());
        cluster.apply(Fault.flap("A", "B", 2, Duration.ofSeconds(20)));
        assertThat(timeLine.join())
                .isEqualTo(
                        IntStream.rangeClosed(1, 30).mapToObj(String::valueOf).toList());
        assertThat(cluster.timeLine(10_000)).containsSubsequence("flap A - B 2 x 20000 ms", "as UNREACHABLE");
    }

    /** A node that does not own the entity needs a round trip to the other node. */
    @Test
    @ClusterTest(nodes = 2)
    void packets_may_be_delayed_reordered_and_corrupted(TestCluster cluster) throws IOException {
        var delay = Duration.ofMillis(200);
        for (var link : List.of(List.of("A", "B"), List.of("B", "A"))) {
            cluster.apply(Fault.delay(link.get(0), link.get(1), delay, delay.plusMillis(50)));
            cluster.apply(Fault.reorder(link.get(0), link.get(1), 0.1));
            cluster.apply(Fault.corrupt(link.get(0), link.get(1), 0.1));
        }
        for (var n = 1; n <= 5; n += 2) {
            var asked = System.nanoTime();
            assertThat(depositWithRetries(cluster, "A", "k" + n)).isEqualTo("" + n);
            assertThat(depositWithRetries(cluster, "B", "k" + (n + 1))).isEqualTo("" + (n + 1));
            assertThat(System.nanoTime() - asked)
                    .isGreaterThanOrEqualTo(delay.multipliedBy(2).toNanos());
        }
        cluster.apply(Fault.heal());
        assertThat(depositWithRetries(cluster, "A", "k7")).isEqualTo("7");
        assertThat(cluster.timeLine(10_000))
                .containsSubsequence("delay A -> B 200 to 250 ms", "corrupt B -> A 0.1", "heal");
    }

    @Test
    @ClusterTest(nodes = 3)
    void a_node_may_starve(TestCluster cluster) throws IOException {
        assertThat(depositWithRetries(cluster, "A", "k1")).isEqualTo("1");
        cluster.apply(Fault.starve("A", 0.1));
        // Look it up while the node runs: it exits if the others remove it from the cluster.
        var group = groupOf(cluster.process("A"));
        for (var n = 2; n <= 20; n++)
            assertThat(depositWithRetries(cluster, "C", "k" + n)).isEqualTo("" + n);
        await().atMost(WAIT_MAX).until(() -> throttleCount(group) > 0);
        cluster.apply(Fault.feed("A"));
        assertThat(depositWithRetries(cluster, "C", "k21")).isEqualTo("21");
        cluster.apply(Fault.restart("A"));
        assertThat(depositWithRetries(cluster, "A", "k22")).isEqualTo("22");
    }

    /** Returns the path of the control group of a starved node. */
    private static Path groupOf(ProcessNode node) throws IOException {
        var group = Pattern.compile("(?m)^\\d+:(cpu)?[^:]*:(/parvi-.*)$")
                .matcher(Files.readString(Path.of("/proc", "" + node.pid(), "cgroup")));
        assertThat(group.find()).as("the node is in a group of its own").isTrue();
        return Path.of("/sys/fs/cgroup", group.group(1) == null ? "" : "cpu", group.group(2));
    }

    /** Returns how often the kernel has throttled this group. */
    private static long throttleCount(Path group) throws IOException {
        return Files.readAllLines(group.resolve("cpu.stat")).stream()
                .filter(line -> line.startsWith("nr_throttled "))
                .mapToLong(line -> Long.parseLong(line.split(" ")[1]))
                .sum();
    }

    private static String depositWithRetries(TestCluster cluster, String key) {
        return depositWithRetries(cluster, "C", key);
    }

    private static String depositWithRetries(TestCluster cluster, String node, String key) {
        return await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> deposit(cluster, node, key), revision -> !revision.isEmpty());
    }

    @Test
    @ClusterTest(nodes = 2, store = TestStore.CASSANDRA)
    void nodes_may_share_a_cassandra(TestCluster cluster) throws IOException {
        assertThat(depositWithRetries(cluster, "A", "k1")).isEqualTo("1");
        cluster.apply(Fault.kill("A"));
        cluster.apply(Fault.kill("B"));
        cluster.apply(Fault.restart("B"));
        assertThat(depositWithRetries(cluster, "B", "k2")).isEqualTo("2");
    }

    @Test
    @ClusterTest(nodes = 1, store = TestStore.POSTGRES)
    void store_faults_are_refused_on_a_shared_postgres(TestCluster cluster) throws IOException {
        assertThat(depositWithRetries(cluster, "A", "k1")).isEqualTo("1");
        assertThat(commandOf(cluster.process("A")))
                .contains("parvi.persistence.store=postgres://")
                .doesNotContain(PostgresServer.PASSWORD);
        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.apply(Fault.stopStore()))
                .withMessageContaining("use @ClusterTest(store = TestStore.POSTGRES, ownStore = true)");
        assertThat(depositWithRetries(cluster, "A", "k2")).isEqualTo("2");
    }

    private static String commandOf(ProcessNode node) throws IOException {
        return Files.readString(Path.of("/proc", "" + node.pid(), "cmdline"));
    }

    @Test
    void a_store_of_its_own_may_stop_and_freeze_and_ends_with_the_cluster() {
        assumeTrue(TestStore.POSTGRES.missing().isEmpty(), TestStore.POSTGRES.missing());
        assertThat(failuresOf(WithStoreFaults.class)).isEmpty();
        assertThat(WithStoreFaults.passwordFile.getParent()).doesNotExist();
    }

    @Test
    void a_failure_shows_the_time_line_and_keeps_the_logs() throws IOException {
        var failure = failureOf(Failing.class);
        assertThat(failure).hasMessage("on purpose");
        var timeLine = Throwables.getStackTrace(failure);
        assertThat(timeLine).containsSubsequence("cluster of A, data and logs in ", "ready: A", "freeze A");
        assertThat(Failing.pid).isNotIn(runningPids());
        removeKept(timeLine);
    }

    @Test
    void a_failed_start_reports_the_logs_of_the_nodes() throws IOException {
        var timeLine = Throwables.getStackTrace(failureOf(Misconfigured.class));
        assertThat(timeLine)
                .contains("the node ended")
                .containsSubsequence("cluster of A, data and logs in ", "parvi.sharding.shards");
        removeKept(timeLine);
    }

    private static Throwable failureOf(Class<?> test) {
        return failuresOf(test).get(0);
    }

    private static List<Throwable> failuresOf(Class<?> test) {
        return EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(test))
                .execute()
                .testEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class))
                .map(result -> result.getThrowable().orElseThrow())
                .toList();
    }

    private static void removeKept(String timeLine) throws IOException {
        var folder = Pattern.compile("logs in (\\S+),").matcher(timeLine);
        assertThat(folder.find()).isTrue();
        var kept = Path.of(folder.group(1));
        assertThat(kept).isNotEmptyDirectory();
        try (var files = Files.walk(kept)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    /** A killed test cannot stop its nodes. */
    @Test
    void nodes_end_with_the_process_of_their_test(@TempDir Path folder) throws IOException {
        var command = JavaCommands.of(Starter.class);
        command.add(folder.toString());
        var test = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (var lines = new BufferedReader(new InputStreamReader(test.getInputStream(), StandardCharsets.UTF_8))) {
            // A slow start logs its progress first.
            var node = Long.parseLong(lines.lines()
                    .filter(line -> line.matches("\\d+"))
                    .findFirst()
                    .orElseThrow());
            assertThat(runningPids()).contains(node);
            test.destroyForcibly();
            await().atMost(WAIT_MAX).until(() -> !runningPids().contains(node));
        }
    }

    /** Leaves out zombies, which have no command. */
    private static List<Long> runningPids() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().command().isPresent())
                .map(ProcessHandle::pid)
                .toList();
    }

    private static String deposit(TestCluster cluster, String node, String key) throws IOException {
        var answer = send(cluster, node, key);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return String.valueOf(NodeApi.revision(answer));
    }

    private static int statusOf(TestCluster cluster, String node, String key) throws IOException {
        return send(cluster, node, key).statusCode();
    }

    private static HttpResponse<String> send(TestCluster cluster, String node, String key) throws IOException {
        return TestNode.send(
                "POST", cluster.node(node).url() + "/account/alice/deposit", "{\"amount\":1}", "Idempotency-Key", key);
    }

    /** Fails while its node is frozen and cannot shut down. */
    static final class Failing {
        private static volatile long pid;

        @Test
        @ClusterTest(nodes = 1)
        void fails_with_a_frozen_node(TestCluster cluster) {
            pid = cluster.process("A").pid();
            cluster.apply(Fault.freeze("A"));
            throw new AssertionError("on purpose");
        }
    }

    /** A command is refused or has an unknown outcome while the store is unavailable. A retry with its key takes effect once. */
    static final class WithStoreFaults {
        private static volatile Path passwordFile = Path.of("");

        @Test
        @ClusterTest(nodes = 2, store = TestStore.POSTGRES, ownStore = true, settings = "parvi.http.request-timeout=2s")
        void stops_and_freezes_its_store(TestCluster cluster) throws IOException {
            var timeLine = Pattern.compile("password-file=([^\0]+)").matcher(commandOf(cluster.process("A")));
            assertThat(timeLine.find()).isTrue();
            passwordFile = Path.of(timeLine.group(1));
            assertThat(passwordFile).exists();

            assertThat(depositWithRetries(cluster, "A", "k1")).isEqualTo("1");
            cluster.apply(Fault.stopStore());
            assertThat(statusOf(cluster, "A", "k2")).isIn(503, 504);
            await().atMost(WAIT_MAX).until(() -> statusOf(cluster, "B", "k3") == 503);
            cluster.apply(Fault.startStore());
            for (var n = 2; n <= 3; n++)
                assertThat(depositWithRetries(cluster, "B", "k" + n)).isEqualTo("" + n);

            cluster.apply(Fault.freezeStore());
            assertThat(statusOf(cluster, "A", "k4")).isIn(503, 504);
            cluster.apply(Fault.thawStore());
            assertThat(depositWithRetries(cluster, "A", "k4")).isEqualTo("4");
            assertThat(depositWithRetries(cluster, "B", "k1")).isEqualTo("1");
            assertThat(cluster.timeLine(10_000))
                    .containsSubsequence("stop store", "start store", "freeze store", "thaw store");
            cluster.apply(Fault.freezeStore());
        }
    }

    /** Its node ends before it is ready. */
    static final class Misconfigured {
        @Test
        @ClusterTest(nodes = 1, settings = "parvi.sharding.shards=0")
        void has_no_cluster(TestCluster cluster) {
            throw new AssertionError("there is a " + cluster);
        }
    }

    /** A process that starts a node, prints its id, and waits to be killed. */
    static final class Starter {
        public static void main(String[] folder) throws InterruptedException {
            var cluster = TestCluster.start(Path.of(folder[0]), 1, List.of());
            System.out.println(cluster.process("A").pid());
            Thread.sleep(TIMEOUT.toMillis());
            cluster.close();
        }
    }
}
