package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.OutcomeUnknown;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.jspecify.annotations.Nullable;

/**
 * Removes the history of a deleted entity: all snapshots, and the events before the tombstone if no consumer can need them. The reply to a
 * deletion confirms this, so it waits for the end. The events are deleted first, because a snapshot may replace events that are missing. The
 * snapshots are deleted when no snapshot is being written any more. Runs within the entity's actor.
 */
final class HistoryPurge {
    /** The maximum number of waiting replies. Further callers are asked to retry. */
    private static final int WAITING_MAX = 1_000;

    private final Host host;
    private final List<PendingCommand> waiting = new ArrayList<>(0);
    private Step step = Step.NOT_BEGUN;
    private int snapshotsInFlight;

    HistoryPurge(Host host) {
        this.host = host;
    }

    /** Begins the removal, unless it is in progress or complete. The tombstone must be stored. */
    void begin() {
        if (step != Step.NOT_BEGUN) return;
        step = Step.EVENTS;
        host.checkEventsUnused((areUnused, failure) -> {
            if (failure != null) onFailed(failure);
            else if (Boolean.TRUE.equals(areUnused)) host.deleteEvents();
            else onEventsRemoved();
        });
    }

    /** Sends the reply to a deletion when the history is removed. */
    void confirm(PendingCommand deletion) {
        if (step == Step.DONE) sendDeleted(deletion);
        else if (waiting.size() >= WAITING_MAX) sendUnknown(deletion);
        else {
            waiting.add(deletion);
            begin();
        }
    }

    /** Handles a message to the actor. Returns false if it does not concern the removal. */
    boolean receive(Object message) {
        if (message instanceof DeleteMessagesSuccess) onEventsRemoved();
        else if (message instanceof DeleteMessagesFailure failure) onFailed(failure.cause());
        else if (message instanceof DeleteSnapshotsSuccess) onDone();
        else if (message instanceof DeleteSnapshotsFailure failure) onFailed(failure.cause());
        else if (message instanceof Retry) begin();
        else return false;
        return true;
    }

    void onSnapshotBegun() {
        snapshotsInFlight++;
    }

    void onSnapshotEnded() {
        snapshotsInFlight--;
        removeSnapshots();
    }

    /** Answers the waiting callers with an unknown outcome. */
    void abandon() {
        release(this::sendUnknown);
    }

    private void onEventsRemoved() {
        step = Step.SNAPSHOTS_AWAITED;
        removeSnapshots();
    }

    private void removeSnapshots() {
        if (step != Step.SNAPSHOTS_AWAITED || snapshotsInFlight > 0) return;
        step = Step.SNAPSHOTS;
        host.deleteAllSnapshots();
    }

    private void onDone() {
        step = Step.DONE;
        release(this::sendDeleted);
    }

    private void onFailed(Throwable cause) {
        step = Step.NOT_BEGUN;
        abandon();
        host.retryLater(Retry.NOW, cause);
    }

    private void release(Consumer<PendingCommand> send) {
        var all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(send);
    }

    private void sendDeleted(PendingCommand deletion) {
        host.send(deletion, deletion.outcome());
    }

    private void sendUnknown(PendingCommand deletion) {
        host.send(deletion, new OutcomeUnknown("the entity is deleted, but some of its data may remain"));
    }

    /** The actor of the entity. Pekko reports the end of each deletion with a message, which belongs to {@link #receive}. */
    interface Host {
        /** Finds out whether no consumer can need the events before the tombstone. */
        void checkEventsUnused(BiConsumer<@Nullable Boolean, @Nullable Throwable> then);

        void deleteEvents();

        void deleteAllSnapshots();

        /** Reports a failed removal, and sends the message to the actor after a pause. */
        void retryLater(Object message, Throwable cause);

        void send(PendingCommand deletion, CommandOutcome outcome);
    }

    private enum Retry {
        NOW
    }

    private enum Step {
        NOT_BEGUN,
        EVENTS,
        SNAPSHOTS_AWAITED,
        SNAPSHOTS,
        DONE
    }
}
