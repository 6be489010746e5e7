package dev.parvi.persistence.cassandra.timers;

import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.cassandra.connection.StoreHost;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.TaskFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Searches the times before a {@linkplain OpenTimes limit} for the first timer. Cassandra has to skip all deleted rows of a request within its
 * time limit, so the search reads in parts, and repeats a part that fails.
 */
final class TimerSweep {
    /** Deleted rows are not compacted for an hour, so most of them are in twice that period. */
    private static final long IN_PARTS_MILLIS = Duration.ofHours(2).toMillis();

    private static final long PART_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final long PAUSE_MILLIS = 2_000;

    private final StoreHost host;
    private final BackgroundTask task;

    TimerSweep(StoreHost host) {
        this.host = host;
        this.task = BackgroundTask.occasional("store-timer-sweep").until(host::isClosed);
    }

    /** Returns the first timer before this time, if there is one. Fails only if the store is closed. */
    CompletableFuture<List<Timer>> first(Reader reader, long endMillis) {
        return first(reader, 0, endMillis);
    }

    private CompletableFuture<List<Timer>> first(Reader reader, long from, long end) {
        if (from >= end) return CompletableFuture.completedFuture(List.of());
        var next = Math.max(end - IN_PARTS_MILLIS, from + Math.min(PART_MILLIS, end - from));
        return reader.first(from, next - 1)
                .handle((found, failure) -> {
                    if (failure == null) {
                        task.onSuccess();
                        return found.isEmpty() ? first(reader, next, end) : CompletableFuture.completedFuture(found);
                    }
                    task.onFailure(new TaskFailure(
                            "overlooked scheduled commands cannot be searched for: " + Failures.cause(failure)));
                    return pause().thenCompose(over -> first(reader, from, end));
                })
                .thenCompose(found -> found);
    }

    private CompletableFuture<Void> pause() {
        return host.isClosed()
                ? CompletableFuture.failedFuture(new NotServing("the store is closed"))
                : host.after(PAUSE_MILLIS);
    }

    /** Reads the timers of one owner. */
    interface Reader {
        /** Returns at most one timer. Both times are included. */
        CompletableFuture<List<Timer>> first(long fromMillis, long untilMillis);
    }
}
