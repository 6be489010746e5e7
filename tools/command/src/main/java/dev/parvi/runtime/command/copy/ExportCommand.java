package dev.parvi.runtime.command.copy;

import com.typesafe.config.Config;
import dev.parvi.core.copy.Export;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.TransferFailure;
import dev.parvi.persistence.EventStore;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.options.EntityOptions;
import dev.parvi.runtime.command.options.PathArguments;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.StandardOutput;
import dev.parvi.runtime.command.options.TransferCommand;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi export} command: writes the content of a store to a file. */
@Command(
        name = "export",
        description = "Writes the content of a store to a file, while the nodes keep running.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "The file has the store as it was at one moment, with its timers and the progress of consumers.",
            "With --events, it has one JSON line for each event instead. An event may appear more than once.",
            "",
            "With --events, a line has these fields besides its entity, revision and time:",
            "  kind            event; or, without content: deleted, expired, checkpoint, hidden, unreadable",
            "  event           the content, as in streams",
            "  method          the rpc of the command that has stored it",
            "  erasedBefore    after a deletion, erasure or expiry: delete the revisions below this one",
            "  earlierRemoved  the store no longer has the previous event",
            "  unknownFields   the event has fields that the jars lack, which are left out",
            "  reason          with --allow-unreadable: why the event cannot be read",
            "",
            "Such an export includes every event that was stored before it began and was not removed. On",
            "Cassandra, it needs write access, and ends only when it has caught up with the writers. On",
            "PostgreSQL, it needs only USAGE on the schema and SELECT on the tables. A file appears only when",
            "it is complete. With -, the cursor advances even if the receiving program fails later. A cursor is",
            "valid only for one store and one --type.",
            "",
            "Examples:",
            "  parvi export backup.parvi",
            "  parvi export backup.parvi --resume                continues after an interruption",
            "  parvi export accounts.parvi --type account --store cassandra://10.0.0.1:9042",
            "  parvi export - | gzip >backup.gz",
            "  parvi export monday.jsonl --events --cursor events.cursor --entities lib"
        })
public final class ExportCommand extends TransferCommand {
    @Parameters(paramLabel = "FILE", description = "The file to write, which must not exist; - for standard output.")
    private String file = "";

    @Option(names = "--resume", description = "Continue an interrupted export to this file.")
    private boolean resume;

    @Mixin
    private EventExport.Options events = new EventExport.Options();

    @Mixin
    private EntityOptions entities = new EntityOptions();

    ExportCommand() {
        super("exporting");
    }

    @Override
    protected void check(Config config) {
        if (events.isOn && resume) throw StartFailure.usage("--events continues with --cursor, not with --resume.");
        if (!events.isOn
                && (events.cursor != null
                        || events.showsPrivate
                        || events.allowsUnreadable
                        || !entities.keys().isEmpty()))
            throw StartFailure.usage("--cursor, --private, --allow-unreadable and --entities need --events.");
    }

    @Override
    protected int run(EventStore store, String prefix, ProgressLine progress) {
        requireType(store, prefix);
        if (!isPipe())
            file = PathArguments.path("The file", file).toAbsolutePath().toString();
        if (events.isOn) return writeEvents(store, prefix, progress);
        var totals = write(new Export(store, prefix, progress));
        var sentence = "Exported " + counted(totals) + (isPipe() ? "" : " to " + file);
        report(isPipe() ? err() : out(), sentence, counts(totals), progress);
        return StartFailure.Exit.OK.code();
    }

    private int writeEvents(EventStore store, String prefix, ProgressLine progress) {
        var layers = options().layers(entities.keys());
        var loader = EntityCatalog.loaderOrSamples(
                NodeSettings.from(layers.effective()).entityFolders());
        try (var code = UserCode.forReading(layers, loader)) {
            var lines = new EventLines(store, code.entities(), events);
            var count = new EventExport(store, prefix, lines, progress)
                    .write(isPipe() ? null : Path.of(file), events.cursor);
            var counts = new TreeMap<>(Map.of(
                    "events", count, "unreadable", lines.unreadable(), "unknownFields", lines.withUnknownFields()));
            var sentence = "Exported " + counted(count, "event", "events") + (isPipe() ? "" : " to " + file);
            report(isPipe() ? err() : out(), sentence, counts, progress);
            warn(lines.unreadable(), "that could not be read");
            warn(lines.withUnknownFields(), "with fields that the code does not have: check --entities");
        }
        return StartFailure.Exit.OK.code();
    }

    private void warn(long count, String what) {
        if (count > 0) err().println("parvi: The export has " + counted(count, "event", "events") + " " + what + ".");
        err().flush();
    }

    private Totals write(Export export) {
        if (!isPipe()) return resume ? export.resume(Path.of(file)) : export.toFile(Path.of(file));
        if (resume) throw new TransferFailure("Only an export to a file can be resumed");
        try {
            return export.to(StandardOutput.STREAM);
        } catch (IOException failure) {
            throw new TransferFailure("The export could not be written: " + failure.getMessage());
        }
    }

    private boolean isPipe() {
        return file.equals("-");
    }
}
