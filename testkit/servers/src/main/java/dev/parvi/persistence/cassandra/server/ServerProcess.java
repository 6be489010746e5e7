package dev.parvi.persistence.cassandra.server;

import dev.parvi.core.startup.LogTail;
import dev.parvi.core.startup.StartWait;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The process of one server, with its folder. It can be started again after its end. */
final class ServerProcess {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** How long a start may make no progress. If the process ends, the start fails at once. */
    private static final Duration START_MAX = Duration.ofMinutes(10);

    private static final String READY = "Startup complete";

    /**
     * Ignores Ctrl-C in the terminal, because the parent process decides when the server ends. In a session of its own, a server gets one share of
     * the processors, however many threads it has.
     */
    private static final List<String> IGNORE_INTERRUPT =
            List.of("sh", "-c", "trap '' INT; exec $(command -v setsid) \"$@\"", "parvi-cassandra");

    private final int number;
    private final InetSocketAddress address;
    private final Path folder;
    private final Path home;
    private final String classPath;
    private final CassandraOptions options;
    private final String yaml;

    private record Run(Process process, ServerLog log, long startedNanos) {}

    private volatile @Nullable Run run;

    ServerProcess(int number, RingLayout ring, Path folder, Path home, String classPath, CassandraOptions options) {
        this.number = number;
        this.address = new InetSocketAddress(RingLayout.host(number), ring.nativePort());
        this.folder = folder.toAbsolutePath().resolve("node-" + number);
        this.home = home;
        this.classPath = classPath;
        this.options = options;
        this.yaml = CassandraYaml.of(number, ring, options);
    }

    InetSocketAddress address() {
        return address;
    }

    /** Starts the process without waiting for it. */
    void launch() {
        if (System.getProperty("os.name", "").startsWith("Windows"))
            throw new CassandraFailure("Cassandra does not run on Windows: use WSL.");
        var log = logFile();
        try {
            Files.createDirectories(log.getParent());
            Files.createDirectories(folder.resolve("temporary"));
            Files.writeString(folder.resolve("cassandra.yaml"), yaml);
            Files.writeString(folder.resolve("logback.xml"), ServerLog.logback(log));
            var entries = ServerLog.from(log);
            // Adds the output of the JVM to the log.
            var builder = new ProcessBuilder(new ArrayList<>(IGNORE_INTERRUPT))
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.command().addAll(JavaCommand.of(home, classPath, folder, options));
            builder.environment().putAll(options.environments().getOrDefault(number, Map.of()));
            run = new Run(builder.start(), entries, System.nanoTime());
        } catch (IOException e) {
            throw new CassandraFailure("Cassandra cannot be started in " + folder + ": " + e.getMessage() + ".");
        }
    }

    /** Waits until clients can connect, and returns a progress message. */
    String awaitServing() {
        await(READY, "accept clients");
        var seconds =
                Duration.ofNanos(System.nanoTime() - current().startedNanos).toMillis() / 1000.0;
        return String.format(Locale.ROOT, "node %d accepts clients after %.1f s", number, seconds);
    }

    /** Waits until this node knows that all others are up, and knows their tokens. It may learn one before the other. */
    void awaitSeen(RingLayout ring) {
        ring.hosts().filter(host -> !host.equals(address.getHostString())).forEach(host -> {
            var node = "/" + host + ":" + ring.storagePort();
            await(node + " is now UP", "see " + host);
            await(node + " state NORMAL, token", "learn the tokens of " + host);
        });
    }

    private void await(String text, String what) {
        var start = StartWait.of(current().process, START_MAX);
        while (!current().log.contains(text)) {
            if (!isAlive())
                throw new CassandraFailure("Node " + number + " of Cassandra ended with "
                        + current().process.exitValue() + " while starting: "
                        + log().lastError().orElse("it logged no error") + "; see " + logFile() + ".");
            var reason = start.whyGiveUp();
            if (reason.isPresent())
                throw new CassandraFailure("Node " + number + " of Cassandra did not " + what + ", and " + reason.get()
                        + "; see " + logFile() + ".");
            start.dueReport()
                    .ifPresent(report -> LoggerFactory.getLogger(CassandraServers.class)
                            .warn("Node {} of Cassandra {}; {}", number, report, LogTail.describe(logFile())));
            pause();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_INTERVAL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CassandraFailure("Interrupted while Cassandra was starting.");
        }
    }

    boolean isAlive() {
        var last = run;
        return last != null && last.process.isAlive();
    }

    long pid() {
        return current().process.pid();
    }

    ServerLog log() {
        return current().log;
    }

    void kill() {
        current().process.destroyForcibly();
        awaitStopped(Duration.ofSeconds(10));
    }

    /** Thaws the process first, because a frozen one does not react to the signal. */
    void askToStop() {
        if (!isAlive()) return;
        signal("CONT");
        current().process.destroy();
    }

    void awaitStopped(Duration atMost) {
        if (!isAlive()) return;
        var process = current().process;
        try {
            if (process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)) return;
            process.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /** Uses the {@code kill} of the shell, because not every system has the program. */
    void signal(String name) {
        try {
            var exit = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid())
                    .redirectErrorStream(true)
                    .start()
                    .waitFor();
            if (exit != 0 && isAlive()) throw new IllegalStateException("cannot send signal " + name + " to " + this);
        } catch (IOException e) {
            throw new IllegalStateException("cannot send signal " + name + " to " + this, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Run current() {
        var last = run;
        if (last == null) throw new IllegalStateException("node " + number + " was never started");
        return last;
    }

    private Path logFile() {
        return folder.resolve("logs").resolve("cassandra.log");
    }

    @Override
    public String toString() {
        return "node " + number + "  pid " + (run == null ? "-" : String.valueOf(pid())) + "  "
                + address.getHostString() + ":" + address.getPort();
    }
}
