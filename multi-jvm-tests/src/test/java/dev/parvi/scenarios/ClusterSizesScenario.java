package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Counts what each second costs a cluster with the samples on Cassandra, for the table in {@code docs/contributing/scale.md}. The cluster doubles from three
 * nodes, up to the system property {@code parvi.counts.nodes}.
 */
@NullMarked
@Isolated("The messages and statements of all nodes in this JVM are counted together.")
@Tag("features")
final class ClusterSizesScenario {
    private static final int NODES_MAX = Integer.getInteger("parvi.counts.nodes", 6);
    private static final int COMMANDS_A_SECOND = 5;
    private static final int ACCOUNTS = 30;

    /** The load of {@code ScaleOutTest}, for each node. */
    private static final int COMMANDS_OF_A_NODE = 25;

    private static final int ACCOUNTS_OF_A_NODE = 50;

    /** Leaves out the background work, whose share grows on a slow machine. The inserts are batches, which count as "other". */
    private static final String OF_COMMANDS = "other|.* account|SELECT (feed_epoch|fence)";

    private static final Duration COUNTED = Duration.ofSeconds(10);

    /** Workers poll less often, and nodes renew no leases, after 15 s without a command. */
    private static final Duration UNTIL_QUIET = Duration.ofSeconds(18);

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void stopCounting() {
        System.clearProperty(SentStatements.PROPERTY);
    }

    @Test
    @Timeout(900)
    void statements_grow_with_the_nodes_and_messages_at_most_with_their_square() throws Exception {
        System.setProperty(SentStatements.PROPERTY, SentStatements.class.getName());
        var idle = new TreeMap<Integer, Rates>();
        var busy = new TreeMap<Integer, Rates>();
        var aCommand = new ArrayList<Double>();
        try (var site = new Site(TestStore.CASSANDRA, folder);
                var cluster = start(site)) {
            for (var nodes = 3; nodes <= NODES_MAX; nodes *= 2) {
                for (var name : TestCluster.names(nodes).subList(cluster.nodes().size(), nodes))
                    cluster.apply(Fault.add(name));
                NodeApi.of(cluster.node("A")).awaitIdleConsumers();
                Thread.sleep(UNTIL_QUIET.toMillis());
                var begin = Rates.now();
                Thread.sleep(COUNTED.toMillis());
                idle.put(nodes, Rates.since(begin).print(nodes + " idle nodes"));

                deposit(cluster, ACCOUNTS);
                begin = Rates.now();
                deposit(cluster, COMMANDS_A_SECOND * COUNTED.toSeconds());
                busy.put(nodes, Rates.since(begin).print(nodes + " busy nodes"));
                loadEachNode(cluster);
                begin = Rates.now();
                var commands = loadEachNode(cluster);
                var loaded = Rates.since(begin).print(nodes + " nodes with " + commands + " commands");
                aCommand.add(loaded.statements(OF_COMMANDS) * loaded.seconds() / commands);
            }
        }
        assertThat(aCommand).allSatisfy(statements -> assertThat(statements).isBetween(2.0, 1.2 * aCommand.get(0)));
        assertThat(idle).isNotEmpty().allSatisfy((nodes, rates) -> {
            assertThat(rates.statements(".*") / nodes).isBetween(1.0, 17.0);
            assertThat(rates.messages(".*") / nodes / nodes).isBetween(1.0, 20.0);
        });
        assertThat(busy).allSatisfy((nodes, rates) -> {
            assertThat(rates.statements(".*") / nodes).isBetween(1.0, 40.0);
            assertThat(rates.statements(".* .members serial") / nodes).isBetween(1.0, 3.5);
            assertThat(rates.statements(".* feed_epoch LWT") / nodes).isBetween(0.05, 1.0);
            // The requests and promises of leases are texts.
            assertThat(rates.messages("String") / nodes / (nodes - 1)).isBetween(1.0, 5.5);
        });
    }

    private TestCluster start(Site site) {
        var arguments = new ArrayList<>(site.options());
        arguments.add("--set=" + SentMessages.SETTING);
        // Many nodes share few processors, and none of them fails here.
        arguments.add("--set=parvi.node.failure.acceptable-pause=30s");
        arguments.add("--set=pekko.scheduler.tick-duration=50ms");
        return TestCluster.startInOneJvm(folder, 3, arguments);
    }

    /** Uses the nodes and the accounts in turn. */
    private static void deposit(TestCluster cluster, long commands) throws InterruptedException {
        var begun = System.nanoTime();
        for (var n = 0; n < commands; n++) {
            NodeApi.of(cluster.nodes().get(n % cluster.nodes().size())).deposit("a" + n % ACCOUNTS, 1);
            TimeUnit.NANOSECONDS.sleep(begun + (n + 1) * 1_000_000_000L / COMMANDS_A_SECOND - System.nanoTime());
        }
    }

    /** Returns the number of commands. */
    private static long loadEachNode(TestCluster cluster) {
        var commands = COMMANDS_OF_A_NODE * COUNTED.toSeconds();
        var clients = Executors.newFixedThreadPool(8 * cluster.nodes().size());
        try {
            var answers = new ArrayList<CompletableFuture<Void>>();
            for (var node : cluster.nodes()) {
                var api = NodeApi.of(node);
                for (var n = 0L; n < commands; n++) {
                    var account = "n" + cluster.nodes().indexOf(node) + "-" + n % ACCOUNTS_OF_A_NODE;
                    var due = CompletableFuture.delayedExecutor(
                            n * 1_000 / COMMANDS_OF_A_NODE, TimeUnit.MILLISECONDS, clients);
                    answers.add(CompletableFuture.runAsync(() -> api.deposit(account, 1), due));
                }
            }
            answers.forEach(CompletableFuture::join);
            return answers.size();
        } finally {
            clients.shutdownNow();
        }
    }

    /** The statements and messages of each kind, so far or in a second. */
    private record Rates(
            double seconds, Map<String, ? extends Number> statements, Map<String, ? extends Number> messages) {
        static Rates now() {
            return new Rates(System.nanoTime() / 1e9, SentStatements.byKind(), SentMessages.byKind());
        }

        static Rates since(Rates begin) {
            var end = now();
            var seconds = end.seconds - begin.seconds;
            return new Rates(
                    seconds,
                    added(end.statements, begin.statements, seconds),
                    added(end.messages, begin.messages, seconds));
        }

        private static Map<String, Double> added(
                Map<String, ? extends Number> end, Map<String, ? extends Number> begin, double seconds) {
            var rates = new TreeMap<String, Double>();
            end.forEach((kind, count) -> {
                var before = begin.get(kind);
                var added = count.doubleValue() - (before == null ? 0 : before.doubleValue());
                if (added > 0) rates.put(kind, Math.round(10 * added / seconds) / 10.0);
            });
            return rates;
        }

        double statements(String kinds) {
            return sum(statements, kinds);
        }

        double messages(String kinds) {
            return sum(messages, kinds);
        }

        private static double sum(Map<String, ? extends Number> rates, String kinds) {
            return rates.entrySet().stream()
                    .filter(each -> each.getKey().matches(kinds))
                    .mapToDouble(each -> each.getValue().doubleValue())
                    .sum();
        }

        Rates print(String what) {
            System.out.printf(
                    Locale.ROOT,
                    "COUNT %s, each of %.1f seconds: %.0f statements %s; %.0f messages %s%n",
                    what,
                    seconds,
                    statements(".*"),
                    statements,
                    messages(".*"),
                    messages);
            return this;
        }
    }
}
