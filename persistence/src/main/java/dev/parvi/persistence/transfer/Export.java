package dev.parvi.persistence.transfer;

import dev.parvi.entity.delivery.StepLog;
import dev.parvi.entity.outcomes.OutcomeLog;
import dev.parvi.entity.ownership.Roster;
import dev.parvi.persistence.ClusterClaim;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoredRole;
import dev.parvi.persistence.schema.StoredCatalog;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCheckpoint;
import dev.parvi.protobuf.ExportFooter;
import dev.parvi.protobuf.ExportedEvent;
import dev.parvi.protobuf.ExportedEvents;
import dev.parvi.protobuf.ExportedSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes entities to a file while nodes keep running. The file contains the complete history of each entity up to a revision that it had
 * during the export, without gaps. Two entities may be from different moments.
 */
public final class Export {
    private static final int PAGE = 500;
    private static final int BLOCK_EVENTS_MAX = 1_000;
    private static final long BLOCK_BYTES_MAX = 256 << 10;

    private final EventStore store;
    private final String prefix;
    private final Progress progress;
    private Tally tally;

    /**
     * @param prefix the start of the wanted ids; empty for all
     */
    public Export(EventStore store, String prefix, Progress progress) {
        this.store = store;
        this.prefix = prefix;
        this.progress = progress;
        this.tally = new Tally(progress, Totals.NONE);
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
            tally = new Tally(progress, Totals.of(interruption.checkpoint().getTotals()));
            try (var out = ExportFile.Writer.resume(file, interruption.position())) {
                return synced(file, run(out, interruption.checkpoint().getCursor()));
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
        var out = ExportFile.Writer.begin(stream);
        out.write(ExportBlock.newBuilder()
                .setHeader(StoredCatalog.export(store)
                        .setPrefix(prefix)
                        .setTimeMillis(Instant.now().toEpochMilli()))
                .build());
        return run(out, "");
    }

    private Totals run(ExportFile.Writer out, String from) throws IOException {
        try (var workers = new WorkerPool("parvi-export")) {
            var cursor = from;
            do {
                var at = cursor;
                var page = StoreRetries.get(() -> store.entities(prefix, at, PAGE));
                workers.forEach(page.entities(), extent -> {
                    if (!isOfThisStore(extent.entity()) && !isLog(extent.entity())) new History(extent, out).write();
                });
                cursor = page.next();
                if (!cursor.isEmpty()) out.write(checkpoint(cursor));
                out.flush();
            } while (!cursor.isEmpty());
            writeLogs(workers, out);
        }
        out.write(ExportBlock.newBuilder()
                .setFooter(ExportFooter.newBuilder().setTotals(tally.totals().toStored()))
                .build());
        out.flush();
        return tally.totals();
    }

    /**
     * Adds Parvi's own logs about the wanted entities. They come last, so that they have the outcome of every command that an exported event
     * depends on. There is no checkpoint between them, because a cursor is valid for one prefix.
     */
    private void writeLogs(WorkerPool workers, ExportFile.Writer out) {
        var cursor = "";
        do {
            var at = cursor;
            var page = StoreRetries.get(() -> store.entities(".", at, PAGE));
            workers.forEach(page.entities(), extent -> {
                if (isLog(extent.entity()) && subjectOf(extent.entity()).startsWith(prefix))
                    new History(extent, out).write();
            });
            cursor = page.next();
        } while (!cursor.isEmpty());
    }

    /** Returns the entity that a log of outcomes or steps is about. Returns any other id unchanged. */
    static String subjectOf(String id) {
        if (id.startsWith(OutcomeLog.PREFIX)) return id.substring(OutcomeLog.PREFIX.length());
        return id.startsWith(StepLog.PREFIX) ? id.substring(id.indexOf('/', StepLog.PREFIX.length()) + 1) : id;
    }

    /** Returns what an entity adds to the totals. Users count their own entities and events, not the logs of Parvi. */
    static Totals counted(String id, Totals totals) {
        return isLog(id) || isOfThisStore(id) ? Totals.NONE : totals;
    }

    private static boolean isLog(String id) {
        return !subjectOf(id).equals(id);
    }

    /** Returns whether the entity holds data that is only valid in this store, such as its owner or a position in its change feed. */
    static boolean isOfThisStore(String entity) {
        return entity.equals(ClusterClaim.ENTITY)
                || entity.equals(Roster.LOG)
                || entity.equals(StoredRole.LOG)
                || entity.equals(EventStore.SCHEMAS)
                || entity.equals(EventStore.RPCS)
                || entity.equals(EventStore.CONSUMER_CATALOG)
                || entity.equals(EventStore.INDEXES)
                || entity.startsWith(EventStore.CONSUMERS);
    }

    private ExportBlock checkpoint(String cursor) {
        return ExportBlock.newBuilder()
                .setCheckpoint(ExportCheckpoint.newBuilder()
                        .setCursor(cursor)
                        .setTotals(tally.totals().toStored()))
                .build();
    }

    /** The history of one entity, up to the head at the time of the listing. */
    private final class History {
        private final EntityExtent extent;
        private final ExportFile.Writer out;
        private final List<StoredEvent> events = new ArrayList<>();
        private long bytes;
        private long next;
        private long head;
        private boolean isHeadConfirmed;
        private int max = BLOCK_EVENTS_MAX;

        History(EntityExtent extent, ExportFile.Writer out) {
            this.extent = extent;
            this.out = out;
            this.next = extent.deleted() + 1;
            this.head = extent.head();
        }

        void write() {
            var snapshot = StoreRetries.get(() -> store.load(
                    extent.entity(),
                    new SnapshotRange(0, head, SnapshotRange.ALL.timeMin(), SnapshotRange.ALL.timeMax())));
            while (next <= head) {
                readSome();
                if (events.isEmpty() && isHeadConfirmed) break;
                if (events.isEmpty()) confirmHead();
                else if (next <= head) writeBlock(ExportedEvents.newBuilder());
            }
            var last = ExportedEvents.newBuilder().setEnds(true);
            snapshot.ifPresent(present -> last.setSnapshot(stored(present)));
            writeBlock(last);
            tally.add(counted(extent.entity(), new Totals(1, 0, snapshot.isPresent() ? 1 : 0)));
        }

        /**
         * Called if no events were returned. The last events of the listing may have been discarded, if they were never acknowledged.
         * Otherwise they were deleted on purpose, and an import may delete them too.
         */
        private void confirmHead() {
            head = Math.min(head, StoreRetries.get(() -> store.head(extent.entity())));
            isHeadConfirmed = true;
        }

        private void readSome() {
            StoreRetries.get(() -> {
                events.clear();
                bytes = 0;
                return store.replay(extent.entity(), next, head, max, this::take);
            });
            max = bytes > BLOCK_BYTES_MAX ? Math.max(1, events.size()) : BLOCK_EVENTS_MAX;
            if (!events.isEmpty()) next = events.get(events.size() - 1).revision() + 1;
        }

        /** Adds the event if there is space in the block. Otherwise it is read again for the next block. */
        private void take(StoredEvent event) {
            if (!events.isEmpty() && bytes > BLOCK_BYTES_MAX) return;
            events.add(event);
            bytes += event.record().size();
        }

        private void writeBlock(ExportedEvents.Builder block) {
            block.setEntity(extent.entity()).setFirst(first());
            var writer = "";
            for (var event : events) {
                var stored = ExportedEvent.newBuilder().setRecord(event.record());
                if (!event.writer().equals(writer)) stored.setWriter(event.writer());
                writer = event.writer();
                block.addEvents(stored);
            }
            try {
                out.write(ExportBlock.newBuilder().setEvents(block).build());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure.getMessage(), failure);
            }
            tally.add(counted(extent.entity(), new Totals(0, events.size(), 0)));
            events.clear();
        }

        /** Returns the first revision of the block, or the next revision if it has no events. */
        private long first() {
            return events.isEmpty() ? head + 1 : events.get(0).revision();
        }
    }

    private static ExportedSnapshot stored(Snapshot snapshot) {
        return ExportedSnapshot.newBuilder()
                .setRevision(snapshot.revision())
                .setWriter(snapshot.writer())
                .setTimeMillis(snapshot.time().toEpochMilli())
                .setRecord(snapshot.record())
                .build();
    }
}
