package dev.parvi.testkit.drill;

import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.cassandra.server.CassandraFailure;
import dev.parvi.runtime.ask.SignInOptions;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.management.Json;
import dev.parvi.servers.postgres.PostgresServerFailure;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sun.misc.Signal;

/** The {@code parvi drill} command: random failures from a seed against a real cluster under load, with a verdict and a report. */
@Command(
        name = "parvi drill",
        description = "Causes random failures while clients write, and checks that nothing was lost.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Kills, freezes, stops and isolates nodes, and makes their disk fail or lose power. Resets",
            "consumers, restores the store, deletes entities and rolls out releases. At the end it",
            "repairs everything and compares the clients' answers with the journal. Some faults need root on",
            "Linux, and faults of the store need a server that the drill starts. Faults that are not possible",
            "are skipped and reported. Ctrl-C ends a drill early, with a verdict on the part that ran.",
            "",
            "Examples:",
            "  parvi drill --seed 42 --minutes 10",
            "  parvi drill --minutes 10 --entities ./jars --type room",
            "  parvi drill --minutes 10 --store postgres         starts a server, which fails as well",
            "  parvi drill --send 'deposit {\"amount\": 1}' --send 'withdraw {\"amount\": 1}'",
            "",
            "Exit codes: 0 no violation, 1 violation or crash, 2 invalid option or setting, 3 folder or store",
            "not usable."
        })
public final class DrillCommand implements Callable<Integer> {
    private static final int SENTENCES_SHOWN = 5;

    @Mixin
    private DrillOptions options = new DrillOptions();

    @Mixin
    private SignInOptions signIn = new SignInOptions();

    @Option(names = "--json", description = "Print the result as one JSON object, and progress to standard error.")
    private boolean json;

    @Option(names = "--list", description = "List the kinds of faults for --only, with their requirements, and exit.")
    private boolean list;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    public static void main(String[] arguments) {
        Parvi.executeAndExit(new DrillCommand(), arguments);
    }

    @Override
    public Integer call() throws InterruptedException {
        if (list) return list();
        LogSetup.installForAnswers();
        var report = options.report();
        var code = options.code();
        var folder = newFolder();
        var out = spec.commandLine().getOut();
        var console = new ConsoleReporter(json ? spec.commandLine().getErr() : out, LogSetup.isTerminal() && !json);
        var drill = prepared(code, folder, console);
        endOnSignals(drill, console);
        introduce(drill, console);
        var result = run(drill, folder);
        try {
            DrillReport.write(result, report);
        } catch (IOException unwritable) {
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE, "The report cannot be written: " + unwritable.getMessage() + ".");
        }
        conclude(result, report, console);
        if (json) out.println(toJson(result, report));
        out.flush();
        return (result.passed() ? StartFailure.Exit.OK : StartFailure.Exit.FAULT).code();
    }

    private int list() {
        var out = spec.commandLine().getOut();
        if (json) out.println(FaultKind.toJson());
        else for (var kind : FaultKind.values()) out.println(kind.line());
        out.flush();
        return StartFailure.Exit.OK.code();
    }

    /** Removes the folder if an option is wrong. */
    private Drill prepared(UserCode code, Path folder, ConsoleReporter console) {
        try {
            var arguments = spec.commandLine().getParseResult().originalArgs();
            var plan = options.toPlan(code.entities(), folder, arguments);
            return new Drill(plan, code, console, signIn.client(plan.config(), "parvi.http.tls"));
        } catch (StartFailure mistake) {
            remove(folder);
            throw mistake;
        }
    }

    private static DrillResult run(Drill drill, Path folder) throws InterruptedException {
        System.setProperty(ProcessNode.OWN_SESSIONS, "true");
        try {
            var result = drill.run();
            if (!result.passed() || drill.hasCrashes()) return result.keeping(folder);
            remove(folder);
            return result;
        } catch (UnusableStore failure) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(failure.getMessage()));
        } catch (CassandraFailure | PostgresServerFailure failure) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(failure.getMessage()));
        } catch (TestNode.NotStarted failure) {
            var message = String.valueOf(failure.getMessage());
            var why = message.lines()
                    .filter(line -> line.startsWith("parvi: "))
                    .reduce((first, second) -> second)
                    .map(line -> line.substring("parvi: ".length()))
                    .orElse(message.lines().findFirst().orElse(""));
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    "The nodes did not start: " + NodeSettings.sentence(why) + " Their logs are in " + folder + ".");
        }
    }

    private static void introduce(Drill drill, ConsoleReporter console) {
        var plan = drill.plan();
        console.print("Drill of " + String.join(", ", plan.requests().typeNames()) + ": seed " + plan.seed() + ", "
                + DrillLog.clock(plan.duration()) + ", " + plan.nodes() + " nodes, " + plan.clients() + " clients, "
                + plan.ids() + " entities of each type, on " + plan.store() + ".");
        drill.skipped().forEach(console::print);
    }

    private static void conclude(DrillResult result, Path report, ConsoleReporter console) {
        console.print("");
        console.print(result.sentence());
        examples(result.violations()).forEach(sentence -> console.print("  " + sentence));
        result.remarks().forEach(console::print);
        console.print("The report is " + report + ".");
        result.kept().forEach(kept -> console.print("Data and logs of the nodes are in " + kept + "."));
    }

    /** Returns the first violation of each kind, and further ones if there are few kinds. */
    private static List<String> examples(List<String> violations) {
        var firsts = new LinkedHashMap<String, String>();
        violations.forEach(sentence -> firsts.putIfAbsent(sentence.split(":", 2)[0], sentence));
        return Stream.concat(firsts.values().stream(), violations.stream())
                .distinct()
                .limit(Math.max(SENTENCES_SHOWN, firsts.size()))
                .toList();
    }

    /** The first signal ends the drill early with a result, the second at once. The nodes end with this process. */
    private static void endOnSignals(Drill drill, ConsoleReporter console) {
        for (var name : List.of("INT", "TERM")) {
            Signal.handle(new Signal(name), signal -> {
                if (drill.stop())
                    console.print(
                            "Ending early: repairing all faults and checking the result. Press again to end at once.");
                else new Thread(() -> System.exit(StartFailure.Exit.FAULT.code())).start();
            });
        }
    }

    private static String toJson(DrillResult result, Path report) {
        var counts = result.verdict().counts();
        return Json.object(object -> {
            object.writeBooleanField("passed", result.passed());
            object.writeNumberField("seed", result.plan().seed());
            object.writeNumberField("seconds", result.took().toMillis() / 1e3);
            object.writeBooleanField("endedEarly", result.wasStopped());
            object.writeNumberField("episodes", result.played());
            object.writeNumberField("episodesPlanned", result.planned());
            object.writeNumberField("faults", result.faults());
            object.writeNumberField("faultSeconds", result.broken().toMillis() / 1e3);
            object.writeNumberField("acknowledged", counts.acknowledged());
            object.writeNumberField("answered", counts.answered());
            object.writeNumberField("refused", counts.refused());
            object.writeNumberField("undecided", counts.undecided());
            object.writeNumberField("seen", counts.seen());
            object.writeNumberField("longestWaitSeconds", result.longestWait().toMillis() / 1e3);
            object.writeObjectFieldStart("violations");
            for (var check : result.verdict().violations().entrySet())
                object.writeNumberField(check.getKey(), check.getValue());
            object.writeNumberField("repair", result.failures().size());
            object.writeEndObject();
            object.writeArrayFieldStart("sentences");
            for (var sentence : result.violations()) object.writeString(sentence);
            object.writeEndArray();
            object.writeArrayFieldStart("remarks");
            for (var remark : result.remarks()) object.writeString(remark);
            object.writeEndArray();
            object.writeStringField("report", report.toString());
        });
    }

    private static Path newFolder() {
        try {
            return Files.createTempDirectory("parvi-drill");
        } catch (IOException failure) {
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    "Cannot create a folder for the nodes' data: " + failure.getMessage() + ".");
        }
    }

    private static void remove(Path folder) {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        } catch (IOException failure) {
            throw new UncheckedIOException("the data of the drill could not be removed", failure);
        }
    }
}
