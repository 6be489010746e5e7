package dev.parvi.evidence;

import dev.parvi.testkit.harness.Waits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Repeatedly causes all kinds of node failures under load, and prints what was lost and how long clients waited. */
@Command(
        name = "evidence",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Runs a drill for each kind of fault, and measures how long clients wait when a node"
                + " fails. Prints a page of documentation.")
public final class FailureSurvey implements Callable<Integer> {
    @Option(
            names = "--part",
            split = ",",
            defaultValue = "SAFETY,WAITS",
            description = "Parts to run: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private List<Part> parts = List.of();

    @Option(
            names = "--minutes",
            defaultValue = "5",
            description = "Duration of each drill (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--at-once",
            defaultValue = "2",
            description = "Number of parallel drills (default: ${DEFAULT-VALUE}).")
    private int atOnce;

    @Option(names = "--seed", defaultValue = "42", description = "Seed of the faults (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--fault",
            split = ",",
            description = "Kinds of faults, as listed by parvi drill --list. Default: all.")
    private List<String> faultKinds = List.of();

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description =
                    "Folder for the results of drills. Results of an earlier run with the same options are reused.")
    @Nullable
    private Path kept;

    @Option(
            names = "--runs",
            defaultValue = "10",
            description = "How often each node fails (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Option(names = "--only", split = ",", description = "Failures to measure: ${COMPLETION-CANDIDATES}. Default: all.")
    private List<Failure> only = Arrays.asList(Failure.values());

    @Option(
            names = "--rolls",
            defaultValue = "3",
            description = "Number of rolling restarts (default: ${DEFAULT-VALUE}).")
    private int rolls;

    @Option(
            names = "--observe",
            defaultValue = "15",
            description = "Seconds to measure after each failure (default: ${DEFAULT-VALUE}).")
    private int observationTime;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Additional settings of the nodes.")
    private List<String> settings = List.of();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new FailureSurvey()).execute(arguments));
    }

    /** The parts of the page. */
    enum Part {
        SAFETY,
        WAITS
    }

    @Override
    public Integer call() throws Exception {
        var page = new SurveyPage(spec.commandLine().getOut(), typed());
        page.begin();
        var isGood = !parts.contains(Part.SAFETY) || printSafety(page);
        if (parts.contains(Part.WAITS)) isGood &= printWaits(page);
        return isGood ? 0 : 1;
    }

    private boolean printSafety(SurveyPage page) throws IOException, InterruptedException {
        var folder = kept == null ? Files.createTempDirectory("parvi-evidence") : Files.createDirectories(kept);
        // The servers of the stores run as other users, which need access to this folder.
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        var chosen = FaultKinds.all().stream()
                .filter(faultKind -> faultKinds.isEmpty() || faultKinds.contains(faultKind.name()))
                .toList();
        var rows = new Safety(
                        folder,
                        Duration.ofSeconds(Math.round(60 * minutes)),
                        seed,
                        spec.commandLine().getErr())
                .run(chosen, atOnce);
        page.safety(rows, seed);
        var isGood = rows.stream().allMatch(Safety.Row::isGood);
        if (isGood && kept == null) delete(folder);
        else spec.commandLine().getErr().println("The results of the drills are in " + folder + ".");
        return isGood;
    }

    private boolean printWaits(SurveyPage page) throws Exception {
        var err = spec.commandLine().getErr();
        skipped().forEach(err::println);
        var folder = Files.createTempDirectory("parvi-evidence");
        Map<Failure, List<Waits>> failures = new EnumMap<>(Failure.class);
        List<Waits> rolling = new ArrayList<>();
        try (var measuredCluster = MeasuredCluster.start(folder, arguments())) {
            for (var run = 0; run < runs; run++) {
                for (var failure : possible()) {
                    var waits = measuredCluster.measure(failure, Duration.ofSeconds(observationTime));
                    failures.computeIfAbsent(failure, none -> new ArrayList<>()).add(waits);
                    print(err, failure.title(), waits);
                }
            }
            for (var roll = 0; roll < rolls; roll++) {
                rolling.add(measuredCluster.roll());
                print(err, "rolling restart", rolling.get(roll));
            }
            var verdict = measuredCluster.judge();
            err.println(verdict);
            verdict.sentences().forEach(err::println);
            page.waits(failures, rolling, skipped());
            return verdict.holds();
        } finally {
            delete(folder);
        }
    }

    private List<Failure> possible() {
        return only.stream().filter(failure -> failure.missing().isEmpty()).toList();
    }

    /** Returns a sentence for each failure that this machine cannot simulate. */
    private List<String> skipped() {
        return only.stream()
                .filter(failure -> !failure.missing().isEmpty())
                .map(failure -> "Skipped, not passed: " + failure.title() + "; it needs " + failure.missing() + ".")
                .toList();
    }

    private String typed() {
        return String.join(" ", spec.commandLine().getParseResult().originalArgs());
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        for (var setting : settings) arguments.addAll(List.of("--set", setting));
        return arguments;
    }

    private static void print(PrintWriter err, String title, Waits waits) {
        err.printf(
                Locale.ROOT,
                "%-34s %6d requests, %3d failed, worst answer %5d ms, longest gap %5d ms  %s%n",
                title,
                waits.requests(),
                waits.failed(),
                waits.worst().toMillis(),
                waits.gap().toMillis(),
                waits.example());
        err.flush();
    }

    private static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        }
    }
}
