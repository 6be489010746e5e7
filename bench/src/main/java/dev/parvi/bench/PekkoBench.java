package dev.parvi.bench;

import com.typesafe.config.ConfigFactory;
import dev.parvi.bench.peers.AccountCluster;
import dev.parvi.bench.peers.PeerRequest;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares three nodes on Cassandra with the same libraries used by hand. The peers run one after the other, and then in the opposite order. */
@Command(
        name = "pekko",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares three nodes on Cassandra with plain Pekko.")
final class PekkoBench implements Callable<Integer> {
    static final int CONNECTIONS = 96;
    private static final int ACCOUNTS = 1_000;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = "parvi,pekko,pekko+tags,parvi+projection,pekko+projection",
            description = "Also earlier and earlier+projection (default: ${DEFAULT-VALUE}).")
    private List<String> peers = List.of();

    @Option(names = "--earlier", paramLabel = "DIR", description = "The installation of an earlier release.")
    private @Nullable Path earlier;

    @Option(names = "--rounds", defaultValue = "2", description = "Runs of each peer (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Seconds per load; six of them precede the warm one (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--failover",
            paramLabel = "ACCOUNTS",
            description = "Measure only the loss of a node, with this many accounts.")
    private int failover;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (var peer : peers)
            if (!peer.matches("pekko\\+tags|(parvi|pekko|earlier)(\\+projection)?")
                    || peer.startsWith("earlier") && earlier == null)
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "--peers has " + peer + ", which is unknown or needs --earlier");
        var folder = Files.createTempDirectory("parvi-bench");
        try (var ring = CassandraServers.start(1, folder.resolve("ring"), System.out::println)) {
            var order = new ArrayList<>(peers);
            for (var round = 0; round < rounds; round++, Collections.reverse(order))
                for (var peer : order) run(peer, ring, folder);
            report.ranges().forEach(System.out::println);
            if (failover == 0) printSummary();
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void run(String peer, CassandraServers ring, Path folder) throws IOException, InterruptedException {
        var keyspace = "run" + report.measurements().size();
        var projects = peer.endsWith("+projection");
        try (var cluster = new AccountCluster(folder.resolve(keyspace), ring, keyspace)) {
            if (peer.startsWith("pekko")) {
                createTables(ring, keyspace);
                cluster.startPekko(peer.contains("+"), projects);
            } else
                cluster.startParvi(
                        peer.startsWith("parvi")
                                ? System.getProperty("java.class.path")
                                : Stream.of("lib", "samples", "samples/lib")
                                        .map(jars -> earlier + "/" + jars + "/*")
                                        .collect(Collectors.joining(File.pathSeparator)),
                        projects);
            if (failover > 0) {
                print(new Failover(cluster, failover).run("failover, " + peer));
                return;
            }
            var load = new Load(cluster, ring.nodes().get(0).pid(), new WrkRun(folder));
            print(load.run("start, " + peer, CONNECTIONS, ACCOUNTS, 3 * seconds));
            print(load.run("early, " + peer, CONNECTIONS, ACCOUNTS, seconds));
            load.run("", CONNECTIONS, ACCOUNTS, 2 * seconds);
            var projected = cluster.projected();
            var warm = load.run("warm, " + peer, CONNECTIONS, ACCOUNTS, seconds);
            print(projects ? warm.with("projected per s", (double) (cluster.projected() - projected) / seconds) : warm);
            if (projects) return;
            print(load.run("one client, " + peer, 1, ACCOUNTS, (seconds + 1) / 2));
            print(load.run("new entities, " + peer, CONNECTIONS, Integer.MAX_VALUE, (seconds + 1) / 2));
            print(load.rest("idle, " + peer, seconds));
        }
    }

    static void createTables(CassandraServers ring, String keyspace) {
        var stock = CassandraBench.STOCK;
        var config = ConfigFactory.parseMap(
                Map.of(stock + ".journal.keyspace", keyspace, stock + ".snapshot.keyspace", keyspace));
        try (var session = DriverWriter.session(ring)) {
            JournalWriter.createTables(session, stock, config.withFallback(CassandraBench.config(ring, "")));
            JournalWriter.execute(
                    session, "CREATE TABLE " + keyspace + ".offsets (tag text PRIMARY KEY, place timeuuid)");
        }
    }

    private void printSummary() {
        System.out.println("| | Parvi | Pekko with tags | Pekko without tags |\n|---|--:|--:|--:|");
        printRow("commands/s, warm", "warm", "per s");
        printRow("commands/s, after " + 3 * seconds + " s of load", "early", "per s");
        System.out.println("| commands/s, with a projection | " + report.range("warm, parvi+projection", "per s")
                + " | " + report.range("warm, pekko+projection", "per s") + " | |");
        printRow("new entities/s", "new entities", "per s");
        printRow("median ms, one client", "one client", "p50 ms");
        printRow("% of a core, idle", "idle", "nodes %");
    }

    private void printRow(String title, String load, String figure) {
        System.out.println(Stream.of("parvi", "pekko+tags", "pekko")
                .map(peer -> report.range(load + ", " + peer, figure))
                .collect(Collectors.joining(" | ", "| " + title + " | ", " |")));
    }

    private void print(Measurement measurement) {
        System.out.println("  " + report.add(measurement));
    }

    private record Load(AccountCluster cluster, long server, WrkRun wrk) {
        /** Divides the connections among the nodes. */
        Measurement run(String name, int connections, int accounts, int seconds) {
            var urls = cluster.urls().stream().limit(connections).toList();
            var ofNodes = nodeMicros();
            var ofServer = serverMicros();
            var runs = urls.stream()
                    .map(url -> CompletableFuture.supplyAsync(
                            () -> wrk.run(
                                    url,
                                    PeerRequest.DEPOSIT,
                                    connections / urls.size(),
                                    accounts,
                                    "k",
                                    Duration.ofSeconds(seconds),
                                    WrkRun.Kind.COMMAND.keyHeaders()),
                            task -> new Thread(task).start()))
                    .toList();
            var results = runs.stream().map(CompletableFuture::join).toList();
            var failed = results.stream().mapToLong(WrkRun.Result::failures).sum();
            var done = Math.max(
                    1, results.stream().mapToLong(WrkRun.Result::requests).sum() - failed);
            return Measurement.of(name)
                    .with("per s", (double) done / seconds)
                    .with("p50 ms", results.get(0).p50().toNanos() / 1e6)
                    .with("nodes us", (nodeMicros() - ofNodes) / done)
                    .with("server us", (serverMicros() - ofServer) / done)
                    .with("failed", (double) failed);
        }

        Measurement rest(String name, int seconds) throws InterruptedException {
            Thread.sleep(1_200L * seconds);
            var ofNodes = nodeMicros();
            var ofServer = serverMicros();
            Thread.sleep(1_000L * seconds);
            return Measurement.of(name)
                    .with("nodes %", (nodeMicros() - ofNodes) / 1e4 / seconds)
                    .with("server %", (serverMicros() - ofServer) / 1e4 / seconds);
        }

        private double nodeMicros() {
            return ProcessorTime.withDescendants(cluster.nodes()).toNanos() / 1e3;
        }

        private double serverMicros() {
            return ProcessorTime.of(server).toNanos() / 1e3;
        }
    }
}
