package dev.parvi.runtime.command.inspect;

import dev.parvi.persistence.pekkojournal.JournalReport;
import dev.parvi.persistence.pekkojournal.PekkoJournal;
import dev.parvi.runtime.command.options.EntityOptions;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.SettingsOptions;
import dev.parvi.runtime.command.options.StoreOptions;
import dev.parvi.runtime.config.StartFailure;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi inspect} command: reports conflicts between writers in a Pekko journal. */
@Command(
        name = "inspect",
        description = "Reports lost and unhandled events in a journal of Akka or Pekko. Never writes.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        parameterListHeading = "%n",
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Lists sequence numbers of several writers, the events that a replay discards, and missing numbers.",
            "Also names the projections that are behind.",
            "With --entities, it tries their JournalMapping instead, and reports as parvi compare does.",
            "",
            "Exit code 0: no findings, 6: findings. Set user, password, tables and the application's replay",
            "filter in parvi.pekko-journal, and TLS for Cassandra in parvi.persistence.cassandra.",
            "",
            "An event is dropped if the mapping returns nothing for it. It is checked if a later comparison of",
            "the old and the new state found no difference.",
            "",
            "Events that the application has deleted are not lost. In a JDBC journal, these are all events",
            "before the first remaining one. With --json, a line is a finding (contested or gap) or a",
            "projection. By the rules of Pekko 1.x and its Cassandra plugin 1.1, an event is one of these:",
            "  kept             replay delivers it",
            "  overtaken        discarded: a newer writer wrote this number or a lower one afterwards",
            "  old-writer       discarded: an event of a newer writer precedes it",
            "  out-of-order     discarded: its own writer had already written a higher number",
            "  last-number      not read: replay ends at the first row of the highest number",
            "  other-partition  not read: the previous partition of the journal held this number",
            "  not-reached      replay stops earlier: a number or partition is missing, or the filter fails",
            "",
            "Examples:",
            "  parvi inspect cassandra://10.0.0.1:9042/pekko",
            "  parvi inspect postgres://10.0.0.1/shop --set parvi.pekko-journal.user=reader",
            "  parvi inspect cassandra://10.0.0.1/pekko --json > findings.jsonl"
        })
public final class InspectCommand implements Callable<Integer> {
    @Parameters(paramLabel = "URL", description = MappedJournal.URLS)
    private String url = "";

    @Option(names = "--json", description = "Print one JSON object per line: each finding, then the report.")
    private boolean json;

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "20",
            description = "Maximum findings shown for each persistence id; all are counted. Default: 20")
    private int max;

    @Mixin
    private EntityOptions entities = new EntityOptions();

    @Mixin
    private SettingsOptions options = new SettingsOptions();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        if (max < 1) throw StartFailure.usage("--max must be at least 1, but is " + max + ".");
        LogSetup.installForAnswers();
        if (!entities.keys().isEmpty()) return tryMapping().code();
        var config = options.layers(Map.of()).effective();
        var isClean = StoreOptions.orSentence(() -> {
            try (var journal = PekkoJournal.open(url, config)) {
                return inspect(journal);
            }
        });
        return (isClean ? StartFailure.Exit.OK : StartFailure.Exit.DAMAGE).code();
    }

    private StartFailure.Exit tryMapping() {
        var err = spec.commandLine().getErr();
        var progress = new ProgressLine(err, "mapping", LogSetup.isTerminal());
        try (var source = new MappedJournal(url, options.layers(entities.keys()), "", err)) {
            return new ComparisonReport(spec.commandLine().getOut(), err, progress, json)
                    .print(source, comparison -> comparison.trial(MappedJournal.shownIn(progress)));
        }
    }

    /** Returns whether there are no findings. */
    private boolean inspect(PekkoJournal journal) {
        var out = spec.commandLine().getOut();
        var progress = new ProgressLine(spec.commandLine().getErr(), "inspecting", LogSetup.isTerminal());
        var projections = journal.checkProjections(MappedJournal.shownIn(progress));
        progress.end();
        new MoveReport(out, json).print(projections, spec.commandLine().getErr());
        new MoveReport(spec.commandLine().getErr(), false).warn(journal.omissions());
        JournalReport report;
        if (json) {
            report = journal.inspect(finding -> out.println(FindingJson.of(finding)), MappedJournal.shownIn(progress));
            progress.end();
            out.println(FindingJson.of(report));
        } else {
            var text = new FindingText(out, max);
            report = journal.inspect(text::print, MappedJournal.shownIn(progress));
            progress.end();
            text.print(report);
        }
        if (report.withoutSnapshot() > 0)
            MappedJournal.warnOfSnapshots(journal, spec.commandLine().getErr());
        out.flush();
        return report.isClean() && !projections.isFailure();
    }
}
