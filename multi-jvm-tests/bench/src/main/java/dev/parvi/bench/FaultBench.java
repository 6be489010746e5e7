package dev.parvi.bench;

import dev.parvi.bench.peers.AccountCluster;
import dev.parvi.bench.peers.ClusterStore;
import dev.parvi.bench.peers.PlainPekko;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.EntityRequest;
import dev.parvi.testkit.harness.NodeChoice;
import dev.parvi.testkit.harness.Sender;
import dev.parvi.testkit.harness.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Gives three nodes of Parvi and of plain Pekko the same fault, and measures how long the clients of the harness notice it. No node is
 * restarted. A {@code TestCluster} cannot start plain Pekko, so both get their faults from {@link Ailment}.
 */
@Command(
        name = "faults",
        mixinStandardHelpOptions = true,
        description = "Compares Parvi with plain Pekko during faults of one node or link. Needs root and iptables.")
final class FaultBench implements Callable<Integer> {
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    /** A node that has just joined may be slow without being removed. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private static final Duration QUIET = Duration.ofSeconds(20);
    private static final int ACCOUNTS = 30;
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    @Option(names = "--faults", split = ",", description = "Of ${COMPLETION-CANDIDATES} (default: all).")
    private List<Ailment> faults = List.of(Ailment.values());

    @Option(
            names = "--seconds",
            defaultValue = "60",
            description = "How long a fault may be noticed (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var folder = Files.createTempDirectory("parvi-bench");
        try (var ring = CassandraServers.start(1, folder.resolve("ring"), System.out::println)) {
            var rows = new ArrayList<String>();
            for (var fault : faults)
                rows.add("| " + fault.title() + " | " + run(fault, true, ring, folder) + " | "
                        + run(fault, false, ring, folder) + " |");
            System.out.println(
                    "| fault | Parvi: all served after | nodes lost | Pekko: all served after | nodes lost |\n|---|--:|--:|--:|--:|");
            rows.forEach(System.out::println);
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    /** Returns two cells of the table. */
    private String run(Ailment fault, boolean isParvi, CassandraServers ring, Path folder)
            throws IOException, InterruptedException {
        var keyspace = (isParvi ? "parvi" : "pekko") + fault.ordinal();
        var launchers = new ArrayList<List<String>>();
        for (var node = 0; node < AccountCluster.NODES; node++) launchers.add(fault.launcherOf(node));
        try (var cluster = new AccountCluster(folder.resolve(keyspace), new ClusterStore.Cassandra(ring, keyspace));
                var firewall = new Firewall(ring.contactPoint().getPort())) {
            cluster.keepApart(launchers::get);
            if (isParvi) cluster.startParvi(System.getProperty("java.class.path"));
            else cluster.startPekko(false);
            var cells = observe(fault, isParvi, cluster, firewall);
            System.out.println("  " + keyspace + ", " + fault.title() + ": " + cells);
            return cells;
        }
    }

    private String observe(Ailment fault, boolean isParvi, AccountCluster cluster, Firewall firewall)
            throws IOException, InterruptedException {
        var nodes = NodeChoice.blind(() -> running(cluster).isEmpty() ? cluster.urls() : running(cluster));
        var clients = new ClientGroup(nodes, Sender.withoutSignIn().waiting(ANSWER_MAX));
        try (var deposits = new DepositLoad(clients, ACCOUNTS);
                var greedy = new GreedyClient(clients)) {
            deposits.startOneForEach(PERIOD);
            Thread.sleep(WARM_UP);
            clients.resetWaits();
            if (!awaitQuiet(clients, cluster, Duration.ZERO, SETTLING) && fault != Ailment.CLOCK)
                throw new IllegalStateException("the machine is too busy: deposits fail without a fault");
            clients.resetWaits();
            var begun = System.nanoTime();
            if (fault == Ailment.HEAP)
                greedy.startOn(isParvi ? new EntityRequest("unbounded", "Add", "add", "{}") : EntityRequest.deposit(1));
            fault.begin(cluster, firewall);
            var isServed = awaitQuiet(clients, cluster, Duration.ofNanos(System.nanoTime() - begun), QUIET);
            var lost = cluster.urls().stream()
                    .filter(url -> clients.sender().get(url).status() == 0)
                    .count();
            var served = isServed
                    ? Math.round(clients.waits().lastFailure().toMillis() / 1e3) + " s"
                    : lost == AccountCluster.NODES ? "never" : "over " + seconds + " s";
            return served + " | " + lost;
        }
    }

    /**
     * Waits until no deposit has failed for a while. Returns false if one fails after the limit, or no node is left.
     *
     * @param elapsed the time since the waits were reset
     */
    private boolean awaitQuiet(ClientGroup clients, AccountCluster cluster, Duration elapsed, Duration quiet)
            throws InterruptedException {
        var begun = System.nanoTime();
        while (true) {
            var failedAfter = clients.waits().lastFailure().minus(elapsed).toNanos();
            if (System.nanoTime() - begun - Math.max(0, failedAfter) >= quiet.toNanos()) return true;
            if (failedAfter > Duration.ofSeconds(seconds).toNanos()
                    || running(cluster).isEmpty()) return false;
            Thread.sleep(200);
        }
    }

    private static List<String> running(AccountCluster cluster) {
        return IntStream.range(0, AccountCluster.NODES)
                .filter(node -> cluster.nodes().get(node).isAlive())
                .mapToObj(cluster.urls()::get)
                .toList();
    }

    /** Repeats the command that fills the heap. Its failures do not count. */
    private static final class GreedyClient extends Workload {
        private static final int COMMANDS_MAX = 1_000;

        private final ClientGroup clients;

        GreedyClient(ClientGroup clients) {
            this.clients = clients;
        }

        void startOn(EntityRequest request) {
            pace(
                    Duration.ZERO,
                    PERIOD,
                    COMMANDS_MAX,
                    () -> clients.sender()
                            .ask(
                                    clients.nodes().choose(),
                                    request,
                                    PlainPekko.GREEDY,
                                    UUID.randomUUID().toString()));
        }
    }
}
