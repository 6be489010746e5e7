package dev.parvi.core.copy;

import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.ExportHeader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.zip.GZIPInputStream;

/**
 * Stores the content of an export in another store. If the target has no entities with the prefix, the import leaves the target paused until an
 * operator resumes it. The consumers then continue at the positions that they had in the source. Until such an import is complete, no node starts on
 * the target, unless {@code parvi promote --force} opens it.
 *
 * <p>If the target has entities, the import adds only the missing entities and events. Each append names the revision that it expects, so nothing is
 * overwritten. The import ends with {@link TransferFailure} at an entity whose history differs from the export, or cannot be compared because the
 * export no longer has the events. Identical events are skipped, so an interrupted import can be repeated.
 *
 * <p>An export from before a deletion still has the entity. Importing it into an empty store brings the entity back, and it must be deleted again.
 */
public final class Import {
    private final EventStore target;
    private final String prefix;
    private final Progress progress;
    private final CopyHost host;

    public Import(EventStore target, String prefix, Progress progress) {
        this(target, prefix, progress, CopyHost.SYSTEM);
    }

    /** @param prefix the start of the wanted ids; empty for all in the file */
    public Import(EventStore target, String prefix, Progress progress, CopyHost host) {
        this.host = host;
        this.target = target;
        this.prefix = prefix;
        this.progress = progress;
    }

    /** Throws {@link TransferFailure} if the file is damaged or incomplete, or if an entity differs. */
    public Totals from(Path file) {
        try {
            return from(file.toString(), Files.newInputStream(file), Files.size(file));
        } catch (NoSuchFileException missing) {
            throw new TransferFailure("There is no file " + file, missing);
        } catch (IOException failed) {
            throw new TransferFailure(file + " cannot be read: " + failed.getMessage(), failed);
        }
    }

    /**
     * Imports from a stream, such as a pipe, and closes it.
     *
     * @param size the number of bytes; 0 if it is unknown
     */
    public Totals from(String name, InputStream stream, long size) throws IOException {
        var sent = new BufferedInputStream(stream);
        sent.mark(2);
        var isGzip = (sent.read() | sent.read() << 8) == GZIPInputStream.GZIP_MAGIC;
        sent.reset();
        try (sent;
                var in = ExportFile.Reader.begin(name, isGzip ? new GZIPInputStream(sent, 1 << 16) : sent)) {
            var header = in.next()
                    .filter(ExportBlock::hasHeader)
                    .orElseThrow(() -> interrupted(name))
                    .getHeader();
            var wanted = prefix.length() > header.getPrefix().length() ? prefix : header.getPrefix();
            var role = begin(name, header, wanted);

            try (var writer = new StoreWriter(target, prefix.isEmpty() ? wanted : prefix, !role.isPrimary(), host)) {
                StoredCatalog.add(target, header);
                var cut = storeAll(name, header, in, isGzip ? 0 : size, writer);
                writer.flush(true);
                var isEmpty = writer.totals().equals(Totals.NONE);
                if (!role.isPrimary() && isEmpty && !wanted.isEmpty())
                    RoleChanges.store(target, role, ImportGuards.reopened(role));
                else if (!role.isPrimary() || OlderExports.hasCut(header) && writer.hasAppended())
                    finish(role, cut, wanted);
                return writer.totals();
            } finally {
                // If the store stayed open, a node may have built indexes during the import.
                StoredIndexes.invalidate(target, wanted);
            }
        }
    }

    /**
     * Returns the role of the target during the import. An empty target is closed to nodes until the import ends. The target stays open if it has
     * entities with the prefix, or if the export has no cut.
     */
    private StoredRole begin(String name, ExportHeader header, String wanted) {
        if (header.getIsBackup())
            throw new TransferFailure(name + " is one file of a backup: give its folder to parvi restore");
        var source = "the export of " + Instant.ofEpochMilli(header.getTimeMillis()) + " (" + header.getId() + ")"
                + (wanted.isEmpty() ? "" : ", entities " + wanted);
        var known = ImportGuards.roleFor(target, source);
        if (!known.isPrimary() || !OlderExports.hasCut(header) || CopiedLogs.hasAny(target, wanted)) return known;
        return RoleChanges.store(target, known, ImportGuards.closed(known, source));
    }

    private ExportCut storeAll(String name, ExportHeader header, ExportFile.Reader in, long size, StoreWriter writer)
            throws IOException {
        var cut = ExportCut.getDefaultInstance();
        var isWhole = false;
        var completion = OlderExports.completion(header);
        for (var block = in.next(); block.isPresent(); block = in.next()) {
            isWhole = block.get().hasFooter();
            if (block.get().hasCut()) cut = block.get().getCut();
            writer.store(completion.apply(block.get()));
            progress.on(writer.totals(), size > 0 ? (double) in.position() / size : -1);
        }
        writer.drain();
        if (!isWhole) throw interrupted(name);
        return cut;
    }

    private void finish(StoredRole role, ExportCut cut, String wanted) {
        if (!role.isPrimary()) CopiedConsumers.release(target, cut, cut.getCatalog(), wanted);
        var primary = RoleChanges.primary(role.role(), cut)
                .setGeneration(RoleChanges.nextGeneration(role.role(), cut, host))
                .setLostSinceMillis(cut.getEarliestMillis());
        // If the target was in use and the import has only added to it, the consumers of the imported types are already
        // stopped. The other consumers may continue, so the store is not paused.
        var onlyAdds = role.isPrimary() && !role.isPaused();
        RoleChanges.store(target, role, onlyAdds ? primary : RoleChanges.paused(primary));
    }

    private static TransferFailure interrupted(String name) {
        return new TransferFailure(
                name + " is an interrupted export: all of it was processed, but it lacks the rest of the store");
    }
}
