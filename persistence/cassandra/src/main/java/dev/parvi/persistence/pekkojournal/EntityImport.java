package dev.parvi.persistence.pekkojournal;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.protobuf.JournalRecord;
import dev.parvi.protobuf.SnapshotEnvelope;
import dev.parvi.protobuf.SnapshotRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Appends the missing events of one entity in batches. The events for one row of the journal are stored together, so a pass can end at any time. */
final class EntityImport {
    private static final int BATCH_EVENTS = 100;
    private static final long BATCH_BYTES = 256 << 10;

    /** A snapshot saves a later pass, and the entity's first node, the replay of a long history. */
    private static final int SNAPSHOT_EVENTS = 1_000;

    private final MissingEvents missing;
    private final StoredCopy copy;
    private final String persistenceId;
    private final EntitySnapshots snapshots;
    private final Consumer<List<JournalRecord>> beforeAppend;
    private final ImportedState state;
    private final List<JournalRecord> batch = new ArrayList<>();
    private long batchBytes;
    private long head;

    /** The revision of the entity's snapshot; negative until the state is loaded. */
    private long snapshotRevision = -1;

    EntityImport(MissingEvents missing, EntitySnapshots snapshots, Consumer<List<JournalRecord>> beforeAppend) {
        this.missing = missing;
        this.copy = missing.copy();
        this.persistenceId = missing.history().persistenceId();
        this.snapshots = snapshots;
        this.beforeAppend = beforeAppend;
        this.state = new ImportedState(missing.mapping(), missing.target(), persistenceId);
        this.head = copy.imported();
    }

    /** Returns the number of imported events that the entity has afterwards. */
    long run() {
        var history = missing.history();
        var needsCheck = copy.imported() > 0 && !copy.isServed() && history.missingTo() > 0;
        var newest = needsCheck
                ? history.snapshots().newestUpTo(persistenceId, Long.MAX_VALUE)
                : Optional.<JournalSnapshot>empty();
        missing.forEach(this::add);
        flush();
        newest.filter(found -> found.sequenceNr() >= history.missingTo()).ifPresent(this::requireAgreement);
        if (snapshotRevision >= 0 && head - snapshotRevision >= SNAPSHOT_EVENTS)
            state.snapshot().ifPresent(this::save);
        return head;
    }

    /** Deleted rows cannot be mapped again. Only a snapshot shows whether a second writer or an earlier mapping has made their copy wrong. */
    private void requireAgreement(JournalSnapshot snapshot) {
        var mapping = missing.mapping();
        var target = missing.target();
        if (mapping.entities().isEmpty()) return;
        var then = new ImportedState(mapping, target, persistenceId);
        then.load(StoredCopy.of(copy.store(), target, persistenceId), snapshots, snapshot.sequenceNr());
        boolean agrees = mapping.agrees(target, snapshot, then.state())
                .or(() -> mapping.snapshotIfMapped(target, snapshot)
                        .map(event -> then.afterOnly(event).equals(then.state())))
                .orElse(true);
        if (!agrees)
            throw new NotImported(copy.entity() + " differs from " + CheckedMapping.placeOf(snapshot)
                    + ": a second writer has changed events that are deleted now, or a mapping was wrong");
    }

    private void add(List<JournalRecord> ofRow) {
        var number = ofRow.get(0).getOrigin().getSequenceNr();
        if (copy.isServed())
            throw new NotImported("a node has changed " + copy.entity() + ", which lacks number " + number
                    + " of the journal's " + persistenceId + ": both systems have accepted commands");
        if (snapshotRevision < 0) snapshotRevision = state.load(copy, snapshots, Long.MAX_VALUE);
        ofRow.forEach(state::apply);
        var bytes = ofRow.stream().mapToLong(JournalRecord::getSerializedSize).sum();
        var limits = copy.store().appendLimits();
        if (batch.size() + ofRow.size() > Math.min(BATCH_EVENTS, limits.recordsMax())
                || batchBytes + bytes > Math.min(BATCH_BYTES, limits.bytesMax() / 2)) flush();
        batch.addAll(ofRow);
        batchBytes += bytes;
    }

    private void flush() {
        if (batch.isEmpty()) return;
        var records = batch.stream()
                .map(record -> new Record(record.toByteString(), ""))
                .toList();
        var append = new Append(copy.entity(), head, StoredCopy.WRITER + persistenceId, records);
        var limits = copy.store().appendLimits();
        if (append.sizeBytes() > limits.bytesMax() || records.size() > limits.recordsMax())
            throw new NotImported("number " + batch.get(0).getOrigin().getSequenceNr() + " of the journal's "
                    + persistenceId + " becomes " + records.size() + " events of " + append.sizeBytes()
                    + " bytes, but the store accepts " + limits.recordsMax() + " events and " + limits.bytesMax()
                    + " bytes at once");
        beforeAppend.accept(batch);
        if (!(StoreRetries.get(() -> copy.store().append(append)) instanceof EventLog.Appended))
            throw new NotImported("another writer has appended events to " + copy.entity()
                    + " during the import of the journal's " + persistenceId);
        head = append.lastRevision();
        batch.clear();
        batchBytes = 0;
    }

    private void save(SnapshotRecord snapshot) {
        var envelope = SnapshotEnvelope.newBuilder()
                .setSnapshot(snapshots.sign(copy.entity(), snapshot))
                .build();
        if (envelope.getSerializedSize() > BATCH_BYTES) return;
        StoreRetries.get(() ->
                copy.store().save(new Snapshot(copy.entity(), head, "", Instant.now(), envelope.toByteString()), 1));
    }
}
