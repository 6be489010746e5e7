package dev.parvi.persistence.cassandra;

import dev.parvi.persistence.cassandra.Epochs.Seen;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long events wait in open epochs. After an outage, those from before it are older than usual, because
 * epochs only advance while the feed is read. Thread-safe.
 */
final class FeedDelay {
    /** An epoch closes after {@link Epochs#OPEN} others, each of which may take longer than its minimum. */
    private static final Duration USUAL = Epochs.LENGTH.multipliedBy(Epochs.OPEN + 3);

    /** The last read of each epoch that is open. What was acknowledged before was announced in this epoch or an earlier one. */
    private final ArrayDeque<Seen> open = new ArrayDeque<>();

    private long completeNanos;
    private boolean isKnown;

    /** Records that nothing was waiting when this read began. */
    synchronized void onNothingWaits(Seen seen) {
        open.clear();
        complete(seen);
    }

    /** Returns how much longer than usual events may have been waiting that were in open epochs when this read began. */
    synchronized long millisAt(Seen seen) {
        if (!open.isEmpty() && open.getLast().current() == seen.current()) open.removeLast();
        open.add(seen);
        while (open.getFirst().current() < seen.open()) complete(open.remove());
        if (!isKnown) return Long.MAX_VALUE;
        var nanos = seen.begun().nanos() - completeNanos - USUAL.toNanos();
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    private void complete(Seen seen) {
        completeNanos = seen.begun().nanos();
        isKnown = true;
    }
}
