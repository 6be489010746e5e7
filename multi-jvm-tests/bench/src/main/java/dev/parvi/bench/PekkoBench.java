package dev.parvi.bench;

import static dev.parvi.bench.SurveyTable.EARLIER;

import dev.parvi.bench.ComparedCluster.Load;
import dev.parvi.bench.peers.AccountCluster;
import dev.parvi.bench.peers.AddedClass;
import dev.parvi.bench.peers.ClusterStore;
import dev.parvi.bench.peers.PlainPekko;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraOptions.CommitLogSync;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares three nodes with the same libraries used by hand. All clusters stay warm, and are suspended between their turns. */
@Command(
        name = "pekko",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares three nodes with plain Pekko.")
final class PekkoBench implements Callable<Integer> {

    private static final Duration LEAD = Duration.ofSeconds(1);
    private static final Duration TURN = Duration.ofSeconds(2);

    /** Parvi reads its feed some seconds after the events, and that work must fall into the turn. */
    private static final Duration PROJECTED_LEAD = Duration.ofSeconds(5);

    private static final Duration PROJECTED_TURN = Duration.ofSeconds(4);
    private static final String RATE = "per s";
    private static final String LATENCY = "p50 ms";
    private static final String PARVI = ", parvi";
    private static final String PEKKO = ", pekko";
    private static final Duration WARM_TURN = Duration.ofSeconds(5);

    /** No reading is stored after the first, and no alarm falls into the turn of another load. */
    private static final List<String> SETTINGS =
            List.of("--set=parvi.http.batches=on", "--set=sensors.period=1d", "--set=sensors.silence=2d");

    enum Store {
        POSTGRES,
        CASSANDRA
    }

    @Parameters(defaultValue = "postgres", description = "One of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Store store = Store.POSTGRES;

    @Option(
            names = "--parvi",
            paramLabel = "DIR",
            defaultValue = "${sys:parvi.installed}",
            description = "The installation. Default: the clone's installation.")
    private Path parvi = Path.of("");

    @Option(names = "--earlier", paramLabel = "DIR", description = "Also an installation of another release.")
    private @Nullable Path earlier;

    @Option(
            names = "--warm-seconds",
            defaultValue = "160",
            description = "Seconds of load for each cluster at first (default: ${DEFAULT-VALUE}).")
    private int warmSeconds;

    @Option(
            names = "--rounds",
            defaultValue = "9",
            description = "Turns of each load; half as many with a projection (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--failover",
            paramLabel = "ACCOUNTS",
            description = "Measure only the loss of a node, on Cassandra, with this many accounts.")
    private int failover;

    private final Rounds plain = new Rounds();
    private final Rounds projected = new Rounds();
    private final Map<String, List<Long>> delays = new HashMap<>();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Path folder = Path.of("");

    @Override
    public Integer call() throws Exception {
        folder = Files.createTempDirectory("parvi-bench");
        try {
            if (failover > 0) Failover.compare(folder, failover);
            else compare();
            return 0;
        } finally {
            for (var each : opened) each.close();
            Bench.delete(folder);
        }
    }

    private void compare() throws IOException, InterruptedException {
        var stores = stores();
        addParvi(start("parvi", stores, nodes -> {
            var options = new ArrayList<>(SETTINGS);
            options.add(AddedClass.TWIN.option(folder));
            nodes.startInstalled(parvi, options);
        }));
        addPekko(start("pekko", stores, nodes -> nodes.startPekko(true)));
        var other = earlier;
        if (other != null) addEarlier(start("earlier", stores, nodes -> nodes.startInstalled(other, List.of())));
        if (store == Store.CASSANDRA)
            addProjecting(start("projecting", stores, nodes -> {
                var options = new ArrayList<>(SETTINGS);
                options.add(AddedClass.PROJECTION.option(folder));
                nodes.startInstalled(parvi, options);
            }));
        plain.run(count);
        projected.run((count + 1) / 2);
        var report = new Report();
        plain.medians().forEach(medians -> System.out.println(report.add(medians)));
        projected.medians().forEach(medians -> System.out.println("projected: " + report.add(medians)));
        printTable();
        plain.requireNoFailure();
        projected.requireNoFailure();
    }

    /** Returns a new store for the name of each cluster. */
    private Function<String, ClusterStore> stores() {
        if (store == Store.POSTGRES)
            return name -> {
                var server = PostgresServer.startNew();
                opened.push(server);
                return new ClusterStore.Postgres(server);
            };
        var compiled = CassandraOptions.standard()
                .withCommitLogSync(CommitLogSync.GROUP)
                .withHeapMegabytes(2_048)
                .withEnvironment(1, Map.of("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4 -da"));
        var ring = CassandraServers.start(1, folder.resolve("ring"), compiled, System.err::println);
        opened.push(ring);
        return name -> new ClusterStore.Cassandra(ring, name);
    }

    private interface Start {
        void run(AccountCluster nodes) throws IOException, InterruptedException;
    }

    private ComparedCluster start(String name, Function<String, ClusterStore> stores, Start start)
            throws IOException, InterruptedException {
        System.err.println(name + ": starting and warming up");
        var nodes = new AccountCluster(folder.resolve(name), stores.apply(name));
        opened.push(nodes);
        nodes.takeTurns();
        start.run(nodes);
        var cluster = new ComparedCluster(nodes);
        opened.push(cluster);
        return cluster;
    }

    private void addParvi(ComparedCluster cluster) {
        var loads = allLoads(cluster, PARVI);
        loads.put("routed" + PARVI, cluster.javaDeposits(true, "a"));
        add(cluster, loads);
    }

    /** Pekko projects only the accounts with a prefix, so it needs no second cluster. */
    private void addPekko(ComparedCluster cluster) {
        var loads = allLoads(cluster, PEKKO);
        loads.put("untagged" + PEKKO, cluster.deposits(PlainPekko.UNTAGGED));
        if (store == Store.CASSANDRA) {
            var projecting = cluster.deposits(PlainPekko.PROJECTED);
            var _ = projecting.run(Duration.ZERO, Duration.ofSeconds(warmSeconds / 3 + 1));
            addProjected("commands" + PEKKO, cluster, projecting);
        }
        add(cluster, loads);
    }

    private void addEarlier(ComparedCluster cluster) {
        var loads = wrkLoads(cluster, EARLIER);
        loads.put("routed" + EARLIER, cluster.javaDeposits(true, "a"));
        add(cluster, loads);
    }

    private void addProjecting(ComparedCluster cluster) {
        var load = cluster.deposits("a");
        warmUp(cluster, Map.of("projecting", load));
        addProjected("commands" + PARVI, cluster, load);
    }

    private static Map<String, Load> wrkLoads(ComparedCluster cluster, String peer) {
        var loads = new LinkedHashMap<String, Load>();
        loads.put("commands" + peer, cluster.deposits("a"));
        loads.put("new entities" + peer, cluster.newEntities());
        loads.put("one client" + peer, cluster.oneClient());
        return loads;
    }

    private static Map<String, Load> allLoads(ComparedCluster cluster, String peer) {
        var loads = wrkLoads(cluster, peer);
        loads.put("twins" + peer, cluster.twins());
        loads.put("combined" + peer, cluster.javaDeposits(false, "a"));
        loads.put("readings" + peer, cluster.readings());
        return loads;
    }

    private void add(ComparedCluster cluster, Map<String, Load> loads) {
        warmUp(cluster, loads);
        loads.forEach((name, load) -> plain.add(name, () -> {
            cluster.nodes().resume();
            var turn = load.run(LEAD, TURN);
            cluster.nodes().suspend();
            return turn;
        }));
    }

    /** Leaves the cluster suspended. */
    private void warmUp(ComparedCluster cluster, Map<String, Load> loads) {
        var names = List.copyOf(loads.keySet());
        for (var n = 0; n * WARM_TURN.toSeconds() < warmSeconds; n++) {
            var name = names.get(n % names.size());
            var turn = Objects.requireNonNull(loads.get(name)).run(Duration.ZERO, WARM_TURN);
            System.err.printf(
                    Locale.ROOT,
                    "second %d, %s: %.0f per s%n",
                    n * WARM_TURN.toSeconds(),
                    name,
                    turn.result().rate());
        }
        cluster.nodes().awaitProjection();
        cluster.nodes().suspend();
    }

    private void addProjected(String name, ComparedCluster cluster, Load load) {
        var nodes = cluster.nodes();
        projected.add(name, () -> {
            nodes.resume();
            var before = nodes.projectionDelays().size();
            var turn = load.run(PROJECTED_LEAD, PROJECTED_TURN);
            var all = nodes.awaitProjection();
            nodes.suspend();
            delays.computeIfAbsent(name, first -> new ArrayList<>()).addAll(all.subList(before, all.size()));
            return turn;
        });
    }

    private void printTable() {
        System.out.println("| | Parvi | Pekko | ratio |" + (earlier == null ? "" : " of the earlier release |"));
        System.out.println("|---|--:|--:|--:|" + (earlier == null ? "" : "--:|"));
        printRow("commands/s", plain, "commands", "commands", RATE);
        printRow("commands/s, if Pekko writes no tags", plain, "commands", "untagged", RATE);
        printRow("new entities/s", plain, "new entities", "new entities", RATE);
        printRow("calls/s for twins", plain, "twins", "twins", RATE);
        printRow("commands/s, Java client for both", plain, "combined", "combined", RATE);
        printRow("the same, and Parvi's client routes", plain, "routed", "combined", RATE);
        printRow("that client, and Pekko under wrk", plain, "routed", "commands", RATE);
        printRow("readings/s in batches, not stored", plain, "readings", "readings", RATE);
        printRow("median ms, one client", plain, "one client", "one client", LATENCY);
        if (store != Store.CASSANDRA) return;
        printRow("commands/s with a projection", projected, "commands", "commands", RATE);
        System.out.println("| median delay of that projection, ms | " + delay("commands" + PARVI) + " | "
                + delay("commands" + PEKKO) + " | |");
    }

    private void printRow(String title, Rounds rounds, String own, String other, String figure) {
        var cells = new ArrayList<>(List.of(
                title,
                rounds.median(own + PARVI, figure),
                rounds.median(other + PEKKO, figure),
                rounds.ratio(own + PARVI, other + PEKKO, figure)));
        if (earlier != null) cells.add(rounds.ratio(own + PARVI, own + EARLIER, figure));
        System.out.println("| " + String.join(" | ", cells) + " |");
    }

    private String delay(String name) {
        var all = delays.getOrDefault(name, List.of());
        return Report.rounded(
                all.stream().sorted().skip(all.size() / 2).findFirst().orElseThrow());
    }
}
