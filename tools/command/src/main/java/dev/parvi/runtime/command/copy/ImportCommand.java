package dev.parvi.runtime.command.copy;

import com.typesafe.config.Config;
import dev.parvi.core.copy.Import;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.TransferFailure;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport.Pass;
import dev.parvi.runtime.cluster.SoleWriter;
import dev.parvi.runtime.command.inspect.MappedJournal;
import dev.parvi.runtime.command.inspect.MoveReport;
import dev.parvi.runtime.command.options.EntityOptions;
import dev.parvi.runtime.command.options.PathArguments;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.StoreOptions;
import dev.parvi.runtime.command.options.TransferCommand;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi import} command: stores the content of an export or of a Pekko journal. */
@Command(
        name = "import",
        description = "Stores the content of an export: events with their revisions and keys, and snapshots.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "An existing entity is skipped if it is identical, and otherwise ends the import. Nothing is",
            "overwritten. Repeat the command to resume an interrupted import.",
            "",
            "With --from-journal, the last pass fails with exit code 6 if data would stay behind:",
            "  - Events have a tag for which no offset is found. Set parvi.pekko-journal.offsets.",
            "  - The JDBC plugin's durable_state has rows. Move them with your own code.",
            "  - Its legacy table has events that event_journal lacks. Run the plugin's migrator again.",
            "If you need none of this data, confirm that with --accept-refused. Run the last pass without that",
            "option first, because it also accepts refused entities.",
            "",
            "Passes assume that rows of the journal are never edited. Only parvi compare notices a payload that",
            "was changed after its copy. After the last pass, nodes need neither the mapping nor the old",
            "libraries. The first consumers of an imported type wait for parvi consumers NAME --reset, even if",
            "you deploy them much later. Consumers that you add after them do not wait.",
            "",
            "Examples:",
            "  parvi import backup.parvi --store postgres://parvi@db/parvi",
            "  parvi import backup.gz --data ./restored",
            "  parvi import --from-journal cassandra://10.0.0.1:9042/pekko --type cart \\",
            "    --entities ./carts                        the folder with your JournalMapping"
        })
public final class ImportCommand extends TransferCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file to read, also with gzip; - for standard input.")
    private @Nullable String file;

    @Option(
            names = "--from-journal",
            paramLabel = "URL",
            description = "Import a journal of Akka or Pekko in Cassandra or PostgreSQL, through a JournalMapping.")
    private @Nullable String journal;

    @Option(
            names = "--live",
            description = "The journal's application still runs. No node starts until a pass without this option.")
    private boolean isLive;

    @Option(
            names = "--accept-refused",
            description =
                    "Let nodes start, although entities are refused, projections are behind or not found, or other data is left behind.")
    private boolean acceptsRefused;

    @Mixin
    private EntityOptions entities = new EntityOptions();

    ImportCommand() {
        super("importing");
    }

    @Override
    protected Config config() {
        return options().layers(entities.keys()).effective();
    }

    @Override
    protected boolean createsStore() {
        return true;
    }

    @Override
    protected void check(Config config) {
        if ((file == null) == (journal == null))
            throw StartFailure.usage("Specify a file to import, or a journal with --from-journal.");
        if ((isLive || acceptsRefused) && journal == null)
            throw StartFailure.usage("--live and --accept-refused need --from-journal.");
        if (isLive && acceptsRefused)
            throw StartFailure.usage("--accept-refused belongs to the last pass, so leave out --live.");
    }

    @Override
    protected int run(EventStore store, String prefix, ProgressLine progress) {
        try (var alone = StoreOptions.orSentence(() -> SoleWriter.of(store))) {
            if (journal != null) return importJournal(journal, store, prefix, progress);
            var totals = read(String.valueOf(file), new Import(store, prefix, progress));
            requireType(store, prefix);
            report(out(), "Imported " + counted(totals), counts(totals), progress);
            RestoreCommand.remindOfPause(this, store);
            return StartFailure.Exit.OK.code();
        }
    }

    private static Totals read(String file, Import reader) {
        if (!file.equals("-")) return reader.from(PathArguments.path("The file", file));
        try {
            return reader.from("standard input", System.in, 0);
        } catch (IOException failure) {
            throw new TransferFailure("The export could not be read: " + failure.getMessage());
        }
    }

    private int importJournal(String url, EventStore store, String prefix, ProgressLine progress) {
        try (var source = new MappedJournal(url, options().layers(entities.keys()), prefix, err())) {
            var isUnchecked = source.mapping().entities().isEmpty();
            if (isUnchecked)
                err().println("The events are not checked, because --entities has no entity beside the mapping.");
            var pass = isLive ? Pass.LIVE : acceptsRefused ? Pass.LAST_WITH_REFUSALS : Pass.LAST;
            var result = StoreOptions.orSentence(() -> new PekkoJournalImport(
                            source.journal(), store, source.mapping(), refusal -> {
                                progress.end();
                                err().println("Refused: " + refusal + ".");
                            })
                    .run(pass, MappedJournal.shownIn(progress)));
            if (isUnchecked && result.entities() + result.refused() == 0) requireType(store, prefix);
            var advice = isJson() ? err() : out();
            progress.end();
            var shared = new MoveReport(advice, false);
            shared.print(result.projections(), err());
            new MoveReport(err(), false).warn(result.omissions());
            shared.print(result.classes());
            report(result, progress);
            advice.println(nextStep(result));
            advice.flush();
            if (prefix.isEmpty() && result.leftOut() > 0 && result.entities() + result.refused() == 0)
                return StartFailure.Exit.USAGE.code();
            var isIncomplete = result.refused() > 0
                    || result.projections().isFailure()
                    || (!isLive && !result.omissions().isEmpty());
            var hasFailed = (isIncomplete && !acceptsRefused) || (result.isWritten() && !isLive);
            return (hasFailed ? StartFailure.Exit.DAMAGE : StartFailure.Exit.OK).code();
        }
    }

    private void report(PekkoJournalImport.Result result, ProgressLine progress) {
        var before = Math.max(0, result.events() - result.stored());
        var counts = new LinkedHashMap<String, Long>();
        counts.put("entities", result.entities());
        counts.put("events", result.events());
        counts.put("eventsThereBefore", before);
        counts.put("eventsFromSnapshots", result.fromSnapshots());
        counts.put("idsLeftOut", result.leftOut());
        counts.put("refused", result.refused());
        var rows = result.classes().total();
        counts.put("eventsRead", rows.read());
        counts.put("eventsDropped", rows.dropped());
        counts.put("eventsChecked", rows.checked());
        counts.put("eventsBehindInProjections", result.projections().events());
        var sentence = "Imported " + counted(result.entities(), "entity", "entities") + " with "
                + counted(result.events(), "event", "events") + " (" + before + " from an earlier run), stored "
                + counted(result.stored(), "new event", "new events") + ", "
                + (result.fromSnapshots() == 0
                        ? ""
                        : "took " + counted(result.fromSnapshots(), "snapshot", "snapshots") + " for deleted events, ")
                + "skipped " + counted(result.leftOut(), "id", "ids") + ", refused " + result.refused()
                + (rows.checked() < rows.read()
                        ? ", left " + counted(rows.read() - rows.checked(), "event", "events") + " unchecked"
                        : "");
        report(out(), sentence, counts, progress);
    }

    private static String afterLastPass(PekkoJournalImport.Result result) {
        var lines = new ArrayList<>(List.of("Check the result with parvi compare, and start the nodes."));
        if (!result.waiting().isEmpty()) {
            lines.add("The consumers, webhooks and Kafka outputs of " + String.join(" and ", result.waiting())
                    + " then wait for one of these:");
            lines.add("  parvi consumers NAME --reset first   delivers the history, as read models and timers need it");
            lines.add("  parvi consumers NAME --reset end     delivers only the events after the import");
            lines.add(
                    "With first, a consumer must skip what the old application has done: see EventContext.isImported.");
        }
        if (result.refused() > 0)
            lines.add("Warning: nodes will serve " + counted(result.refused(), "refused entity", "refused entities")
                    + " empty or incomplete. After its first command, an entity can no longer be imported.");
        return String.join(System.lineSeparator(), lines);
    }

    private String nextStep(PekkoJournalImport.Result result) {
        if (result.entities() + result.refused() == 0)
            return "The mapping gives no entity for this journal: check its method entity, --type and the keyspace.";
        if (result.unfinished().isEmpty()) return afterLastPass(result);
        if (result.refused() > 0 && !acceptsRefused)
            return "No node starts on this store yet. Correct the mapping and repeat the command. If a copy has become wrong, begin again with the store as it was before the move.\n"
                    + "To serve the refused entities as they are, add --accept-refused to the last pass.";
        if (result.projections().isFailure() && !acceptsRefused)
            return "No node starts on this store yet. Let the application's projections catch up, follow the warnings above, and repeat the command: Parvi does not do their work.\n"
                    + "If one need not finish, return nothing for it from the mapping's method tag, or add --accept-refused to the last pass.";
        if (isLive)
            return "No node starts on this store yet. Repeat the command as often as you like; then stop the application, and run it without --live.";
        if (result.isWritten())
            return "No node starts on this store yet, because the application has stored events during this pass. Stop it, and repeat the command.";
        if (!result.omissions().isEmpty() && !acceptsRefused)
            return "No node starts on this store yet, because the move may leave data or work behind. Follow the warnings above, and repeat the command.\n"
                    + "If nothing that they name is needed, confirm that with --accept-refused.";
        return "No node starts on this store yet. It still needs a last pass "
                + (result.unfinished().contains("")
                        ? "without --type."
                        : result.unfinished().stream()
                                .map(each -> EntityName.parse(each).type())
                                .collect(Collectors.joining(", and one with --type ", "with --type ", ".")));
    }
}
