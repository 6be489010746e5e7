package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Stores the snapshots of entities. A part of the {@link EventStore}. */
public interface SnapshotLog {
    /** Stores a snapshot, replacing one of the same revision, and removes all but the newest {@code kept} of the entity. */
    CompletableFuture<Void> save(Snapshot snapshot, int kept);

    /** Returns the newest valid snapshot in the range. Invalid ones are logged and skipped. */
    CompletableFuture<Optional<Snapshot>> load(String entity, SnapshotRange range);

    /** Removes the snapshots in the range. */
    CompletableFuture<Void> deleteSnapshots(String entity, SnapshotRange range);

    /** The entity's state after {@code revision} events. An empty writer is not compared with that of the event. */
    record Snapshot(String entity, long revision, String writer, Instant time, ByteString record) {}

    /** A range of snapshots. All bounds are inclusive. */
    record SnapshotRange(long revisionMin, long revisionMax, Instant timeMin, Instant timeMax) {
        /** Contains every snapshot. */
        public static final SnapshotRange ALL =
                new SnapshotRange(0, Long.MAX_VALUE, Instant.EPOCH, Instant.ofEpochMilli(Long.MAX_VALUE));

        /** Returns the range of this revision only. */
        public static SnapshotRange at(long revision) {
            return new SnapshotRange(revision, revision, ALL.timeMin, ALL.timeMax);
        }

        /** Returns the range of all revisions up to this one. */
        public static SnapshotRange upTo(long revision) {
            return new SnapshotRange(0, revision, ALL.timeMin, ALL.timeMax);
        }

        /** Returns whether the snapshot is in the range. */
        public boolean contains(Snapshot snapshot) {
            return snapshot.revision >= revisionMin
                    && snapshot.revision <= revisionMax
                    && !snapshot.time.isBefore(timeMin)
                    && !snapshot.time.isAfter(timeMax);
        }
    }
}
