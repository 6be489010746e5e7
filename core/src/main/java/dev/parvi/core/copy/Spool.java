package dev.parvi.core.copy;

import com.google.protobuf.ByteString;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.SpooledBytes;
import dev.parvi.protobuf.StoreRole;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Enumeration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the blocks of a standby's next cut in a log of the standby itself. The blocks are applied only when all of them are stored. If applying them
 * is interrupted, the standby can therefore still reach the cut without its primary. Not thread-safe.
 */
final class Spool {
    private static final String LOG = DataKind.SPOOL.prefix();

    private static final int PART_BYTES = 256 << 10;

    private final EventStore store;
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private final long first;
    private long head;
    private ExportFile.@Nullable Writer file;

    /** Begins the blocks of a new cut. An interrupted cut may have left blocks in the log, so the new blocks follow them. */
    Spool(EventStore store) {
        this.store = store;
        this.head = StoreRetries.get(() -> store.recover(LOG));
        this.first = head + 1;
    }

    void write(ExportBlock block) {
        if (file == null) file = ExportFile.Writer.begin(part);
        file.write(block);
        if (part.size() >= PART_BYTES) flush();
    }

    /** Stores the remaining bytes, and records in the role which revisions of the log hold the blocks. */
    StoreRole.Builder finish(StoreRole.Builder role) {
        flush();
        return role.setSpooledFirst(first).setSpooledLast(head);
    }

    private void flush() {
        if (file != null) file.flush();
        var bytes = part.toByteArray();
        part.reset();
        for (var at = 0; at < bytes.length; at += PART_BYTES) {
            var data = SpooledBytes.newBuilder()
                    .setData(ByteString.copyFrom(bytes, at, Math.min(PART_BYTES, bytes.length - at)));
            var append = new Append(
                    LOG,
                    head++,
                    UUID.randomUUID().toString(),
                    List.of(StoredEvents.toRecord(data.build(), Instant.EPOCH)));
            if (!(StoreRetries.get(() -> store.append(append)) instanceof Appended))
                throw new TransferFailure("Another process writes to the standby");
        }
    }

    /**
     * Passes the blocks of the last cut to {@code onBlock}. The role records which revisions of the log hold them. Returns false if there are no
     * blocks, or they were already applied and removed.
     */
    static boolean replay(EventStore store, StoreRole role, Consumer<ExportBlock> onBlock) {
        if (role.getSpooledLast() < Math.max(1, role.getSpooledFirst())
                || StoreRetries.event(store, LOG, role.getSpooledFirst()).isEmpty()) return false;
        var parts = LongStream.rangeClosed(role.getSpooledFirst(), role.getSpooledLast())
                .iterator();
        var stream = new SequenceInputStream(new Enumeration<InputStream>() {
            @Override
            public boolean hasMoreElements() {
                return parts.hasNext();
            }

            @Override
            public InputStream nextElement() {
                return read(store, parts.nextLong());
            }
        });
        try {
            // The reader is not closed, because closing a SequenceInputStream would read all its remaining parts.
            var in = ExportFile.Reader.begin("The last cut in the standby", stream);
            for (var block = in.next(); block.isPresent(); block = in.next()) onBlock.accept(block.get());
            return true;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static InputStream read(EventStore store, long revision) {
        var event = StoreRetries.event(store, LOG, revision)
                .orElseThrow(() -> new TransferFailure("Another process has applied the cut in the standby"));
        return new Logs.Entry(LOG, revision, StoredEvents.require(event))
                .payload(SpooledBytes.getDefaultInstance())
                .getData()
                .newInput();
    }

    /** Deletes the blocks from the log, which records that they are applied. */
    static void remove(EventStore store, StoreRole role) {
        StoreRetries.get(() -> store.deleteTo(LOG, role.getSpooledLast()));
    }
}
