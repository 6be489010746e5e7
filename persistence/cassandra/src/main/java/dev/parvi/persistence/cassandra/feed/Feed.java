package dev.parvi.persistence.cassandra.feed;

import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.Mark;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.Part;
import dev.parvi.persistence.cassandra.history.RingWalk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change feed: first the histories of all entities, in the order of their tokens, and then the announcements of one closed epoch
 * after the other. Reading advances the current epoch as long as an open epoch contains announcements.
 */
public final class Feed {
    private static final int ENTITIES_MAX = 100;

    private static final int READS_MAX = 200;
    static final long PAUSE_MILLIS = 100;
    private static final Duration FULL_SEARCH_EVERY = Duration.ofSeconds(10);

    /** {@link #next} reads a partition for each epoch, so it does not serve a reader that is further behind. */
    private static final long EPOCHS_AHEAD_MAX = 2 * Epochs.OPEN;

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final ClosedEpochs closed;
    private final RingWalk walk;
    private final EntityFeedReader entityReader;
    private final SharedChunks shared;

    private final FeedDelay delay = new FeedDelay();

    /** The last epoch in which an announcement was found. No search is needed while it is open. */
    private final AtomicLong markedEpoch = new AtomicLong(-1);

    /** A role that may only read cannot close epochs, so its walks deliver the events of open epochs too. */
    private volatile boolean isReadOnly;

    /** The read before the last search of all open epochs that found nothing. */
    private volatile Epochs.@Nullable Seen lastQuiet;

    public Feed(Requests requests, FeedCql cql, Epochs epochs, RingWalk walk, EntityFeedReader entityReader) {
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
        this.closed = new ClosedEpochs(requests, cql, epochs);
        this.walk = walk;
        this.entityReader = entityReader;
        this.shared = new SharedChunks(entityReader, requests.host().clocks());
    }

    /** Returns the cursor from which the feed delivers everything that is acknowledged from now on. */
    public CompletableFuture<String> recent() {
        return epochs.read().thenApply(seen -> FeedCursor.epoch(seen.open(), 0).toString());
    }

    /** Waits until the epochs that are open now are closed, or have no announcements. Returns the first epoch after the stored events. */
    public CompletableFuture<Long> awaitStored() {
        return epochs.read().thenCompose(seen -> awaitClosed(seen, seen));
    }

    /**
     * Returns the epoch if no open one has announcements. An append leaves one, which stays in an open epoch until that number grows. Only a writer
     * that was paused uses an epoch before the current one, so a quiet store searches those less often.
     */
    public CompletableFuture<String> changeMark() {
        return epochs.read().thenCompose(seen -> {
            var quiet = lastQuiet;
            var wasQuiet = quiet != null
                    && quiet.current() == seen.current()
                    && markedEpoch.get() < seen.open()
                    && quiet.begun().isWithin(FULL_SEARCH_EVERY, seen.begun());
            return hasMarks(wasQuiet ? seen.current() : seen.open(), seen.current())
                    .thenApply(found -> {
                        if (!found && !wasQuiet) lastQuiet = seen;
                        return found ? "" : "" + seen.current();
                    });
        });
    }

    CompletableFuture<Boolean> hasMarks(long firstEpoch, long lastEpoch) {
        if (firstEpoch > lastEpoch) return CompletableFuture.completedFuture(false);
        var known = markedEpoch.get();
        if (firstEpoch <= known && known <= lastEpoch) return CompletableFuture.completedFuture(true);
        var open = LongStream.rangeClosed(firstEpoch, lastEpoch).boxed().toList();
        return cql.findMarkedEpochs(open).send(requests).thenApply(rows -> {
            rows.forEach(row -> markedEpoch.accumulateAndGet(row.getLong("epoch"), Math::max));
            return !rows.isEmpty();
        });
    }

    private CompletableFuture<Long> awaitClosed(Epochs.Seen seen, Epochs.Seen first) {
        return hasMarks(seen.open(), first.current()).thenCompose(found -> {
            if (found)
                return epochs.move(seen)
                        .thenCompose(moved -> requests.host().after(PAUSE_MILLIS))
                        .thenCompose(paused -> epochs.read())
                        .thenCompose(later -> awaitClosed(later, first));
            delay.onClosed(first, seen);
            return CompletableFuture.completedFuture(Math.min(seen.open(), first.current() + 1));
        });
    }

    /**
     * Returns the first revision of the entity that is announced after the cursor, or 0. The epochs of the events would not show this: an append
     * that took long is stored under an epoch that the reader has passed without finding it.
     */
    public CompletableFuture<Long> next(String entity, String cursor) {
        return epochs.recent().thenCompose(seen -> {
            var at = cursor.isEmpty() ? FeedCursor.walk(seen.open()) : FeedCursor.parse(cursor);
            var slice = Slices.of(entity);
            var first = slice < at.place() ? at.epoch() + 1 : at.epoch();
            var isInSlice = slice == at.place() && !at.entity().isEmpty();
            var isNear = seen.first() <= first && first <= seen.current() && seen.current() - first <= EPOCHS_AHEAD_MAX;
            if (at.walks() || isInSlice || !isNear) return CompletableFuture.completedFuture(0L);
            // A recent epoch may be one behind.
            var unread =
                    LongStream.rangeClosed(first, seen.current() + 1).boxed().toList();
            return cql.findMarksOf(entity, unread)
                    .send(requests)
                    .thenCompose(rows -> firstOf(rows.stream().map(Mark::of).toList(), at.start()));
        });
    }

    /** Callers know of a new event, which has an announcement. Any other announcement may belong to a fenced append, so the events decide then. */
    private CompletableFuture<Long> firstOf(List<Mark> marks, long start) {
        if (marks.size() <= 1)
            return CompletableFuture.completedFuture(
                    marks.isEmpty() ? 0L : marks.get(0).revision());
        return entityReader
                .readChunk(Part.of(marks, start), 1)
                .thenApply(chunk -> chunk.events().isEmpty() || !chunk.damaged().isEmpty()
                        ? 0L
                        : chunk.events().get(0).revision());
    }

    public CompletableFuture<FeedPage> page(Slices slices, String prefix, String cursor, int max) {
        return epochFor(slices, cursor).thenCompose(seen -> {
            var at = cursor.isEmpty() ? FeedCursor.walk(seen.open()) : FeedCursor.parse(cursor);
            if (at.epoch() > seen.current()) throw new LostCursor(cursor, "its epoch is in the future");
            var page = new PageDraft(slices, prefix, max, at, seen);
            // Other readers may close epochs while this page is read, and it does not have their events.
            page.delayMillis = delay.millisAt(seen);
            if (isAtEnd(at, seen)) return advanceEpoch(page).thenApply(moved -> page.toFeedPage(true));
            return fill(page, READS_MAX)
                    .thenCompose(isLast -> (at.walks() ? epochs.read() : closed.epochAfterReads()).thenApply(now -> {
                        // Announcements are deleted only after the first kept epoch has moved past them. What was read
                        // before that is complete.
                        if (at.epoch() < now.first())
                            throw new LostCursor(cursor, "the announcements of its epoch were deleted");
                        return page.toFeedPage(isLast);
                    }));
        });
    }

    /**
     * Readers at the end share the node's regular read of the epoch. That only delays them: it is no older than the last read of {@link #awaitStored}, and
     * a search for announcements is shared for as long. A reader that is ahead of it must not stop in the middle of an epoch.
     */
    private CompletableFuture<Epochs.Seen> epochFor(Slices slices, String cursor) {
        return epochs.recent()
                .thenCompose(seen -> cursor.isEmpty()
                                || FeedCursor.parse(cursor).epoch() >= seen.open()
                                        && !FeedCursor.parse(cursor).isAt(seen.open(), slices.first())
                        ? epochs.read()
                        : CompletableFuture.completedFuture(seen));
    }

    private static boolean isAtEnd(FeedCursor at, Epochs.Seen seen) {
        return !at.walks() && at.epoch() >= seen.open();
    }

    /** Reads until the page is full, nothing is left, or the number of reads is used up. Returns whether nothing is left. */
    private CompletableFuture<Boolean> fill(PageDraft page, int reads) {
        if (page.isWaiting) return moveForWalk(page.seen).thenApply(moved -> false);
        if (page.isFull() || reads == 0) return CompletableFuture.completedFuture(false);
        if (page.at.walks()) return readWalk(page).thenCompose(done -> fill(page, reads - 1));
        if (page.at.epoch() >= page.seen.open()) return advanceEpoch(page).thenApply(moved -> true);
        return readSlice(page).thenCompose(done -> fill(page, reads - 1));
    }

    /**
     * Leaves out the events of the epochs that follow the walk, which would deliver them again. The first last page must still have all that was
     * acknowledged before the walk. So the walk waits at such an event until the epochs are closed that were open at its start.
     */
    private CompletableFuture<Void> readWalk(PageDraft page) {
        var at = page.at;
        var place = at.place() == Long.MIN_VALUE ? "" : Long.toString(at.place());
        var lastEpoch = isReadOnly ? Long.MAX_VALUE : at.epoch() - 1;
        var listed = hasMarks(page.seen.open(), at.epoch() + Epochs.OPEN).thenCompose(areOpen -> {
            page.waitsForLater = areOpen;
            return walk.page(page.prefix, place, ENTITIES_MAX, page.tokens::put);
        });
        return listed.thenCompose(found -> {
            var parts = new ArrayDeque<Part>();
            for (var extent : startingWith(at.entity(), found))
                if (page.slices.contains(extent.entity()) && !at.hasDelivered(extent.entity()))
                    parts.add(at.rest(Part.upTo(lastEpoch, extent.entity())));
            var next = found.next().isEmpty()
                    ? at.in(at.epoch(), page.slices.first())
                    : at.at(Long.parseLong(found.next()));
            return readAll(page, parts, next);
        });
    }

    /** The next page tries again if the move fails, as it does when nodes contend for it. */
    private CompletableFuture<Void> moveForWalk(Epochs.Seen seen) {
        return epochs.move(seen)
                .exceptionally(failure -> {
                    if (RequestFailure.isReadOnly(failure)) isReadOnly = true;
                    return null;
                })
                .thenCompose(moved -> requests.host().after(Epochs.REFRESH.toMillis()));
    }

    /** Returns the entities from this one on, or all of them if it is not among them. */
    private static List<EntityExtent> startingWith(String entity, EntityPage found) {
        var entities = found.entities();
        for (var n = 0; n < entities.size(); n++)
            if (entities.get(n).entity().equals(entity)) return entities.subList(n, entities.size());
        return entities;
    }

    private CompletableFuture<Void> readSlice(PageDraft page) {
        var at = page.at;
        var size = page.isOfCopy() ? ClosedEpochs.LARGE_PAGE : ClosedEpochs.PAGE;
        return closed.read(at.epoch(), (int) at.place(), at.firstId(), size).thenCompose(marks -> {
            var byEntity = marks.stream()
                    .filter(mark -> mark.entity().startsWith(page.prefix))
                    .collect(Collectors.groupingBy(Mark::entity, LinkedHashMap::new, Collectors.toList()));
            var parts = new ArrayDeque<Part>();
            for (var ofEntity : byEntity.values()) parts.add(at.rest(Part.of(ofEntity, at.start())));
            return readAll(
                    page,
                    parts,
                    marks.size() < size
                            ? nextSlice(page)
                            : afterMarks(page, marks.get(marks.size() - 1).entity()));
        });
    }

    /** Announcements are sorted by their bytes, so the other types can be skipped. Java sorts a text in the same way against ASCII. */
    private static FeedCursor afterMarks(PageDraft page, String last) {
        var prefix = page.prefix;
        if (last.startsWith(prefix) || !prefix.chars().allMatch(c -> c < 0x80)) return page.at.behind(last);
        if (last.compareTo(prefix) > 0) return nextSlice(page);
        var before = prefix.substring(0, prefix.length() - 1);
        return page.at.behind(last.compareTo(before) < 0 ? before : last);
    }

    private static FeedCursor nextSlice(PageDraft page) {
        var slice = (int) page.at.place();
        return slice < page.slices.last()
                ? page.at.in(page.at.epoch(), slice + 1)
                : page.at.in(page.at.epoch() + 1, page.slices.first());
    }

    /** Reads the parts in order, several at a time. The page then continues at {@code next}, unless it is full before. */
    private CompletableFuture<Void> readAll(PageDraft page, ArrayDeque<Part> parts, FeedCursor next) {
        if (page.isFull()) return CompletableFuture.completedFuture(null);
        if (parts.isEmpty()) {
            page.at = next;
            return CompletableFuture.completedFuture(null);
        }
        var together = new ArrayList<Part>();
        while (!parts.isEmpty() && together.size() < Math.min(page.room(), page.parallelReads(parts.getFirst())))
            together.add(parts.remove());
        // Only workers read some slices of one type. Copies, streams and FeedEnd need reads of their own.
        var shares = !page.at.walks() && !page.prefix.isEmpty() && !page.slices.equals(Slices.ALL);
        var chunks = together.stream()
                .map(part -> shares ? shared.read(part, page.room()) : entityReader.readChunk(part, page.room()))
                .toList();
        return CompletableFuture.allOf(chunks.toArray(CompletableFuture[]::new)).thenCompose(done -> {
            for (var n = 0; n < chunks.size() && !page.isFull(); n++)
                page.add(together.get(n), chunks.get(n).join());
            return readAll(page, parts, next);
        });
    }

    /**
     * Called when all closed epochs have been read. If an open epoch contains announcements, the current epoch must advance: now, or with a
     * later request if it is too early.
     */
    private CompletableFuture<Void> advanceEpoch(PageDraft page) {
        var seen = page.seen;
        return delay.findWaiting(seen, () -> hasMarks(seen.open(), seen.current()))
                .thenCompose(found -> {
                    if (found) return epochs.move(seen);
                    page.delayMillis = 0;
                    return CompletableFuture.<Void>completedFuture(null);
                })
                .exceptionally(failure -> null);
    }
}
