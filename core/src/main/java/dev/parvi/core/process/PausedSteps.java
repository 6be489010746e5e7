package dev.parvi.core.process;

import dev.parvi.core.logs.LogPages;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.Retry;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.ProcessCall;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the steps that have failed within a turn, and wait for their next attempt. A node knows only the failures that it has seen since its start,
 * and the next attempt may be minutes away. But each such pause has a timer, which names the event of its wait. Not for applications.
 */
public final class PausedSteps {
    /** Only the timers that are due first are checked, so the cost does not grow with the number of processes. */
    private static final int TIMERS_MAX = 500;

    /** The longest pause, with room for its jitter. */
    private static final long DUE_WITHIN_MILLIS = Retry.PAUSE_MAX.plusMinutes(1).toMillis();

    private PausedSteps() {}

    /** Gets each step that was found, with the time of its next attempt. */
    public interface Listener {
        void onPaused(String process, int place, Instant until);
    }

    /** Searches the timers of one worker of a process type, and reads their events one after the other. */
    public static CompletableFuture<Void> find(DeliveryStore store, String owner, long nowMillis, Listener listener) {
        return store.schedule()
                .between(owner, nowMillis, nowMillis + DUE_WITHIN_MILLIS, TIMERS_MAX)
                .thenCompose(timers -> Futures.atOnce(timers, 1, timer -> check(store, timer, listener)));
    }

    private static CompletableFuture<Void> check(DeliveryStore store, Schedule.Timer timer, Listener listener) {
        return LogPages.first(store, timer.entity(), timer.revision(), timer.revision())
                .thenAccept(found -> found.map(
                                entry -> StoredCalls.eventIn(entry).getWaiting().getCall())
                        .filter(call -> call.getKind() == ProcessCall.Kind.STEP && call.getAttempts() > 0)
                        .ifPresent(call -> listener.onPaused(
                                timer.entity(), call.getPlace(), Instant.ofEpochMilli(timer.timeMillis()))));
    }
}
