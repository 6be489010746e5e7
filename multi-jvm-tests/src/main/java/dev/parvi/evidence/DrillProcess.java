package dev.parvi.evidence;

import dev.parvi.testkit.drill.DrillCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs {@code parvi drill} in a separate JVM, as a user does. */
final class DrillProcess {
    private static final String CASSANDRA = "parvi.cassandra.lib";

    private DrillProcess() {}

    /**
     * Runs a drill and waits for its end. The folder keeps its output, its log and the data of a failure. If the folder already contains
     * the result of an earlier run, returns that result.
     */
    static DrillOutcome run(Path folder, String name, List<String> options) throws InterruptedException {
        var answer = folder.resolve(name + ".json");
        var log = folder.resolve(name + ".log");
        var known = answered(answer);
        if (!known.isBlank()) return DrillOutcome.of(known);
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                // The optimising compiler would take the processor from the nodes.
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-Dparvi.terminal=false",
                "-cp",
                System.getProperty("java.class.path"),
                DrillCommand.class.getName(),
                "--json",
                "--report",
                folder.resolve(name + ".html").toString()));
        command.addAll(options);
        Optional.ofNullable(System.getProperty(CASSANDRA))
                .ifPresent(lib -> command.add(1, "-D" + CASSANDRA + "=" + lib));
        try {
            var process = new ProcessBuilder(command)
                    .redirectOutput(answer.toFile())
                    .redirectError(log.toFile())
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
            var exit = process.waitFor();
            var json = answered(answer);
            if (json.isBlank())
                throw new IllegalStateException(
                        "the drill " + String.join(" ", options) + " produced no result:\n" + Files.readString(log));
            var outcome = DrillOutcome.of(json);
            if (exit != (outcome.passed() ? 0 : 1))
                throw new IllegalStateException("the drill ended with " + exit + " and reported " + json);
            return outcome;
        } catch (IOException failure) {
            throw new UncheckedIOException("the drill could not be run", failure);
        }
    }

    private static String answered(Path answer) {
        try {
            return Files.exists(answer) ? Files.readString(answer) : "";
        } catch (IOException failure) {
            throw new UncheckedIOException("the drill's result could not be read", failure);
        }
    }
}
