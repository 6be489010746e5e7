package dev.parvi.bench;

import dev.parvi.bench.peers.Processes;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.ProcessNode.Jvm;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** A node as {@code parvi run} starts it, and its resource usage. */
final class MeasuredNode implements AutoCloseable {
    private static final int PREPARING_CLIENTS = 3;

    private final ProcessNode node;

    private MeasuredNode(ProcessNode node) {
        this.node = node;
    }

    /** Starts a node. Each setting has the form {@code key=value}. */
    static MeasuredNode start(Path data, List<String> settings) {
        return start(Processes.jvmOfNode(1), data, settings);
    }

    /** Starts a node with JVM options. */
    static MeasuredNode start(List<String> jvmOptions, Path data, List<String> settings) {
        return start(Jvm.own(jvmOptions), data, settings);
    }

    /** Starts a node in the given JVM. */
    static MeasuredNode start(Jvm jvm, Path data, List<String> settings) {
        var arguments = new ArrayList<String>();
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return new MeasuredNode(ProcessNode.start(jvm, data, arguments));
    }

    String url() {
        return node.url();
    }

    /** Repeats a request until it succeeds, and returns the time since the start of {@code java}. */
    Duration awaitAnswer(String method, String path, String body) {
        return node.awaitAnswer(method, url() + path, body);
    }

    void awaitReady() {
        node.awaitReady();
    }

    /** Sends one request and returns its duration. Throws unless it succeeds. */
    Duration timed(String method, String path, String body) {
        try {
            var before = System.nanoTime();
            var answer = TestNode.send(method, url() + path, body);
            var time = Duration.ofNanos(System.nanoTime() - before);
            if (answer.statusCode() / 100 != 2)
                throw new IllegalStateException(
                        method + " " + path + " returned " + answer.statusCode() + " " + answer.body());
            return time;
        } catch (IOException failure) {
            throw new UncheckedIOException(method + " " + path + " failed:\n" + node.logged(), failure);
        }
    }

    /** Runs a load on this node. Throws if a request fails. */
    Turn measure(Wrk requests, int connections, Duration time) {
        var turn = new LoadGenerator(connections, List.of(process())).send(requests, time);
        var failures = turn.result().failures();
        if (failures > 0) throw new IllegalStateException(failures + " requests failed:\n" + node.logged());
        return turn;
    }

    /** Prepares a measurement: sends this many deposits, each to the account for its number. */
    void deposit(int count, IntFunction<String> account) {
        new LoadGenerator(PREPARING_CLIENTS, List.of())
                .callEach(count, n -> timed("POST", "/account/" + account.apply(n) + "/deposit", "{\"amount\":1}"));
    }

    /** Returns the metrics in Prometheus format. */
    String metrics() {
        try {
            return TestNode.send("GET", node.managementUrl() + "/metrics", "").body();
        } catch (IOException failure) {
            throw new UncheckedIOException("/metrics failed", failure);
        }
    }

    /** Returns how often the threads of the process have slept so far. */
    long wakeUps() {
        try (var threads = Files.list(Path.of("/proc", "" + node.pid(), "task"))) {
            var sum = 0L;
            for (var thread : threads.toList())
                for (var line : Files.readAllLines(thread.resolve("status")))
                    if (line.startsWith("voluntary_ctxt_switches")) sum += Long.parseLong(line.replaceAll("\\D", ""));
            return sum;
        } catch (NoSuchFileException threadHasEnded) {
            return wakeUps();
        } catch (IOException failure) {
            throw new UncheckedIOException("the threads of the node cannot be read", failure);
        }
    }

    ProcessHandle process() {
        return ProcessHandle.of(node.pid()).orElseThrow();
    }

    /** Returns the size of all live objects in the node after a full garbage collection. */
    long liveBytes() {
        try {
            var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            var output = new ProcessBuilder(jcmd, "" + node.pid(), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .start()
                    .getInputStream()
                    .readAllBytes();
            var lines = new String(output, StandardCharsets.UTF_8).strip().split("\n");
            return Long.parseLong(lines[lines.length - 1].strip().split("\\s+")[2]);
        } catch (IOException failure) {
            throw new UncheckedIOException("the heap of the node cannot be read", failure);
        }
    }

    @Override
    public void close() {
        node.terminate();
    }
}
