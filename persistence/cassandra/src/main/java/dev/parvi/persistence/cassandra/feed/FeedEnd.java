package dev.parvi.persistence.cassandra.feed;

import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.Mark;
import dev.parvi.persistence.cassandra.epochs.Watermark;
import dev.parvi.persistence.cassandra.epochs.Watermarks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Finds a cursor after all acknowledged events, such that the feed delivers none of these events after the cursor. Thread-safe.
 *
 * <p>An <i>owner</i> is a store instance that appends events. Its {@link Watermark} names the epoch up to which the feed has its appends. Usually
 * this class ends the current epoch, and waits until the watermarks of all owners have reached that epoch. No append of the epoch is under way then,
 * so the cursor can follow the epoch. This shortcut fails if a watermark stays behind, or if a recent announcement can repeat earlier events. This
 * class then waits until the epoch is closed, which takes five seconds.
 *
 * <p>After a crash, waiting is not enough. No watermark covers the last appends of the failed owner, so the first reader of such an append announces
 * it again. That may happen months later, and the feed would then deliver the append after the cursor. This class therefore reads those appends
 * itself, and takes the cursor after the new announcements.
 */
public final class FeedEnd {
    /**
     * The interval of {@link #readBeforeExpiry}. That method reads announcements once they have reached half of their lifetime, and must do so before
     * they are deleted. The interval must therefore be shorter than half of the lifetime, even with the lowest {@code feed-epochs-kept}.
     */
    public static final Duration CHECKED_EVERY = Duration.ofSeconds(20);

    private static final int PAGE = 5_000;
    private static final int SHARED_MAX = 100;

    /** How many announcements of each slice {@link #hasOnlyOwnMarks} examines. */
    private static final int SAMPLE = 60;

    private final Requests requests;
    private final FeedCql cql;
    private final Feed feed;
    private final Epochs epochs;
    private final Watermarks watermarks;
    private final Map<Range, CompletableFuture<Void>> reads = BoundedMaps.lastAdded(SHARED_MAX);

    /** Closed epochs, including both ends. */
    private record Range(long first, long last) {}

    public FeedEnd(Requests requests, FeedCql cql, Feed feed, Epochs epochs, Watermarks watermarks) {
        this.requests = requests;
        this.cql = cql;
        this.feed = feed;
        this.epochs = epochs;
        this.watermarks = watermarks;
    }

    public CompletableFuture<String> find() {
        return epochs.read()
                .thenCompose(first -> feed.hasMarks(first.open(), first.current())
                        .thenCompose(isBusy ->
                                isBusy ? awaitPassed(first.current(), first) : CompletableFuture.completedFuture(false))
                        .thenCompose(isPassed ->
                                isPassed ? CompletableFuture.completedFuture(first.current() + 1) : awaitClosed()))
                .thenApply(end -> FeedCursor.end(end).toString());
    }

    /**
     * Advances the current epoch until the watermarks of all owners have passed {@code epoch}, and returns whether the cursor can follow that
     * epoch. Gives up and returns false once two further epochs have ended.
     */
    private CompletableFuture<Boolean> awaitPassed(long epoch, Epochs.Seen seen) {
        if (seen.current() > epoch + 2) return CompletableFuture.completedFuture(false);
        var passed = seen.current() > epoch ? havePassed(epoch, seen) : CompletableFuture.completedFuture(false);
        return passed.thenCompose(havePassed -> havePassed
                ? hasOnlyOwnMarks(epoch)
                : epochs.move(seen)
                        .thenCompose(moved -> requests.host().after(Feed.PAUSE_MILLIS))
                        .thenCompose(paused -> epochs.read())
                        .thenCompose(later -> awaitPassed(epoch, later)));
    }

    /**
     * Returns whether the watermarks of all active owners have reached the epoch. An unconfirmed append of an open epoch could still land in that
     * epoch, and so before the cursor. The result is therefore false while an owner has such an append.
     */
    private CompletableFuture<Boolean> havePassed(long epoch, Epochs.Seen seen) {
        return watermarks
                .activeOwners()
                .thenCompose(owners -> Requests.forEach(owners, owner -> watermarks.reaching(owner, epoch)))
                .thenApply(all -> all.stream()
                        .flatMap(Optional::stream)
                        .allMatch(watermark -> watermark.epoch() >= epoch && !seen.finds(watermark.lastUnconfirmed())));
    }

    /**
     * Returns whether the sampled recent announcements cover only the events of their own epochs. An announcement covers earlier events too if it
     * repeats a late append, or if its owner has no watermark. Such an announcement is recognized by its write timestamp, which is the time of a
     * clock ({@link Mark}).
     */
    private CompletableFuture<Boolean> hasOnlyOwnMarks(long epoch) {
        var recent =
                LongStream.rangeClosed(epoch - Epochs.OPEN, epoch + 2).boxed().toList();
        return Requests.forEach(recent, each -> cql.findFirstMarks(each, SAMPLE).send(requests))
                .thenApply(marks ->
                        marks.stream().flatMap(List::stream).map(Mark::of).noneMatch(Mark::hasTime));
    }

    /**
     * Waits until the stored events are in closed epochs, and returns the epoch for the cursor.
     *
     * <p>During the wait, another node may announce the appends of a failed owner again, and then remove that owner from the active owners. The
     * cursor must follow these announcements too, so the active owners are read before the wait. If the failed owner is already removed by then, the
     * new announcements are already stored, and the wait covers them. Otherwise, {@link #behindFailed} handles the owner.
     */
    private CompletableFuture<Long> awaitClosed() {
        return watermarks
                .activeOwners()
                .thenCompose(owners -> feed.awaitStored().thenCompose(end -> behindFailed(owners, end)));
    }

    /**
     * Reads the last appends of failed owners before their announcements are deleted. {@link #find} also reads these appends, but needs the
     * announcements for that, and may not be called in time. So this method runs periodically.
     */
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

    /**
     * Reads the appends that the owner's watermark does not cover, and returns whether the owner has failed. The watermark of a running owner
     * passes each epoch before that epoch closes, so an owner whose watermark is before {@code lastClosed} counts as failed.
     */
    private CompletableFuture<Boolean> readUncovered(UUID owner, long lastClosed) {
        return watermarks.reaching(owner, lastClosed).thenCompose(found -> {
            var watermark = found.orElse(null);
            if (watermark == null) return CompletableFuture.completedFuture(false);
            if (watermark.isFinal() && watermark.lastUnconfirmed() <= lastClosed)
                return watermarks.retire(owner, watermark).thenApply(retired -> false);
            if (watermark.epoch() >= lastClosed) return CompletableFuture.completedFuture(false);
            var reach = watermark.epoch() + Watermark.REACH;
            return read(new Range(watermark.epoch() + 1, Math.min(reach, lastClosed)))
                    .thenCompose(read -> reach <= lastClosed ? watermarks.retire(owner, watermark) : Futures.done())
                    .thenApply(done -> true);
        });
    }

    /**
     * Reads the feed in these epochs only for its side effect: the read announces an append again if nothing proves that the feed has it. After a
     * crash, many clients ask for the end at once, so they share one read.
     */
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
