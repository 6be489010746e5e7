package dev.parvi.core.delivery;

import dev.parvi.core.time.Moment;
import java.util.Map;

/** Work on a share of the feed that a {@link WorkerHost} runs. Call it from one thread at a time. */
public interface WorkerLoop {
    /** Does everything that is possible now. Call it at the start, at the uptime that it returns, and whenever the host is woken. */
    long advance(Moment now);

    /** Continues from the stored position after a pause. Returns when {@link #advance} must be called again. */
    long restart(Throwable failure, Moment now);

    /**
     * Reports that events were stored. Call {@link #advance} afterwards.
     *
     * @param revisions by entity, the stored revision of an event whose append was acknowledged; the map may omit any entity
     */
    default void hint(Map<String, Long> revisions, Moment now) {}

    /** Reports that the tasks of a process have changed at this revision. Thread-safe. */
    default void hintTasks(String process, long revision) {}

    /** Returns whether steps of processes wait or run here. Their attempts go on after the end of the worker. Thread-safe. */
    default boolean hasTasks() {
        return false;
    }

    /** Ends the work after what is under way. Call {@link #advance} until {@link #hasEnded}. */
    void stop();

    /**
     * Returns whether this worker will store no further position, so that the next worker may begin. Deliveries that this worker has given up may
     * still run.
     */
    default boolean hasLeftPosition() {
        return hasEnded();
    }

    boolean hasEnded();
}
