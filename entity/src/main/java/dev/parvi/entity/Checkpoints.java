package dev.parvi.entity;

import dev.parvi.protobuf.CheckpointSummary;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.EventRecord;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What the events of one entity say about its checkpoints. Only entities with retention have one. Not thread-safe. */
final class Checkpoints {
    /** Events remain until a later checkpoint is old too, so this share of {@code keep} is stored in addition. */
    private static final int PER_KEEP = 8;

    private final CheckpointSummary.Builder summary;

    Checkpoints(CheckpointSummary summary) {
        this.summary = summary.toBuilder();
    }

    void onEvent(EventRecord event, long place) {
        if (event.hasCheckpoint()) {
            summary.setKeyMillis(event.getCheckpoint().getKeyMillis());
            onKey(summary.getKeyMillis());
        }
        if (event.hasCheckpoint() || place == 1) summary.setLastMillis(event.getTimeMillis());
        if (event.hasOutcome() && !Origin.of(event.getOutcome()).hasFinalOutcomes())
            onKey(KeyTimes.of(event.getOutcome()));
        summary.setForgotten(Math.max(summary.getForgotten(), event.getForgotten()))
                .setExpired(OwnEvents.isExpiry(event));
    }

    private void onKey(long millis) {
        summary.setLatestKeyMillis(Math.max(summary.getLatestKeyMillis(), millis));
    }

    /** The last checkpoint may be from a clock that was far ahead. */
    boolean isDue(@Nullable Duration keep, Instant now) {
        return keep != null && Math.abs(now.toEpochMilli() - summary.getLastMillis()) >= keep.toMillis() / PER_KEEP;
    }

    EventCheckpoint.Builder next() {
        return EventCheckpoint.newBuilder().setKeyMillis(summary.getLatestKeyMillis());
    }

    /** Only events before a checkpoint are removed. Of a key without a time, something remains only after an erasure or expiry. */
    boolean mayCover(long keyMillis) {
        return keyMillis == KeyTimes.NONE ? forgotten() > 0 : keyMillis <= summary.getKeyMillis();
    }

    long forgotten() {
        return summary.getForgotten();
    }

    boolean isExpired() {
        return summary.getExpired();
    }

    CheckpointSummary toStored() {
        return summary.build();
    }
}
