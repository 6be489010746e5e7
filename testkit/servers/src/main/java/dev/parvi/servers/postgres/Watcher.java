package dev.parvi.servers.postgres;

import dev.parvi.servers.UnixProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** A process that waits for the end of this one, and then stops a server and removes its folder. It does nothing if it is closed first. */
final class Watcher implements AutoCloseable {
    /**
     * A frozen server is resumed first, because it would not react to the signal. On SIGQUIT, the server kills processes that do not end,
     * and removes its file last. Its process may then remain as a zombie.
     */
    private static final String WATCH = """
            read -r closed && exit
            server=$(head -n 1 "$1/data/postmaster.pid") && kill -CONT "$server" && kill -QUIT "$server"
            for attempt in $(seq 150); do
              [ -e "$1/data/postmaster.pid" ] && kill -0 "$server" || break
              sleep 0.1
            done
            rm -rf "$1"
            """;

    private final Process process;

    private Watcher(Process process) {
        this.process = process;
    }

    static Watcher over(Path folder) {
        var shell = new ProcessBuilder(
                UnixProcesses.detached(List.of("sh", "-c", WATCH, "parvi-postgres", folder.toString())));
        shell.redirectOutput(ProcessBuilder.Redirect.DISCARD);
        return new Watcher(PostgresPrograms.begun(shell));
    }

    /** Ends the watcher without further action. */
    @Override
    public void close() {
        try (var input = process.getOutputStream()) {
            input.write('\n');
        } catch (IOException gone) {
            throw new UncheckedIOException("the watcher of a server has already ended", gone);
        }
    }
}
