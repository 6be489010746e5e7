package dev.parvi.bench;

import dev.parvi.bench.Wrk.Kind;
import dev.parvi.bench.peers.Processes;
import dev.parvi.client.ParviClient;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what a cluster adds: its first minute, its cost at rest, and processes whose steps cross nodes. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures the first minute of new nodes, the time of a transfer, and the cost of idle nodes.")
final class ClusterBench implements Callable<Integer> {
    private static final Duration STEP = Duration.ofSeconds(15);
    private static final Duration REST = Duration.ofSeconds(30);
    private static final Duration TRANSFER_MAX = Duration.ofMinutes(2);
    private static final Pattern TIME = Pattern.compile("\"time\":\"([^\"]+)\"");
    private static final int CONNECTIONS = 64;
    private static final int KEYS = 10_000;

    @Option(names = "--nodes", defaultValue = "3", description = "The number of nodes (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--store",
            defaultValue = "postgres",
            description = "postgres or cassandra, which start a server, or a URL (default: ${DEFAULT-VALUE}).")
    private String store = "";

    @Option(
            names = "--seconds",
            defaultValue = "60",
            description = "Seconds of load from the start (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--transfers",
            defaultValue = "200",
            description = "Transfers, one after the other (default: ${DEFAULT-VALUE}).")
    private int transfers;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();
    private final List<MeasuredNode> nodes = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Wrk.isInstalled()) {
            System.err.println("The benchmark needs wrk: apt-get install wrk");
            return 1;
        }
        var folder = Files.createTempDirectory("parvi-bench");
        try (var server = StartedStore.of(store, folder)) {
            try {
                var begun = System.nanoTime();
                start(nodes, count, folder.resolve("nodes"), server);
                print(Measurement.of("until all are ready").with("s", (System.nanoTime() - begun) / 1e9));
                load(nodes.get(0).url());
                if (count > 1 && store.equals("postgres")) compareWithOneNode(folder);
                if (transfers > 0) transfer(nodes.get(0));
                rest(server.transactions());
            } finally {
                nodes.forEach(MeasuredNode::close);
            }
            System.out.print(report.table());
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    /** The nodes warm up as in production. */
    private void start(List<MeasuredNode> started, int size, Path data, StartedStore server) {
        var settings = new ArrayList<>(server.settings());
        settings.addAll(List.of("parvi.node.warm-up=20s", "parvi.node.formation.nodes=" + size));
        for (var n = 0; n < size; n++) {
            started.add(MeasuredNode.start(Processes.jvmOfNode(count), data, settings));
            // Only one node at a time can create Cassandra's tables.
            if (n == 0) started.get(0).awaitAnswer("GET", "/openapi.json", "");
        }
        started.forEach(MeasuredNode::awaitReady);
    }

    /** The single node has a server of its own, and the same compiler as the others. */
    private void compareWithOneNode(Path folder) {
        var ofCluster = ProcessHandle.current().children().toList();
        var single = new ArrayList<MeasuredNode>();
        try (var server = StartedStore.of(store, folder)) {
            try {
                start(single, 1, folder.resolve("single"), server);
                var ofSingle = ProcessHandle.current()
                        .children()
                        .filter(child -> !ofCluster.contains(child))
                        .toList();
                var rounds = new Rounds();
                addClient(rounds, "one node", single, ofSingle);
                addClient(rounds, "cluster, client of all nodes", nodes, ofCluster);
                addClient(rounds, "cluster, client of one node", nodes.subList(0, 1), ofCluster);
                rounds.run(5);
                rounds.medians().forEach(this::print);
                rounds.requireNoFailure();
            } finally {
                single.forEach(MeasuredNode::close);
            }
        }
    }

    /** One client serves all turns, because it learns the owners of entities. */
    private void addClient(Rounds rounds, String name, List<MeasuredNode> through, List<ProcessHandle> servers) {
        var client = ParviClient.connect(
                through.stream().map(node -> URI.create(node.url())).toArray(URI[]::new));
        var load = new LoadGenerator(CONNECTIONS, servers);
        var deposits = new Deposits(List.of(client), "j", 1_000);
        var time = Duration.ofSeconds(Math.max(1, seconds / 20));
        load.repeat(deposits, time.multipliedBy(3));
        rounds.add(name, () -> load.repeat(deposits, time));
    }

    private void load(String url) {
        var commands = new Wrk(url, Kind.COMMAND.request(), KEYS, "k", Kind.COMMAND.keyHeaders());
        for (var at = 0L; at < seconds; at += STEP.toSeconds()) {
            var turn = new LoadGenerator(CONNECTIONS, processes()).send(commands, STEP);
            print(Turn.medians("commands from second " + at, List.of(turn))
                    .with("failed", turn.result().failures()));
        }
    }

    /** Measures from the first event of a transfer to its last, which are three steps apart. The first half only warms up. */
    private void transfer(MeasuredNode node) throws IOException, InterruptedException {
        var millis = new ArrayList<Long>();
        for (var n = 0; n < transfers; n++) {
            node.timed("POST", "/account/from" + n + "/deposit", "{\"amount\":1}");
            node.timed(
                    "POST",
                    "/transfer/t" + n + "/start",
                    "{\"from\":\"from" + n + "\",\"to\":\"to" + n + "\",\"amount\":1}");
            var times = TIME.matcher(awaitEnd(node.url() + "/transfer/t" + n + "/events"))
                    .results()
                    .map(time -> Instant.parse(time.group(1)))
                    .toList();
            if (n >= transfers / 2)
                millis.add(Duration.between(times.get(0), times.get(times.size() - 1))
                        .toMillis());
        }
        Collections.sort(millis);
        print(Measurement.of("a transfer from start to end")
                .with("p50 ms", millis.get(millis.size() / 2))
                .with("worst ms", millis.get(millis.size() - 1)));
    }

    private static String awaitEnd(String url) throws IOException, InterruptedException {
        var endNanos = System.nanoTime() + TRANSFER_MAX.toNanos();
        while (true) {
            Thread.sleep(50);
            var events = TestNode.send("GET", url, "").body();
            if (events.contains("STATUS_COMPLETED")) return events;
            if (System.nanoTime() - endNanos > 0)
                throw new IllegalStateException("the transfer has not ended: " + events);
        }
    }

    private void rest(@Nullable LongSupplier transactions) throws InterruptedException {
        Thread.sleep(REST.toMillis());
        var servers = ProcessHandle.current().children().toList();
        var before = transactions == null ? 0 : transactions.getAsLong();
        var all = LoadGenerator.processorTime(servers);
        var own = LoadGenerator.processorTime(processes());
        var wakeUps = wakeUps();
        Thread.sleep(REST.toMillis());
        own = LoadGenerator.processorTime(processes()).minus(own);
        all = LoadGenerator.processorTime(servers).minus(all);
        print(Measurement.of("idle, share of a core")
                .with("nodes %", 100.0 * own.toMillis() / REST.toMillis())
                .with("store %", 100.0 * all.minus(own).toMillis() / REST.toMillis()));
        print(Measurement.of("idle, wake-ups of a node")
                .with("per s", (double) (wakeUps() - wakeUps) / count / REST.toSeconds()));
        if (transactions != null)
            print(Measurement.of("idle, transactions")
                    .with("per s", (double) (transactions.getAsLong() - before) / REST.toSeconds()));
    }

    private long wakeUps() {
        return nodes.stream().mapToLong(MeasuredNode::wakeUps).sum();
    }

    private List<ProcessHandle> processes() {
        return nodes.stream().map(MeasuredNode::process).toList();
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }
}
