package dev.parvi.sharding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorContext;

/**
 * Tracks the deletion of the events and snapshots of a deleted entity, and the replies that wait for its end. The reply to a deletion
 * confirms that nothing is left, except events that consumers may need, so it is sent only then. The events are deleted first, because a snapshot may replace events that are
 * missing. The snapshots are deleted when no snapshot is being written any more.
 */
final class HistoryPurge {
    /** The maximum number of waiting replies. Further callers are asked to retry. */
    private static final int WAITING_MAX = 1_000;

    private final List<PendingCommand> waiting = new ArrayList<>(0);
    private Step step = Step.NOT_BEGUN;
    private int snapshotsInFlight;

    boolean isDone() {
        return step == Step.DONE;
    }

    /** Returns true if the caller must delete the events now, because no deletion is in progress or complete. */
    boolean begins() {
        if (step != Step.NOT_BEGUN) return false;
        step = Step.EVENTS;
        return true;
    }

    void onEventsRemoved() {
        step = Step.SNAPSHOTS_AWAITED;
    }

    void onSnapshotBegun() {
        snapshotsInFlight++;
    }

    void onSnapshotEnded() {
        snapshotsInFlight--;
    }

    /** Returns true if the caller must delete the snapshots now. */
    boolean reachesSnapshots() {
        if (step != Step.SNAPSHOTS_AWAITED || snapshotsInFlight > 0) return false;
        step = Step.SNAPSHOTS;
        return true;
    }

    /** Marks the deletion as complete, and passes the waiting replies to the consumer. */
    void onDone(Consumer<PendingCommand> onWaiting) {
        step = Step.DONE;
        abandon(onWaiting);
    }

    /** Marks the deletion as failed, and passes the waiting replies to the consumer. The next attempt starts from the beginning. */
    void onFailed(Consumer<PendingCommand> onWaiting) {
        step = Step.NOT_BEGUN;
        abandon(onWaiting);
    }

    /** Adds a reply that waits for the end of the deletion. Returns false if too many are waiting already. */
    boolean await(PendingCommand answer) {
        return waiting.size() < WAITING_MAX && waiting.add(answer);
    }

    /** Removes the waiting replies, and passes them to the consumer. */
    void abandon(Consumer<PendingCommand> onWaiting) {
        var all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(onWaiting);
    }

    /** The message that starts another attempt. */
    enum Retry {
        NOW;

        /** Sends this message to the actor after the given delay. */
        static void after(Duration pause, ActorContext actor) {
            var system = actor.system();
            system.scheduler().scheduleOnce(pause, actor.self(), NOW, system.dispatcher(), actor.self());
        }
    }

    private enum Step {
        NOT_BEGUN,
        EVENTS,
        SNAPSHOTS_AWAITED,
        SNAPSHOTS,
        DONE
    }
}
