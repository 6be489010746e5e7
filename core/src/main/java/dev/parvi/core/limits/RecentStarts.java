package dev.parvi.core.limits;

import dev.parvi.protobuf.LimitRule;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The attempts that count against the rate of one limit. Times are uptimes of the coordinator in milliseconds. Not thread-safe.
 *
 * <p>The other system counts a request when it arrives, which may be long after its attempt has begun. Only the end of the attempt shows that it has
 * arrived. An attempt that takes longer than the quickest one may have lost that time on its way there, so it counts as having begun so much later.
 */
final class RecentStarts {
    /** A start counts for this much longer than its period. Half of it covers a slow attempt, and half the error of that estimate. */
    private static final int MARGIN_PERCENT = 6;

    /** The most that the margin adds, and the most that a slow attempt adds. Otherwise long steps would take all starts. */
    private static final long ADDED_MILLIS_MAX = 1_000;

    /** The quick failures of an outage must not slow a limit down for ever. */
    private static final long QUICKEST_KEPT_MILLIS = 60_000;

    private final Queue<Start> starts = new PriorityQueue<>(Comparator.comparingLong(start -> start.countsFrom));
    private long quickest = Permits.NEVER;
    private long quickestAt;

    static final class Start {
        private final long grantedAt;
        private final long begunAt;
        private long endedAt = Permits.NEVER;
        private long countsFrom;

        private Start(long grantedAt, long begunAt) {
            this.grantedAt = grantedAt;
            this.begunAt = begunAt;
            this.countsFrom = begunAt;
        }
    }

    Start onRunning(long grantedAt, long now) {
        var start = new Start(grantedAt, now);
        starts.add(start);
        return start;
    }

    /** Takes a permit that is gone without a report of its start. It may have been used. */
    void onGone(long now) {
        onRunning(now, now).endedAt = now;
    }

    void onEnded(Start start, long now) {
        start.endedAt = now;
        if (now - start.grantedAt > quickest && now - quickestAt < QUICKEST_KEPT_MILLIS) return;
        quickest = now - start.grantedAt;
        quickestAt = now;
    }

    /** Forgets the starts whose period is over. Returns when that may be so for the next one. */
    long expire(LimitRule rule, long now) {
        var margin = Math.min(ADDED_MILLIS_MAX, rule.getPeriodMillis() * MARGIN_PERCENT / 100);
        var window = rule.getPeriodMillis() + margin;
        while (!starts.isEmpty() && starts.element().countsFrom + window <= now) {
            var start = starts.remove();
            if (quickest == Permits.NEVER) continue;
            var arrivedBy = Math.min(start.endedAt, now) - quickest - margin / 2;
            start.countsFrom = Math.min(arrivedBy, start.begunAt + ADDED_MILLIS_MAX);
            if (start.countsFrom + window > now) starts.add(start);
        }
        return starts.isEmpty() ? Permits.NEVER : starts.element().countsFrom + window;
    }

    int size() {
        return starts.size();
    }
}
