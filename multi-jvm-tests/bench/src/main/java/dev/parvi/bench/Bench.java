package dev.parvi.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command that runs a benchmark. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        subcommands = {Survey.class, ClusterBench.class, PekkoBench.class, FaultBench.class, PeersBench.class},
        description = "Measures Parvi, alone and beside other products.")
public final class Bench {

    public static void main(String[] arguments) {
        // With two cores, the JDK's HTTP client would complete all responses on one thread.
        if (Runtime.getRuntime().availableProcessors() <= 2)
            System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
        // Drivers and clients run in this process and log too much by default.
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) root.setLevel(Level.WARN);
        System.exit(new CommandLine(new Bench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        }
    }
}
