package dev.parvi.core.copy;

import com.google.protobuf.ByteString;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.OwnEvents;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ExportedEvent;
import dev.parvi.protobuf.ExportedEvents;
import dev.parvi.protobuf.ExportedSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the blocks of an export to one entity of the target, in order. If the target already has the entity, it is changed only after a
 * check that both histories agree. Not thread-safe.
 */
public final class ImportedEntity {
    private static final int APPEND_EVENTS_MAX = 200;
    private static final long APPEND_BYTES_MAX = 512 << 10;
    private static final int SNAPSHOTS_KEPT = 2;
    /** A store that cannot skip the revisions of deleted events appends placeholders instead ({@link EventStore#skipTo}). This is their writer. */
    private static final String FILLER = "parvi-import";

    private final EventStore target;
    private final String entity;
    private final Runnable beforeAppend;
    /** The head of the target's history. */
    private long head = -1;

    /** Whether the target's history is known to agree with the export. */
    private boolean isSame;

    /** The last revision read from the export, with its writer and record. */
    private long reached;

    private String writer = "";
    private ByteString record = ByteString.EMPTY;
    /** The export's events up to this revision were deleted. */
    private long deleted;

    private final List<Record> gathered = new ArrayList<>();
    private long gatheredBytes;

    /**
     * @param isSame whether the history in the target, if any, is known to agree with the export
     * @param beforeAppend called before each append; it is never called if the target already has all events
     */
    ImportedEntity(EventStore target, String entity, boolean isSame, Runnable beforeAppend) {
        // Parvi keeps a log about each Kafka topic. The target may have written its own entries to that log, so it may
        // differ from the log in the export. Only the last entry counts, so the difference is harmless, and these logs
        // are not compared.
        this.isSame = isSame || DataKind.of(entity) == DataKind.TOPICS;
        this.beforeAppend = beforeAppend;
        this.target = target;
        this.entity = entity;
    }

    /**
     * Stores events from the change feed, and returns the totals that are new to the target. A gap between the target's head and these events is an
     * error, unless the first event makes earlier events unnecessary, as a tombstone or a checkpoint does.
     */
    Totals storeChanges(ExportedEvents run) {
        readHead(run.toBuilder().setContinues(true).build());
        if (run.getFirst() > head + 1 && DataKind.isEntity(entity)) {
            var first = StoredEvents.record(
                    new StoredEvent(entity, run.getFirst(), "", run.getEvents(0).getRecord()));
            if (!first.getType().isEmpty() && !OwnEvents.needsNoPast(first))
                throw new TransferFailure("The copy of " + entity + " lacks the events from revision " + (head + 1)
                        + " to " + (run.getFirst() - 1));
        }
        var known = Math.max(head, run.getFirst() - 1);
        var before = head;
        store(run);
        if (!isSame) requireSame(reached);
        if (endsWithTombstone(run)) StoreRetries.get(() -> target.deleteSnapshots(entity, SnapshotRange.ALL));
        var forgotten = lastOf(run).getForgotten();
        if (forgotten > before)
            StoreRetries.get(() -> target.deleteSnapshots(entity, SnapshotRange.upTo(forgotten - 1)));
        return new Totals(before == 0 ? 1 : 0, Math.max(0, reached - known), 0);
    }

    /**
     * Returns the single append that stores this run of events in a target with this head. Returns null if the run needs more than one append, or
     * other work such as saving a snapshot. The caller must then use {@link #storeChanges}.
     */
    static @Nullable Append plainAppend(ExportedEvents run, long head) {
        var isSmall = run.getEventsCount() <= APPEND_EVENTS_MAX && run.getSerializedSize() <= APPEND_BYTES_MAX;
        if (run.getFirst() != head + 1 || run.getEventsCount() == 0 || run.hasSnapshot() || !isSmall) return null;
        var last = lastOf(run);
        if (CommandPipeline.isTombstone(last) || last.getForgotten() > head) return null;
        var entity = run.getEntity();
        var writer = run.getEvents(0).getWriter();
        var records = new ArrayList<Record>();
        for (var event : run.getEventsList()) {
            if (!event.getWriter().isEmpty() && !event.getWriter().equals(writer)) return null;
            var revision = head + 1 + records.size();
            var record = withoutIntent(new StoredEvent(entity, revision, writer, event.getRecord()));
            records.add(new StoredEvent(entity, revision, writer, record).toRecord());
        }
        return new Append(entity, head, writer, records);
    }

    public static boolean endsWithTombstone(ExportedEvents block) {
        return CommandPipeline.isTombstone(lastOf(block));
    }

    /** Returns the last event in the block. Returns the default instance if the block has no events, or belongs to one of Parvi's own logs. */
    public static EventRecord lastOf(ExportedEvents block) {
        if (block.getEventsCount() == 0 || !DataKind.isEntity(block.getEntity()))
            return EventRecord.getDefaultInstance();
        var last = block.getEvents(block.getEventsCount() - 1).getRecord();
        return StoredEvents.record(new StoredEvent(block.getEntity(), 0, "", last));
    }

    /**
     * Reads the head of the target, once. If the block continues a history, the earlier blocks were already compared with the target, so the
     * histories count as equal.
     */
    private void readHead(ExportedEvents first) {
        if (head >= 0) return;
        head = StoreRetries.get(() -> target.head(entity));
        if (first.getContinues()) reached = Math.min(head, first.getFirst() - 1);
        isSame |= head == 0 || reached > 0;
    }

    void store(ExportedEvents block) {
        readHead(block);
        if (block.getFirst() > reached + 1) addDeleted(block.getFirst() - 1);
        writer = "";
        for (var event : block.getEventsList()) add(event);
        flush();
        if (block.getEnds() && !isSame) requireSame(reached);
        // If the target has later events than the export, these events may have erased data that the export's snapshot
        // still contains. The snapshot is therefore saved only if both histories end at the same revision.
        if (block.hasSnapshot() && head == reached) save(block.getSnapshot());
    }

    private void add(ExportedEvent event) {
        if (!event.getWriter().isEmpty() && !event.getWriter().equals(writer)) {
            flush();
            writer = event.getWriter();
        }
        reached++;
        record = withoutIntent(new StoredEvent(entity, reached, writer, event.getRecord()));
        if (reached > head) gather(new StoredEvent(entity, reached, writer, record).toRecord());
        else if (reached == head && !isSame) requireSame(head);
    }

    private static ByteString withoutIntent(StoredEvent event) {
        if (DataKind.of(event.entity()).restore() != DataKind.Restore.WITHOUT_INTENTS
                || event.record().isEmpty()) return event.record();
        var entry = new Logs.Entry(event.entity(), event.revision(), StoredEvents.require(event));
        return StoredEvents.toRecord(OutcomeLog.withoutIntent(entry)).bytes();
    }

    private void gather(Record next) {
        var bytes = next.bytes().size();
        if (gathered.size() >= APPEND_EVENTS_MAX || gatheredBytes + bytes > APPEND_BYTES_MAX) flush();
        gathered.add(next);
        gatheredBytes += bytes;
    }

    private void flush() {
        if (gathered.isEmpty()) return;
        append(writer, gathered);
        gathered.clear();
        gatheredBytes = 0;
    }

    private void append(String by, List<Record> records) {
        beforeAppend.run();
        var append = new Append(entity, head, by, records);
        var result = StoreRetries.get(() -> target.append(append));
        if (!(result instanceof Appended))
            throw new TransferFailure("Another writer has changed " + entity + " in the target during the import");
        head = append.lastRevision();
    }

    /**
     * The export lacks the events up to this revision, because they were deleted. Revisions are never reused, so the target skips these revisions.
     */
    private void addDeleted(long revision) {
        writer = FILLER;
        record = ByteString.EMPTY;
        deleted = revision;
        reached = revision;
        if (!isSame && head <= revision) requireSame(head);
        if (head < revision) {
            beforeAppend.run();
            StoreRetries.get(() -> target.skipTo(entity, revision));
            head = revision;
        }
        if (isSame) delete();
    }

    private void delete() {
        if (deleted > 0) StoreRetries.get(() -> target.deleteTo(entity, deleted));
    }

    /**
     * Throws {@link TransferFailure} unless the target has the same event as the export at this revision. Each event names its writer, and that
     * writer had seen all earlier events. So histories that agree at one revision also agree before it. If the target has deleted the event, there is
     * nothing to compare or to protect.
     */
    private void requireSame(long revision) {
        var there = StoreRetries.event(target, entity, revision);
        if (there.isPresent() && writer.equals(FILLER) && !there.get().writer().equals(FILLER))
            throw new TransferFailure("The export no longer has the events that the target has of " + entity
                    + ", so they cannot be compared. It was not changed; import into an empty store");
        if (there.isPresent()
                && !(there.get().writer().equals(writer)
                        && withoutIntent(there.get()).equals(record)))
            throw new TransferFailure("The target has another " + entity + ": its event at revision " + revision
                    + " differs. It was not changed; import into a store without this entity");
        isSame = true;
        delete();
    }

    private void save(ExportedSnapshot snapshot) {
        var time = Instant.ofEpochMilli(snapshot.getTimeMillis());
        var stored = new Snapshot(entity, snapshot.getRevision(), snapshot.getWriter(), time, snapshot.getRecord());
        StoreRetries.get(() -> target.save(stored, SNAPSHOTS_KEPT));
    }
}
