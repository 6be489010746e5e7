package dev.parvi.core.copy;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCheckpoint;
import dev.parvi.protobuf.ExportFooter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** Writes a store to a file as it was at one moment, with the timers and the progress of its consumers, while nodes keep running. */
public final class Export {
    private final EventStore store;
    private final String prefix;
    private final Progress progress;
    private final CopyHost host;

    public Export(EventStore store, String prefix, Progress progress) {
        this(store, prefix, progress, CopyHost.SYSTEM);
    }

    /** @param prefix the start of the wanted ids; empty for all */
    public Export(EventStore store, String prefix, Progress progress, CopyHost host) {
        this.host = host;
        this.store = store;
        this.prefix = prefix;
        this.progress = progress;
        var role = RoleChanges.read(store);
        // An export relies on the feed to reach a consistent state. A standby or an unfinished copy stores its entities
        // in parallel, so its feed may have an effect before its cause. Such a store therefore cannot be exported.
        if (!role.isPrimary())
            throw new TransferFailure("Only a primary can be exported, but " + RoleChanges.describe(role));
    }

    /** Writes a new file. Throws {@link TransferFailure} if the file exists or cannot be written. */
    public Totals toFile(Path file) {
        try (var out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            return synced(file, to(out));
        } catch (FileAlreadyExistsException there) {
            throw new TransferFailure(
                    file + " already exists: remove it, or resume it if it is an interrupted export", there);
        } catch (IOException | UncheckedIOException failure) {
            throw new TransferFailure(file + " cannot be written: " + failure.getMessage(), failure);
        }
    }

    /** Continues an interrupted export of the same store. */
    public Totals resume(Path file) {
        try {
            var interruption = ExportFile.Interruption.in(file);
            if (!interruption.prefix().equals(prefix))
                throw new TransferFailure(
                        file + " is an export of \"" + interruption.prefix() + "\", not of \"" + prefix + "\"");
            try (var out = ExportFile.Writer.resume(file, interruption.position())) {
                return synced(file, run(out, interruption.checkpoint()));
            }
        } catch (NoSuchFileException missing) {
            throw new TransferFailure("There is no file " + file + " to resume", missing);
        } catch (IOException | UncheckedIOException failure) {
            throw new TransferFailure(file + " cannot be resumed: " + failure.getMessage(), failure);
        }
    }

    /** Syncs the file, so that a finished backup survives a power loss. */
    private static Totals synced(Path file, Totals written) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        return written;
    }

    /** Writes to a stream, such as a pipe. */
    public Totals to(OutputStream stream) throws IOException {
        try {
            var out = ExportFile.Writer.begin(stream);
            var header = StoreRetries.catalog(store).toBuilder()
                    .setId(UUID.randomUUID().toString())
                    .setPrefix(prefix)
                    .setTimeMillis(host.millis());
            out.write(ExportBlock.newBuilder().setHeader(header).build());
            return run(out, StoreReader.start(store, prefix));
        } catch (UncheckedIOException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private Totals run(ExportFile.Writer out, ExportCheckpoint from) {
        try (var claim = CopyClaim.ofExport(store, host);
                var reader = new StoreReader(store, prefix, out::write, progress, host, claim, from)) {
            if (reader.mayLackEvents())
                throw new LostCursor(from.getFeedCursor(), "its checkpoint does not show that it has all events");
            while (true) {
                out.write(ExportBlock.newBuilder()
                        .setCheckpoint(reader.checkpoint())
                        .build());
                out.flush();
                if (!reader.isListing()) break;
                reader.listPage();
            }
            out.write(ExportBlock.newBuilder().setCut(reader.cut()).build());
            var footer = ExportFooter.newBuilder().setTotals(reader.totals().toStored());
            out.write(ExportBlock.newBuilder().setFooter(footer).build());
            out.flush();
            return reader.totals();
        } catch (LostCursor lost) {
            throw new TransferFailure(
                    "The export cannot be continued, because " + lost.reason() + ": export again", lost);
        }
    }
}
