package dev.parvi.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Passes the output of each node through a pipe, as a container runtime does. Its reader stands still while a file exists. */
@NullMarked
final class LogPipes implements AutoCloseable {
    private static final String THROUGH_PIPE = """
            exec "$@" > >(while IFS= read -r line; do while [ -e "$0" ]; do sleep 0.1; done; printf '%s\\n' "$line"; done) 2>&1""";

    private final Path folder;
    private final Set<String> blocked = ConcurrentHashMap.newKeySet();

    LogPipes(Path folder) {
        this.folder = folder;
    }

    /** Returns what this machine lacks, or an empty string. */
    static String missing() {
        var missing = Needs.PROCESSES.missing();
        return !missing.isEmpty() || SystemCommand.succeeds("bash", "--version") ? missing : "bash";
    }

    /** Returns the command that starts the JVM of the node, which keeps its process id. */
    List<String> launcherOf(String node) {
        return List.of("bash", "-c", THROUGH_PIPE, markOf(node).toString());
    }

    void block(String node) {
        blocked.add(node);
        try {
            Files.writeString(markOf(node), "");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void unblock(String node) {
        blocked.remove(node);
        try {
            Files.deleteIfExists(markOf(node));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Path markOf(String node) {
        return folder.toAbsolutePath().resolve("blocked-log-" + node);
    }

    /** The readers of nodes that have ended would otherwise wait for ever. */
    @Override
    public void close() {
        blocked.forEach(this::unblock);
    }
}
