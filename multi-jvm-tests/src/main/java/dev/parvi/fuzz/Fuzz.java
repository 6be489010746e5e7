package dev.parvi.fuzz;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs one target for a number of inputs. Exits with 0 if there is no finding. Otherwise Jazzer has printed the finding and stored the
 * input.
 */
@Command(
        name = "fuzz",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Sends random requests to a node, or random messages through its codecs, guided by coverage.")
public final class Fuzz implements Callable<Integer> {
    private static final String JAZZER = "com.code_intelligence.jazzer.Jazzer";

    enum Target {
        /** Sends requests to a node with the samples. */
        edge(HttpTarget.class),
        /** Compares Parvi's codecs with those of protobuf. */
        codec(CodecTarget.class);

        private final Class<?> type;

        Target(Class<?> type) {
            this.type = type;
        }
    }

    @Parameters(paramLabel = "TARGET", description = "One of: ${COMPLETION-CANDIDATES}.")
    private Target target = Target.edge;

    @Option(names = "--inputs", defaultValue = "1000000", description = "Number of inputs (default: ${DEFAULT-VALUE}).")
    private long inputs;

    @Option(names = "--seconds", defaultValue = "3600", description = "Maximum duration (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--seed",
            defaultValue = "0",
            description = "Seed of the random numbers; 0 for a new one in each run.")
    private long seed;

    @Option(
            names = "--findings",
            defaultValue = "findings",
            description = "Folder for inputs that caused a finding (default: ${DEFAULT-VALUE}).")
    private Path findings = Path.of("findings");

    @Option(
            names = "--canary",
            hidden = true,
            description = "A word that counts as a finding, to verify that findings are reported.")
    private String canary = "";

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Fuzz()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Files.createDirectories(findings);
        var folder = Files.createTempDirectory("parvi-fuzz");
        try {
            return new ProcessBuilder(command(folder))
                    .directory(folder.toFile())
                    .inheritIO()
                    .start()
                    .waitFor();
        } finally {
            delete(folder);
        }
    }

    private List<String> command(Path folder) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-Dparvi.fuzz.folder=" + folder));
        if (!canary.isEmpty()) command.add("-Dparvi.fuzz.canary=" + canary);
        command.addAll(List.of("-cp", absolute(System.getProperty("java.class.path")), JAZZER));
        command.add("--target_class=" + target.type.getName());
        command.add("--instrumentation_includes=dev.parvi.**");
        command.add("--instrumentation_excludes=dev.parvi.samples.**:dev.parvi.fuzz.**");
        // The target connects to the node, which this sanitizer would report.
        command.add("--disabled_hooks=com.code_intelligence.jazzer.sanitizers.ServerSideRequestForgery");
        command.add("--reproducer_path=" + findings.toAbsolutePath());
        command.addAll(List.of("-runs=" + inputs, "-max_total_time=" + seconds, "-seed=" + seed, "-max_len=1024"));
        command.addAll(List.of("-artifact_prefix=" + findings.toAbsolutePath() + "/", "-rss_limit_mb=0"));
        return command;
    }

    /** Returns the class path with absolute paths, because the target runs in another folder. */
    private static String absolute(String classPath) {
        var entries = new ArrayList<String>();
        for (var entry : classPath.split(File.pathSeparator, -1))
            entries.add(Path.of(entry).toAbsolutePath().toString());
        return String.join(File.pathSeparator, entries);
    }

    private static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        }
    }
}
