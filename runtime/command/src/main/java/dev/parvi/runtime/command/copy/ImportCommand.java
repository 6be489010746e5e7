package dev.parvi.runtime.command.copy;

import com.google.protobuf.Message;
import com.typesafe.config.Config;
import dev.parvi.core.copy.Import;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.TransferFailure;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.persistence.pekkojournal.PekkoJournal;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport;
import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.options.EntityOptions;
import dev.parvi.runtime.command.options.PathArguments;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.StoreOptions;
import dev.parvi.runtime.command.options.TransferCommand;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.membership.SoleWriter;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Optional;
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
            description = "Import a journal of pekko-persistence-cassandra, through a JournalMapping.")
    private @Nullable String journal;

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
    protected int run(EventStore store, String prefix, ProgressLine progress) {
        if ((file == null) == (journal == null))
            throw StartFailure.usage("Specify a file to import, or a journal with --from-journal.");
        try (var alone = StoreOptions.orSentence(() -> SoleWriter.of(store))) {
            if (journal != null) return importJournal(journal, store, prefix, progress);
            var totals = read(String.valueOf(file), new Import(store, prefix, progress));
            requireType(store, prefix);
            report(out(), "Imported " + counted(totals), counts(totals), progress);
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
        var loader = EntityCatalog.loader(NodeSettings.from(config()).entityFolders());
        var mapping = StoreOptions.orSentence(() -> JournalMapping.find(loader));
        var result = StoreOptions.orSentence(() -> {
            try (var opened = PekkoJournal.open(url, config())) {
                return PekkoJournalImport.of(opened, store, new OfType(prefix, mapping))
                        .run(
                                refusal -> err().println(NodeSettings.sentence(refusal.sentence())),
                                so -> progress.on(new Totals(so.persistenceIds(), so.events(), 0), -1));
            }
        });
        if (result.entities() + result.refused() == 0 && !isDeclared(prefix, loader)) requireType(store, prefix);
        var counts = new LinkedHashMap<String, Long>();
        counts.put("entities", result.entities());
        counts.put("events", result.stored() + result.wereThere());
        counts.put("eventsThereBefore", result.wereThere());
        counts.put("idsLeftOut", result.leftOut());
        counts.put("refused", result.refused());
        var sentence = "Imported " + counted(result.entities(), "entity", "entities") + " with "
                + counted(result.stored() + result.wereThere(), "event", "events") + " (" + result.wereThere()
                + " from an earlier run), skipped " + counted(result.leftOut(), "id", "ids") + ", refused "
                + result.refused();
        report(out(), sentence, counts, progress);
        return (result.refused() == 0 ? StartFailure.Exit.OK : StartFailure.Exit.DAMAGE).code();
    }

    private boolean isDeclared(String prefix, ClassLoader loader) {
        try (var code = UserCode.forReading(options().layers(entities.keys()), loader)) {
            return code.entities().stream()
                    .anyMatch(entity ->
                            prefix.equals(EntityName.prefixOf(entity.type().name())));
        }
    }

    /** Skips persistence ids of other types, so that types can be imported separately. */
    private record OfType(String prefix, JournalMapping all) implements JournalMapping {
        @Override
        public Optional<Target> entity(String persistenceId) {
            return all.entity(persistenceId)
                    .filter(target -> target.persistenceId().startsWith(prefix));
        }

        @Override
        public Message event(Target entity, JournalEvent stored) {
            return all.event(entity, stored);
        }
    }
}
