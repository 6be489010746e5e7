package dev.parvi.core.timers;

import dev.parvi.core.time.Moment;
import java.util.List;

/** Acts on the timers of one worker when they are due. Not thread-safe. */
public interface WorkerTimers {
    /** Takes changes that will be stored. */
    void onChanging(List<Schedule.Change> changes);

    /** Takes the changes that were stored with a position. */
    void onChanged(List<Schedule.Change> changes);

    /** Reports that a read has reached the end of the feed. */
    default void onFeedEnd(Moment begun, long delayMillis) {}

    /** Returns whether the worker must not rest. */
    boolean hasDue();

    /** Returns the uptime of the next call that is needed. */
    long advance(Moment now);
}
