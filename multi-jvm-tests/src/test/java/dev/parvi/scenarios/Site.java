package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.cluster.StoreServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.rings.TemporaryRing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A store with its nodes and the {@code parvi} commands that run on it. Closing it ends them all. */
@NullMarked
final class Site implements AutoCloseable {
    private static final String STORE = "parvi.persistence.store";
    private static final Duration COMMAND_MAX = Duration.ofMinutes(8);

    private final Path folder;
    private final Map<String, String> settings = new HashMap<>();
    private final Deque<Runnable> closings = new ArrayDeque<>();
    private int commands;

    /** Skips the test if the machine lacks the server. */
    Site(TestStore kind, Path folder) throws IOException {
        assumeTrue(kind.missing().isEmpty(), kind.missing());
        this.folder = Files.createDirectories(folder);
        switch (kind) {
            case SQLITE -> settings.put(STORE, "sqlite:" + file());
            case CASSANDRA -> {
                settings.put(STORE, TemporaryRing.shared().freshUrl());
                EventStore.migrate(config());
            }
            // The feed of PostgreSQL waits for open transactions, also for those of another test's frozen node.
            case POSTGRES -> {
                var server = StoreServer.start(kind, folder, progress -> {});
                closings.push(server::close);
                settings.putAll(server.settings());
            }
        }
    }

    /** Returns the file of an SQLite store. */
    Path file() {
        return folder.resolve("parvi.db");
    }

    String url() {
        return settings.getOrDefault(STORE, "");
    }

    /** Lets the commands of this site open a store of another kind, for example with its password. */
    void addSettingsOf(Site other) {
        other.settings.forEach(settings::putIfAbsent);
    }

    EventStore open() {
        return EventStore.open(config());
    }

    private Config config() {
        return ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load());
    }

    TestCluster startNodes(int nodes) {
        return startNodes(nodes, List.of());
    }

    TestCluster startNodes(int nodes, List<String> arguments) {
        return owned(TestCluster.start(folder, nodes, withOptions(arguments)));
    }

    TestCluster startNodesInThisJvm(int nodes) {
        return startNodesInThisJvm(nodes, List.of());
    }

    TestCluster startNodesInThisJvm(int nodes, List<String> arguments) {
        return owned(TestCluster.startInOneJvm(folder, nodes, withOptions(arguments)));
    }

    private List<String> withOptions(List<String> arguments) {
        return Stream.concat(arguments.stream(), options().stream()).toList();
    }

    private TestCluster owned(TestCluster cluster) {
        closings.push(cluster::close);
        return cluster;
    }

    /** Runs a {@code parvi} command on this store in this JVM. It must succeed. */
    void execute(String... arguments) {
        Release.execute(withOptions(List.of(arguments)).toArray(String[]::new));
    }

    /** Starts a {@code parvi} command on this store as a process. */
    Run parvi(String... arguments) throws IOException {
        var log = folder.resolve(++commands + "-" + arguments[0] + ".log");

        var run = new Run(Release.current().start(log, withOptions(List.of(arguments))), log);
        closings.push(run::kill);
        return run;
    }

    List<String> options() {
        return settings.entrySet().stream().map(setting -> "--set=" + setting).toList();
    }

    @Override
    public void close() {
        while (!closings.isEmpty()) closings.pop().run();
    }

    /** A process of the {@code parvi} command. */
    record Run(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        /** Waits until a backup or a follower reports its first cut. */
        Run awaitCut() throws IOException {
            NodeApi.eventually()
                    .atMost(COMMAND_MAX)
                    .until(() -> !process.isAlive() || output().contains("has all commands until"));
            requireRunning();
            return this;
        }

        void requireRunning() throws IOException {
            assertThat(process.isAlive()).as(output()).isTrue();
        }

        /** Waits for the end with this exit code, and returns the output. */
        String awaitExit(int code) throws IOException, InterruptedException {
            assertThat(process.waitFor(COMMAND_MAX.toSeconds(), TimeUnit.SECONDS))
                    .as(output())
                    .isTrue();
            assertThat(process.exitValue()).as(output()).isEqualTo(code);
            return output();
        }

        /** @param signal {@code STOP} or {@code CONT} */
        void signal(String signal) {
            try {
                new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                        .start()
                        .onExit()
                        .join();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }
}
