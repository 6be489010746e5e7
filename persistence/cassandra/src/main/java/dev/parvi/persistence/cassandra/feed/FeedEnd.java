package dev.parvi.persistence.cassandra.feed;

import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.Watermark;
import dev.parvi.persistence.cassandra.epochs.Watermarks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Finds a cursor behind all acknowledged events, which none of them follows later.
 *
 * <p>Closing the open epochs is not enough after a crash. No watermark covers the last appends of the failed owner, so their first reader announces
 * them again, perhaps months later. They are therefore read now, and the cursor is taken behind these announcements. Thread-safe.
 */
public final class FeedEnd {
    /** Shorter than half of the epochs that are kept at least. */
    public static final Duration CHECKED_EVERY = Duration.ofSeconds(20);

    private static final int PAGE = 5_000;
    private static final int SHARED_MAX = 100;

    private final Feed feed;
    private final Epochs epochs;
    private final Watermarks watermarks;
    private final Map<Range, CompletableFuture<Void>> reads = BoundedMaps.lastAdded(SHARED_MAX);

    /** Closed epochs, including both ends. */
    private record Range(long first, long last) {}

    public FeedEnd(Feed feed, Epochs epochs, Watermarks watermarks) {
        this.feed = feed;
        this.epochs = epochs;
        this.watermarks = watermarks;
    }

    /** The owners are read first: the announcements for an owner that is retired by then precede the first wait. */
    public CompletableFuture<String> find() {
        return watermarks
                .activeOwners()
                .thenCompose(owners -> feed.awaitStored().thenCompose(end -> behindFailed(owners, end)))
                .thenApply(end -> FeedCursor.end(end).toString());
    }

    /** Reads the last appends of failed owners while their announcements are kept, although no reader may have asked for the end. */
    public CompletableFuture<?> readBeforeExpiry(long epochsKept) {
        return epochs.recent()
                .thenCompose(seen -> seen.current() <= epochsKept / 2
                        ? CompletableFuture.completedFuture(List.<Boolean>of())
                        : watermarks
                                .activeOwners()
                                .thenCompose(owners -> Requests.forEach(
                                        owners, owner -> readUncovered(owner, seen.current() - epochsKept / 2))));
    }

    private CompletableFuture<Long> behindFailed(List<UUID> owners, long end) {
        return Requests.forEach(owners, owner -> readUncovered(owner, end - 1))
                .thenCompose(haveFailed ->
                        haveFailed.contains(true) ? feed.awaitStored() : CompletableFuture.completedFuture(end));
    }

    /** Returns whether the owner has failed. The watermark of a running owner passes each epoch before it closes. */
    private CompletableFuture<Boolean> readUncovered(UUID owner, long lastClosed) {
        return watermarks.reaching(owner, lastClosed).thenCompose(found -> {
            var watermark = found.orElse(null);
            if (watermark == null || watermark.epoch() >= lastClosed) return CompletableFuture.completedFuture(false);
            var reach = watermark.epoch() + Watermark.REACH;
            return read(new Range(watermark.epoch() + 1, Math.min(reach, lastClosed)))
                    .thenCompose(read -> reach <= lastClosed ? watermarks.retire(owner, watermark) : Futures.done())
                    .thenApply(done -> true);
        });
    }

    /** After a crash, many clients ask for the end at once. */
    private synchronized CompletableFuture<Void> read(Range range) {
        return reads.compute(
                range,
                (same, known) -> known != null && !known.isCompletedExceptionally()
                        ? known
                        : epochs.read()
                                .thenCompose(seen ->
                                        read(FeedCursor.epoch(Math.max(range.first, seen.first()), 0), range.last)));
    }

    private CompletableFuture<Void> read(FeedCursor at, long lastEpoch) {
        return at.epoch() > lastEpoch
                ? Futures.done()
                : feed.page(Slices.ALL, "", at.toString(), PAGE)
                        .thenCompose(page ->
                                page.isLast() ? Futures.done() : read(FeedCursor.parse(page.next()), lastEpoch));
    }
}
