package dev.parvi.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.bench.WrkRun.Kind;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraOptions.CommitLogSync;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares appends to a real Cassandra with and without fencing, in the same run. */
@Command(
        name = "cassandra",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Starts a local Cassandra and compares writes with and without fencing.")
final class CassandraBench implements Callable<Integer> {
    static final String STOCK = "pekko.persistence.cassandra";

    private static final int HTTP_CLIENTS = 64;
    private static final int TURNS = 5;
    /** The first command of an entity acquires its partition, and the JVM needs a warm-up. Only later commands are measured. */
    private static final long TOUCHES_MIN = 5;

    @Option(
            names = "--nodes",
            split = ",",
            defaultValue = "1,3",
            description = "The cluster sizes (default: ${DEFAULT-VALUE}).")
    private List<Integer> rings = List.of();

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "1,16,64",
            description = "The numbers of clients (default: ${DEFAULT-VALUE}).")
    private List<Integer> clients = List.of();

    @Option(
            names = "--entities",
            defaultValue = "10000",
            description = "The number of entities (default: ${DEFAULT-VALUE}).")
    private int entities;

    @Option(
            names = "--commit-log",
            paramLabel = "SYNC",
            defaultValue = "GROUP",
            description = "When servers sync writes to disk: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private CommitLogSync commitLog = CommitLogSync.GROUP;

    @Option(names = "--http-only", description = "Only compare HTTP commands to plain inserts.")
    private boolean isHttpOnly;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException {
        var folder = Files.createTempDirectory("parvi-bench");
        // A slow machine must not cause errors. The timeouts of the clients are longer still.
        var patient = CassandraOptions.standard()
                .withCommitLogSync(commitLog)
                .with("write_request_timeout", "10s")
                .with("cas_contention_timeout", "10s");
        try {
            for (var nodes : rings)
                try (var ring =
                        CassandraServers.start(nodes, folder.resolve("ring-" + nodes), patient, System.out::println)) {
                    if (!isHttpOnly) measure(ring);
                    measureCommands(ring, folder);
                }
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void measure(CassandraServers ring) {
        var servers = ring.nodes().stream().map(CassandraServers.Node::pid).toList();
        var writers = new LinkedHashMap<String, Appends>();
        try {
            open(ring).forEach((name, writer) -> writers.put(name, new Appends(writer, entities, servers)));
            System.out.println("warming up");
            var warmUp = Duration.ofSeconds(2L * seconds);
            for (var appends : writers.values())
                for (var sent = 0.0; sent < TOUCHES_MIN * entities; )
                    sent += warmUp.toSeconds()
                            * appends.run("warm-up", 64, warmUp).figure("per s");
            var suffix = suffix(ring);
            for (var count : clients)
                writers.forEach((name, appends) ->
                        print(appends.run(name + " c=" + count + suffix, count, Duration.ofSeconds(seconds))));
            writers.forEach((name, appends) -> {
                if (name.startsWith("Parvi"))
                    print(appends.runHot(name + " hot c=64" + suffix, 64, Duration.ofSeconds(seconds)));
            });
        } finally {
            writers.values().forEach(Appends::close);
        }
    }

    /** Measures HTTP commands and plain inserts alternately, so that changes in the speed of the machine do not affect their ratio. */
    private void measureCommands(CassandraServers ring, Path folder) {
        var servers = ring.nodes().stream().map(CassandraServers.Node::pid).toList();
        var settings = List.of("parvi.persistence.store=" + url(ring) + "/http", "parvi.persistence.auto-migrate=on");
        try (var inserts = new Appends(DriverWriter.plainInsert(ring), entities, servers);
                var node = MeasuredNode.start(folder.resolve("node"), settings)) {
            node.awaitAnswer("GET", "/account/first", "");
            var load = new WrkRun(folder);
            var sent = 0L;
            // A node that has just started may refuse some of this load.
            for (var turn = 0; turn < TURNS || sent < TOUCHES_MIN * entities; turn++)
                sent += sendCommands(load, node).requests();
            inserts.run("warm-up", HTTP_CLIENTS, Duration.ofSeconds(2L * seconds));
            var inserted = 0.0;
            var commands = 0.0;
            var processor = Duration.ZERO;
            for (var turn = 0; turn < TURNS; turn++) {
                inserted += inserts.run("", HTTP_CLIENTS, Duration.ofSeconds(seconds))
                        .figure("per s");
                var before = node.processorTime();
                var result = sendCommands(load, node);
                if (result.failures() > 0) throw new IllegalStateException(result.failures() + " commands failed");
                processor = processor.plus(node.processorTime().minus(before).dividedBy(result.requests()));
                commands += result.rate();
            }
            print(Measurement.of("HTTP commands c=" + HTTP_CLIENTS + suffix(ring))
                    .with("per s", commands / TURNS)
                    .with("plain inserts per s", inserted / TURNS)
                    .with("of plain", commands / inserted)
                    .with("node CPU us", processor.toNanos() / 1e3 / TURNS));
        }
    }

    private WrkRun.Result sendCommands(WrkRun load, MeasuredNode node) {
        return load.run(node.url(), Kind.COMMAND, HTTP_CLIENTS, entities, "", Duration.ofSeconds(seconds));
    }

    private static String suffix(CassandraServers ring) {
        return ring.nodes().size() == 1 ? ", 1 node" : ", " + ring.nodes().size() + " nodes";
    }

    static String url(CassandraServers ring) {
        return "cassandra://" + ring.contactPoint().getHostString() + ":"
                + ring.contactPoint().getPort();
    }

    private static Map<String, MeasuredWriter> open(CassandraServers ring) {
        for (var keyspace : List.of("/store", "/journal")) EventStore.migrate(config(ring, keyspace));
        try (var session = DriverWriter.session(ring)) {
            JournalWriter.createTables(session, STOCK, config(ring, ""));
        }
        var writers = new LinkedHashMap<String, MeasuredWriter>();
        writers.put("plain insert", DriverWriter.plainInsert(ring));
        writers.put("conditional batch", DriverWriter.conditionalBatch(ring));
        writers.put("Parvi's store", new WatchedWriter(EventStoreWriter::new, config(ring, "/store")));
        writers.put(
                "Parvi's journal",
                new WatchedWriter(config -> new JournalWriter("parvi.journal", config), config(ring, "/journal")));
        writers.put("stock journal", new JournalWriter(STOCK + ".journal", config(ring, "")));
        return writers;
    }

    static Config config(CassandraServers ring, String keyspace) {
        var address =
                ring.contactPoint().getHostString() + ":" + ring.contactPoint().getPort();
        return ConfigFactory.parseMap(Map.of(
                        "parvi.persistence.store",
                        url(ring) + keyspace,
                        // Schema changes take long on three busy nodes.
                        "parvi.persistence.cassandra.request-timeout",
                        "15s",
                        "parvi.persistence.cassandra.resolve-timeout",
                        "30s",
                        STOCK + ".journal.replication-factor",
                        ring.nodes().size(),
                        "datastax-java-driver.basic.contact-points",
                        List.of(address),
                        "datastax-java-driver.basic.load-balancing-policy.local-datacenter",
                        ring.datacenter(),
                        "datastax-java-driver.basic.request.timeout",
                        "15s",
                        "pekko.loglevel",
                        "WARNING",
                        "pekko.log-dead-letters",
                        "off"))
                .withFallback(ConfigFactory.load());
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }
}
