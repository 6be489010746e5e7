package dev.parvi.bench;

import dev.parvi.bench.meters.Meters;
import dev.parvi.bench.peers.PeerRequest;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures whether the storage of a type with retention levels off, and what its removals cost. */
@Command(
        name = "retention",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Loads a type that keeps its events for ten seconds, and the same type without retention.")
final class RetentionBench implements Callable<Integer> {
    private static final int CONNECTIONS = 64;
    private static final int ENTITIES = 1_000;
    private static final int COMPARED_TURNS = 3;

    @Option(names = "--store", description = "postgres, cassandra or a URL (default: the embedded store).")
    private @Nullable String store;

    @Option(
            names = "--turns",
            defaultValue = "10",
            description = "The number of turns with retention (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(names = "--seconds", defaultValue = "10", description = "Seconds per turn (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException {
        var folder = Files.createTempDirectory("parvi-bench");
        try {
            try (var started = StartedStore.of(store, folder);
                    var node = MeasuredNode.start(
                            folder.resolve("data"),
                            settings(started, folder, List.of(Meters.Bounded.class, Meters.Unbounded.class)))) {
                node.awaitReady();
                measure(new WrkRun(folder), node, started, folder.resolve("data/parvi.db"));
            }
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    /** The jar only names the classes, which are on the class path. */
    static List<String> settings(StartedStore started, Path folder, List<Class<?>> classes) throws IOException {
        var jars = Files.createDirectory(folder.resolve("jars"));
        try (var jar = new JarOutputStream(Files.newOutputStream(jars.resolve("meters.jar")))) {
            for (var base : List.of(Entity.class, EventConsumer.class)) {
                jar.putNextEntry(new JarEntry("META-INF/services/" + base.getName()));
                for (var each : classes)
                    if (base.isAssignableFrom(each))
                        jar.write((each.getName() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
        return Stream.concat(started.settings().stream(), Stream.of("parvi.node.entities=[\"" + jars + "\"]"))
                .toList();
    }

    /** The type without retention comes first, so that no removal runs beside it. Its first turns warm the node up. */
    private void measure(WrkRun load, MeasuredNode node, StartedStore started, Path file) throws IOException {
        var plain = new ArrayList<Turn>();
        for (var n = 0; n < 2 * COMPARED_TURNS; n++) {
            System.err.println("loading the type without retention");
            if (n < COMPARED_TURNS) send(load, node, "unbounded");
            else plain.add(node.measure(() -> send(load, node, "unbounded")));
        }
        var bounded = new ArrayList<Turn>();
        var before = diskBytes(started, file);
        for (var n = 1; n <= turns; n++) {
            bounded.add(node.measure(() -> send(load, node, "bounded")));
            var size = node.storageOf("bounded");
            var line = Measurement.of("after " + n * seconds + " s")
                    .with("commands", bounded.get(n - 1).result().requests())
                    .with("events", size.getEvents())
                    .with("MB of events", size.getBytes() / 1e6);
            print(before == 0 ? line : line.with("MB more on disk", (diskBytes(started, file) - before) / 1e6));
        }
        print(Turn.medians("without retention", plain));
        print(Turn.medians("with retention", bounded.subList(Math.max(0, turns - COMPARED_TURNS), turns)));
    }

    /** Returns 0 for Cassandra, whose files shrink only days after a removal. */
    private static long diskBytes(StartedStore started, Path file) throws IOException {
        if (started.bytes() != null) return started.bytes().getAsLong();
        return Files.exists(file) ? Files.size(file) : 0;
    }

    private WrkRun.Result send(WrkRun load, MeasuredNode node, String type) {
        var request = new PeerRequest("POST", "/" + type + "/{key}/add", PeerRequest.DEPOSIT.body());
        return load.run(
                node.url(),
                request,
                CONNECTIONS,
                ENTITIES,
                "",
                Duration.ofSeconds(seconds),
                List.of("Idempotency-Key: {timed}"));
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }
}
