package dev.parvi.persistence.cassandra.feed;

import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.Epochs.Seen;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long events wait in open epochs. After an outage, those from before it are older than usual, because
 * epochs only advance while the feed is read. Thread-safe.
 */
final class FeedDelay {
    /** An epoch closes after {@link Epochs#OPEN} others, each of which may take longer than its minimum. */
    private static final Duration USUAL = Epochs.LENGTH.multipliedBy(Epochs.OPEN + 3);

    private static final Duration SHARED_FOR = Epochs.LENGTH.dividedBy(2);

    /** The last read of each epoch that is open. What was acknowledged before was announced in this epoch or an earlier one. */
    private final ArrayDeque<Seen> open = new ArrayDeque<>();

    private long completeNanos;
    private long completeBelow;
    private boolean isKnown;
    private @Nullable Search last;

    private record Search(Seen seen, CompletableFuture<Boolean> found) {}

    /**
     * Returns whether events wait in the open epochs. A search reads a partition for each epoch and slice, and each worker asks ten times a
     * second, so readers share a recent search of the same epochs.
     */
    synchronized CompletableFuture<Boolean> findWaiting(Seen seen, Supplier<CompletableFuture<Boolean>> search) {
        if (last == null
                || last.seen.current() != seen.current()
                || seen.begun().nanos() - last.seen.begun().nanos() >= SHARED_FOR.toNanos())
            last = new Search(seen, search.get().thenApply(found -> {
                if (!found) onNothingWaits(seen);
                return found;
            }));
        return last.found;
    }

    /** Records that nothing was waiting when this read began. */
    synchronized void onNothingWaits(Seen seen) {
        open.clear();
        onClosed(seen, seen);
    }

    /** Records that all that was acknowledged before one read began is in epochs that a later read has seen closed. */
    synchronized void onClosed(Seen before, Seen later) {
        if (!isKnown || before.begun().nanos() - completeNanos > 0)
            completeNanos = before.begun().nanos();
        completeBelow = Math.max(completeBelow, later.open());
        isKnown = true;
    }

    /** Returns how much longer than usual events may have been waiting that were in open epochs when this read began. */
    synchronized long millisAt(Seen seen) {
        // Another reader has overtaken this one, which does not get the epochs that were closed meanwhile.
        if (seen.open() < completeBelow) return Long.MAX_VALUE;
        if (!open.isEmpty() && open.getLast().current() == seen.current()) open.removeLast();
        open.add(seen);
        while (open.getFirst().current() < seen.open()) onClosed(open.remove(), seen);
        if (!isKnown) return Long.MAX_VALUE;
        var nanos = seen.begun().nanos() - completeNanos - USUAL.toNanos();
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
