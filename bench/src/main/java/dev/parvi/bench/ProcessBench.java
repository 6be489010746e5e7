package dev.parvi.bench;

import dev.parvi.bench.meters.Meters;
import dev.parvi.bench.meters.RoundEntity;
import dev.parvi.bench.peers.Processes;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how the time of a process grows with its calls, and what many waiting processes and a large fan-out need of a small heap. */
@Command(
        name = "processes",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Runs long processes, a fan-out and many sleeping processes in a heap of 512 MB.")
final class ProcessBench implements Callable<Integer> {
    private static final int SENDERS = 32;

    @Option(names = "--store", description = "postgres, cassandra or a URL (default: the embedded store).")
    private @Nullable String store;

    @Option(
            names = "--count",
            defaultValue = "100000",
            description = "Visited entities and sleeping processes (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--calls",
            split = ",",
            defaultValue = "100,1000",
            description = "The calls of the long processes (default: ${DEFAULT-VALUE}).")
    private List<Integer> lengths = List.of();

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException {
        var folder = Files.createTempDirectory("parvi-bench");
        var jvm = Stream.concat(
                        Processes.jvmOfNode(1).stream().filter(option -> !option.matches("-Xm[sxn].*")),
                        Stream.of("-Xmx512m"))
                .toList();
        var classes = List.of(Meters.Unbounded.class, Meters.Listed.class, Meters.Round.class, RoundEntity.class);
        try (var started = StartedStore.of(store, folder);
                var node = MeasuredNode.start(
                        jvm, folder.resolve("data"), RetentionBench.settings(started, folder, classes))) {
            node.awaitReady();
            measure(node);
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void measure(MeasuredNode node) {
        run(
                node,
                "warm",
                "{\"commands\": N, \"steps\": N, \"sleeps\": 10, \"sleepMillis\": 1}"
                        .replace("N", "" + Collections.max(lengths)));
        for (var kind : List.of("commands", "steps", "sleeps")) {
            var line = Measurement.of(kind + " in a row");
            for (var calls : lengths)
                line.with(
                        calls + " in s",
                        run(node, kind + calls, "{\"" + kind + "\": " + calls + ", \"sleepMillis\": 1}"));
            System.out.println(report.add(line));
        }
        var sleep = "{\"sleeps\": 1, \"sleepMillis\": 86400000}";
        var begun = System.nanoTime();
        repeat("starting processes", n -> post(node, "s" + n, sleep, "Prefer", "respond-async"));
        repeat("waiting until all sleep", n -> awaitSleep(node, "s" + n));
        System.out.println(report.add(Measurement.of("sleeping")
                .with("processes", count)
                .with("s", (System.nanoTime() - begun) / 1e9)
                .with("heap MB", node.liveBytes() / 1e6)));
        repeat("creating entities", n -> node.timed("POST", "/listed/m" + n + "/add", "{\"amount\": 1}"));
        System.out.println(report.add(Measurement.of("fan-out")
                .with("entities", count)
                .with("s", run(node, "all", "{\"visitsAll\": true}"))));
    }

    /** Returns the seconds until its result. */
    private static double run(MeasuredNode node, String id, String tasks) {
        var begun = System.nanoTime();
        while (post(node, id, tasks, "Request-Timeout", "8") == 202) System.err.println(get(node, id));
        return (System.nanoTime() - begun) / 1e9;
    }

    private static void awaitSleep(MeasuredNode node, String id) {
        while (!get(node, id, "If-None-Match", "\"1\"", "Prefer", "wait=8").contains("sleep")) continue;
    }

    private void repeat(String what, IntConsumer request) {
        System.err.println(what);
        var threads = Executors.newFixedThreadPool(SENDERS);
        try {
            IntStream.range(0, SENDERS)
                    .mapToObj(first -> CompletableFuture.runAsync(
                            () -> IntStream.iterate(first, n -> n < count, n -> n + SENDERS)
                                    .forEach(request),
                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }
    }

    private static int post(MeasuredNode node, String id, String tasks, String... headers) {
        return send(node, "POST", id + "/run", tasks, headers).statusCode();
    }

    private static String get(MeasuredNode node, String id, String... headers) {
        return send(node, "GET", id, "", headers).body();
    }

    private static HttpResponse<String> send(
            MeasuredNode node, String method, String path, String body, String... headers) {
        try {
            var answer = TestNode.send(method, node.url() + "/round/" + path, body, headers);
            if (answer.statusCode() >= 400) throw new IOException(path + " has failed: " + answer.body());
            return answer;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
