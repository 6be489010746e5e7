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
 * Measures how long events wait in open epochs. Epochs normally advance because the feed is read, so they stand still during an outage. Events from
 * before the outage then wait longer than usual. Thread-safe.
 */
final class FeedDelay {
    /**
     * The usual wait of an event. An epoch closes after {@link Epochs#OPEN} further epochs. Each epoch may last longer than its minimum, so three
     * more are allowed for.
     */
    private static final Duration USUAL = Epochs.LENGTH.multipliedBy(Epochs.OPEN + 3);

    private static final Duration SHARED_FOR = Epochs.LENGTH.dividedBy(2);

    /**
     * For each open epoch, the last read that found it to be the current epoch. An append that was acknowledged before such a read was announced in
     * that epoch or an earlier epoch.
     */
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

    /** Records that the open epochs had no announcements when the read {@code seen} began. */
    synchronized void onNothingWaits(Seen seen) {
        open.clear();
        onClosed(seen, seen);
    }

    /**
     * Records that the feed contains every append acknowledged before {@code before} began. The caller has established that these appends are in epochs
     * that {@code later} found closed.
     */
    synchronized void onClosed(Seen before, Seen later) {
        if (!isKnown || before.begun().nanos() - completeNanos > 0)
            completeNanos = before.begun().nanos();
        completeBelow = Math.max(completeBelow, later.open());
        isKnown = true;
    }

    /**
     * Returns how much longer than usual the events of the open epochs may have waited, as of the start of the read {@code seen}. Returns
     * {@link Long#MAX_VALUE} if that is unknown.
     */
    synchronized long millisAt(Seen seen) {
        // The recorded time comes from another reader, which has already found later epochs closed. This reader does
        // not get the events of these epochs yet, so its own delay is unknown.
        if (seen.open() < completeBelow) return Long.MAX_VALUE;
        if (!open.isEmpty() && open.getLast().current() == seen.current()) open.removeLast();
        open.add(seen);
        while (open.getFirst().current() < seen.open()) onClosed(open.remove(), seen);
        if (!isKnown) return Long.MAX_VALUE;
        var nanos = seen.begun().nanos() - completeNanos - USUAL.toNanos();
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
