package dev.parvi.scenarios;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A node that the command of some release runs. */
@NullMarked
final class CommandNode implements TestNode {
    private final Release release;
    private final Ports ports;
    private final Path log;
    private final List<String> arguments;
    private final Process process;
    private final long startedNanos = System.nanoTime();

    /** Starts the node with further arguments of {@code parvi run}. Does not wait until it is ready. */
    CommandNode(Release release, Ports ports, Path log, List<String> arguments) {
        this.release = release;
        this.ports = ports;
        this.log = log;
        this.arguments = arguments;
        var all = new ArrayList<>(List.of("run", "--stop-with-parent", "--set=parvi.node.port=" + ports.cluster()));
        all.addAll(List.of("--port=" + ports.http(), "--management-port=" + ports.management()));
        all.addAll(arguments);
        try {
            process = release.start(log, all);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public int exitCode() {
        return process.exitValue();
    }

    @Override
    public String url() {
        return "http://127.0.0.1:" + ports.http();
    }

    @Override
    public String managementUrl() {
        return "http://127.0.0.1:" + ports.management();
    }

    @Override
    public Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    @Override
    public Path log() {
        return log;
    }

    @Override
    public void kill() {
        // onExit watches the id, which another process may have got since this one has ended.
        if (process.isAlive()) process.destroyForcibly().onExit().join();
    }

    @Override
    public int terminate() {
        process.destroy();
        NodeApi.eventually().until(() -> !process.isAlive());
        return process.exitValue();
    }

    @Override
    public TestNode restart() {
        kill();
        return new CommandNode(release, ports, log, arguments);
    }
}
