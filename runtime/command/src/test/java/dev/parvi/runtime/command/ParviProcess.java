package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;

import dev.parvi.runtime.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.spi.ToolProvider;

/**
 * Starts the command as a process. Before the first one, another process archives the classes of a node; with that archive, all of them
 * need half the CPU time to start.
 *
 * <p>Source: JEP 350, archives of application classes that are written when a JVM ends.
 */
final class ParviProcess {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final List<String> LOADED = List.of("-cp", CLASS_PATH);
    private static final CompletableFuture<List<String>> ARCHIVED = CompletableFuture.supplyAsync(
                    ParviProcess::archive, task -> new Thread(task, "class-archive").start())
            .exceptionally(failure -> LOADED);

    private ParviProcess() {}

    static ChildJvm start(Path folder, String... arguments) {
        return ChildJvm.start(folder, ARCHIVED.join(), Parvi.class, arguments);
    }

    /** Returns false also for a zombie, which has no command. */
    static boolean isRunning(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    private static List<String> archive() {
        try {
            // Several processes run tests of this module at once.
            var name = "archive-" + ProcessHandle.current().pid();
            var folder = Files.createDirectories(Path.of("target", name).toAbsolutePath());
            var classPath = jars(folder);
            var archive = folder.resolve("node.jsa");
            var options = List.of("-XX:ArchiveClassesAtExit=" + archive, "-Xlog:disable", "-cp", classPath);
            var data = Files.createTempDirectory(folder, "data").toString();
            var run = "run --port 0 --management-port 0 --stop-when-ready --data " + data;
            try (var node = ChildJvm.start(folder, options, Parvi.class, run.split(" "))) {
                if (node.awaitExit(WAIT_MAX) != 0) return LOADED;
            }
            return List.of(
                    "-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off", "-cp", classPath);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    /** An archive has classes of jars only. */
    private static String jars(Path folder) {
        var jars = new ArrayList<String>();
        for (var entry : CLASS_PATH.split(File.pathSeparator)) {
            if (!Files.isDirectory(Path.of(entry))) {
                jars.add(entry);
                continue;
            }
            var jar = folder.resolve(jars.size() + ".jar").toString();
            ToolProvider.findFirst("jar")
                    .orElseThrow()
                    .run(System.out, System.err, "--create", "--no-compress", "--file", jar, "-C", entry, ".");
            jars.add(jar);
        }
        return String.join(File.pathSeparator, jars);
    }
}
