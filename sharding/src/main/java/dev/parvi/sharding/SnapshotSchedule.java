package dev.parvi.sharding;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.protobuf.SnapshotRecord;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an entity saves a snapshot. The state in memory is ahead of the store, so a snapshot is taken when a command is decided, and
 * saved only when its events are stored.
 */
final class SnapshotSchedule {
    private final CommandPipeline<?, ?> pipeline;
    private final int every;

    /** The snapshots that wait until their events are stored. */
    private @Nullable ArrayDeque<SnapshotRecord> waiting;

    private long revision;
    private boolean hasFailed;

    /** @param every the number of events between two snapshots */
    SnapshotSchedule(CommandPipeline<?, ?> pipeline, int every) {
        this.pipeline = pipeline;
        this.every = every;
    }

    /** Returns the revision of the last snapshot that was restored or passed to the store. */
    long revision() {
        return revision;
    }

    void onRestored(long restoredRevision) {
        revision = restoredRevision;
    }

    /** Returns a snapshot to save now if the recovery has replayed many events, otherwise null. */
    @Nullable
    SnapshotRecord dueAfterRecovery(long storedRevision) {
        return storedRevision - revision >= every ? release(pipeline.snapshot()) : null;
    }

    /** Takes a snapshot if the events of the last decision have reached a multiple of the interval. */
    void onDecided(long revisionBefore) {
        if (revisionBefore / every == pipeline.revision() / every || pipeline.isDeleted()) return;
        if (waiting == null) waiting = new ArrayDeque<>(1);
        waiting.addLast(pipeline.snapshot());
    }

    /** Removes and returns the oldest snapshot if its events are stored. Otherwise returns null. */
    @Nullable
    SnapshotRecord dueAfterEvent(long storedRevision) {
        if (waiting == null || waiting.isEmpty() || waiting.getFirst().getRevision() > storedRevision) return null;
        return release(waiting.removeFirst());
    }

    /** Records that a snapshot was not stored. Returns true for the first failure only. */
    boolean onFailed() {
        var isFirst = !hasFailed;
        hasFailed = true;
        return isFirst;
    }

    private SnapshotRecord release(SnapshotRecord snapshot) {
        revision = snapshot.getRevision();
        return snapshot;
    }
}
