package dev.parvi.runtime.command.copy;

import dev.parvi.core.copy.Export;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.TransferFailure;
import dev.parvi.persistence.EventStore;
import dev.parvi.runtime.command.options.PathArguments;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.StandardOutput;
import dev.parvi.runtime.command.options.TransferCommand;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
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
            "",
            "Examples:",
            "  parvi export backup.parvi",
            "  parvi export backup.parvi --resume                continues after an interruption",
            "  parvi export accounts.parvi --type account --store cassandra://10.0.0.1:9042",
            "  parvi export - | gzip >backup.gz"
        })
public final class ExportCommand extends TransferCommand {
    @Parameters(paramLabel = "FILE", description = "The file to write, which must not exist; - for standard output.")
    private String file = "";

    @Option(names = "--resume", description = "Continue an interrupted export to this file.")
    private boolean resume;

    ExportCommand() {
        super("exporting");
    }

    @Override
    protected int run(EventStore store, String prefix, ProgressLine progress) {
        requireType(store, prefix);
        if (!isPipe())
            file = PathArguments.path("The file", file).toAbsolutePath().toString();
        var totals = write(new Export(store, prefix, progress));
        var sentence = "Exported " + counted(totals) + (isPipe() ? "" : " to " + file);
        report(isPipe() ? err() : out(), sentence, counts(totals), progress);
        return StartFailure.Exit.OK.code();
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
