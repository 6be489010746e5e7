package dev.parvi.persistence;

import dev.parvi.core.timers.Schedule;
import dev.parvi.core.timers.Schedule.Excerpt;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The timers of consumers, whose changes are fenced by the log of their owner. */
public interface TimerStore extends Schedule {
    /**
     * Appends events to the log of the owner, and then changes its timers. If the append is fenced, nothing changes. If this process or the
     * store fails in between, the events may be stored without the changes, so they must not say that the changes were made.
     *
     * <p>A change is ignored if a later revision has set the timer.
     *
     * @param append events for the entity that is the owner
     */
    CompletableFuture<AppendResult> change(Append append, List<Change> changes);

    /** Returns the earliest timers in the order of their times, for any process. Never writes. */
    default CompletableFuture<Excerpt> earliest(String owner, int max) {
        return due(owner, Long.MAX_VALUE, max).thenApply(page -> Excerpt.of(page, max));
    }

    /**
     * Makes sure that a timer which a copy has set will be due. A store may hide a timer that was cancelled and then set again with the same
     * revision and time. It then becomes due a few milliseconds later. No worker of the owner may run.
     */
    default CompletableFuture<Void> revive(String owner, Timer timer) {
        return CompletableFuture.completedFuture(null);
    }
}
