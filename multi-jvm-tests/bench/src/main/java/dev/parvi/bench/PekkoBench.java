package dev.parvi.bench;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.typesafe.config.ConfigFactory;
import dev.parvi.bench.peers.AccountCluster;
import dev.parvi.bench.peers.PlainPekko;
import dev.parvi.client.ParviClient;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraOptions.CommitLogSync;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.IOException;
import java.net.URI;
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
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.cassandra.KeyspaceAndTableStatements;
import org.apache.pekko.persistence.cassandra.PluginSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares three nodes on Cassandra with the same libraries used by hand. All clusters stay warm, and are suspended between their turns. */
@Command(
        name = "pekko",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares three nodes on Cassandra with plain Pekko.")
final class PekkoBench implements Callable<Integer> {
    static final int CONNECTIONS = 96;

    private static final String PLUGIN = "pekko.persistence.cassandra";
    private static final int ACCOUNTS = 1_000;
    private static final Duration LEAD = Duration.ofSeconds(1);
    private static final Duration TURN = Duration.ofSeconds(2);

    /** Parvi reads its feed some seconds after the events, and that work must fall into the turn. */
    private static final Duration PROJECTED_LEAD = Duration.ofSeconds(5);

    private static final Duration PROJECTED_TURN = Duration.ofSeconds(4);
    private static final String RATE = "per s";
    private static final String LATENCY = "p50 ms";

    @Option(
            names = "--parvi",
            paramLabel = "DIR",
            defaultValue = "${sys:parvi.installed}",
            description = "The installation. Default: the clone's installation.")
    private Path parvi = Path.of("");

    @Option(
            names = "--earlier",
            paramLabel = "DIR",
            description = "Also an installation of another release, on the same server.")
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
            description = "Measure only the loss of a node, with this many accounts.")
    private int failover;

    private final Rounds plain = new Rounds();
    private final Rounds projected = new Rounds();
    private final Map<String, List<Long>> delays = new HashMap<>();
    private final Map<String, Cluster> peers = new LinkedHashMap<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Path folder = Path.of("");

    /** @param balanced one client for each node, as behind a load balancer */
    private record Cluster(
            AccountCluster cluster,
            List<ProcessHandle> servers,
            List<ParviClient> balanced,
            List<ParviClient> routing) {
        LoadGenerator load(int clients) {
            return new LoadGenerator(clients, servers);
        }

        Deposits deposits(boolean routes, String prefix, int accounts) {
            return new Deposits(routes ? routing : balanced, prefix, accounts);
        }
    }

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
        var ring = server();
        start("parvi", ring, parvi);
        start("projecting", ring, parvi);
        start("pekko", ring, null);
        if (earlier != null) start("earlier", ring, earlier);
        for (var name : peers.keySet()) if (!name.equals("projecting")) addLoads(name);
        plain.add("untagged, pekko", () -> turn("pekko", CONNECTIONS, false, PlainPekko.UNTAGGED, ACCOUNTS));
        addProjected("routed, projecting", "projecting", true);
        addProjected("balanced, projecting", "projecting", false);
        addProjected("balanced, pekko", "pekko", false);
        plain.run(count);
        projected.run((count + 1) / 2);
        var report = new Report();
        plain.medians().forEach(medians -> System.out.println(report.add(medians)));
        projected.medians().forEach(medians -> System.out.println("projected: " + report.add(medians)));
        printTable();
        plain.requireNoFailure();
        projected.requireNoFailure();
    }

    private CassandraServers server() {
        var compiled = CassandraOptions.standard()
                .withCommitLogSync(CommitLogSync.GROUP)
                .withHeapMegabytes(2_048)
                .withEnvironment(1, Map.of("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4 -da"));
        var ring = CassandraServers.start(1, folder.resolve("ring"), compiled, System.err::println);
        opened.push(ring);
        return ring;
    }

    /** @param installation null for plain Pekko */
    private void start(String name, CassandraServers ring, @Nullable Path installation)
            throws IOException, InterruptedException {
        System.err.println(name + ": starting and warming up");
        var cluster = new AccountCluster(folder.resolve(name), ring, name);
        opened.push(cluster);
        cluster.takeTurns();
        if (installation == null) {
            createTables(ring, name);
            cluster.startPekko(true);
        } else cluster.startInstalled(installation, name.equals("projecting"));
        var urls = cluster.urls().stream().map(URI::create).toList();
        var servers = new ArrayList<>(cluster.nodes());
        servers.add(ProcessHandle.of(ring.nodes().get(0).pid()).orElseThrow());
        var balanced = urls.stream().map(ParviClient::connect).toList();
        var routing = installation == null ? balanced : List.of(ParviClient.connect(urls.toArray(URI[]::new)));
        var peer = new Cluster(cluster, servers, balanced, routing);
        peers.put(name, peer);
        // Pekko projects only the accounts with this prefix, and has one cluster for all loads.
        var prefixes = List.of(
                name.equals("projecting") ? PlainPekko.PROJECTED : "a",
                name.equals("parvi") || name.equals("earlier") ? "a" : PlainPekko.PROJECTED);
        for (var n = 0; n < warmSeconds; n += 10) {
            var turn = peer.load(CONNECTIONS)
                    .repeat(peer.deposits(n % 20 == 10, prefixes.get(n / 20 % 2), ACCOUNTS), Duration.ofSeconds(10));
            System.err.printf(
                    Locale.ROOT,
                    "%s, second %d: %.0f per s%n",
                    name,
                    n,
                    turn.result().rate());
        }
        if (installation == null)
            peer.load(CONNECTIONS).repeat(peer.deposits(false, PlainPekko.UNTAGGED, ACCOUNTS), Duration.ofSeconds(5));
        cluster.awaitProjection();
        cluster.suspend();
    }

    private void addLoads(String peer) {
        if (!peer.equals("pekko")) plain.add("routed, " + peer, () -> turn(peer, CONNECTIONS, true, "a", ACCOUNTS));
        plain.add("balanced, " + peer, () -> turn(peer, CONNECTIONS, false, "a", ACCOUNTS));
        plain.add("one client, " + peer, () -> turn(peer, 1, false, "a", ACCOUNTS));
        plain.add("new entities, " + peer, () -> turn(peer, CONNECTIONS, false, "e", Integer.MAX_VALUE));
    }

    private void addProjected(String name, String peer, boolean routes) {
        var cluster = peer(peer).cluster();
        projected.add(name, () -> {
            var deposits = peer(peer).deposits(routes, PlainPekko.PROJECTED, ACCOUNTS);
            cluster.resume();
            var before = cluster.projectionDelays().size();
            var turn = peer(peer).load(CONNECTIONS).repeat(deposits, PROJECTED_LEAD, PROJECTED_TURN);
            var all = cluster.awaitProjection();
            cluster.suspend();
            delays.computeIfAbsent(name, first -> new ArrayList<>()).addAll(all.subList(before, all.size()));
            return turn;
        });
    }

    private Turn turn(String name, int clients, boolean routes, String prefix, int accounts) {
        var peer = peer(name);
        peer.cluster().resume();
        var turn = peer.load(clients).repeat(peer.deposits(routes, prefix, accounts), LEAD, TURN);
        peer.cluster().suspend();
        return turn;
    }

    private Cluster peer(String name) {
        return Objects.requireNonNull(peers.get(name));
    }

    /** Creates the tables in advance, because the plugin does not wait long enough for them on a busy server. */
    static void createTables(CassandraServers ring, String keyspace) {
        try (var session = CqlSession.builder()
                .addContactPoint(ring.contactPoint())
                .withLocalDatacenter(ring.datacenter())
                .withConfigLoader(DriverConfigLoader.programmaticBuilder()
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofMinutes(1))
                        .build())
                .build()) {
            schema(keyspace).forEach(session::execute);
        }
    }

    private static List<String> schema(String keyspace) {
        var config = ConfigFactory.parseMap(Map.of(
                PLUGIN + ".journal.keyspace",
                keyspace,
                PLUGIN + ".snapshot.keyspace",
                keyspace,
                "pekko.loglevel",
                "WARNING"));
        var system = ActorSystem.create("tables", config.withFallback(ConfigFactory.load()));
        try {
            var plugin = new KeyspaceAndTableStatements(system, PLUGIN, PluginSettings.apply(system));
            var statements = new ArrayList<String>();
            statements.add(plugin.createJournalKeyspaceStatement());
            statements.addAll(plugin.getCreateJournalTablesStatements());
            statements.addAll(plugin.getCreateSnapshotTablesStatements());
            statements.add("CREATE TABLE " + keyspace + ".offsets (tag text PRIMARY KEY, place timeuuid)");
            return statements;
        } finally {
            system.terminate();
        }
    }

    private void printTable() {
        System.out.println("| | Parvi | Pekko with tags | ratio |\n|---|--:|--:|--:|");
        printRow("commands/s, clients that route", plain, "routed, parvi", "balanced, pekko", RATE);
        printRow("commands/s, behind a load balancer", plain, "balanced, parvi", "balanced, pekko", RATE);
        printRow("with a projection, clients that route", projected, "routed, projecting", "balanced, pekko", RATE);
        printRow(
                "with a projection, behind a load balancer",
                projected,
                "balanced, projecting",
                "balanced, pekko",
                RATE);
        System.out.println("| median delay of that projection, ms | " + delay("balanced, projecting") + " | "
                + delay("balanced, pekko") + " | |");
        printRow("new entities/s", plain, "new entities, parvi", "new entities, pekko", RATE);
        printRow("median ms, one client", plain, "one client, parvi", "one client, pekko", LATENCY);
        System.out.println("| commands/s, if Pekko writes no tags | " + plain.median("balanced, parvi", RATE) + " | "
                + plain.median("untagged, pekko", RATE) + " | "
                + plain.ratio("balanced, parvi", "untagged, pekko", RATE) + " |");
        System.out.println("delay of the projection with clients that route: " + delay("routed, projecting") + " ms");
        if (earlier == null) return;
        for (var load : List.of("routed", "balanced", "new entities"))
            System.out.println(load + ", of the earlier release's rate: "
                    + plain.ratio(load + ", parvi", load + ", earlier", RATE));
        System.out.println("one client, of the earlier release's time: "
                + plain.ratio("one client, parvi", "one client, earlier", LATENCY));
    }

    private static void printRow(String title, Rounds rounds, String own, String other, String figure) {
        System.out.println("| "
                + String.join(
                        " | ",
                        title,
                        rounds.median(own, figure),
                        rounds.median(other, figure),
                        rounds.ratio(own, other, figure))
                + " |");
    }

    private String delay(String name) {
        var all = delays.getOrDefault(name, List.of());
        return Report.rounded(
                all.stream().sorted().skip(all.size() / 2).findFirst().orElseThrow());
    }
}
