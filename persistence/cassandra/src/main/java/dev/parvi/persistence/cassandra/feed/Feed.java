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
 * Reads the change feed. A reader without a cursor begins with a <i>walk</i>, which reads the histories of all entities in the order of their tokens.
 * It then reads the announcements of one closed epoch after the other. An epoch closes only when enough later epochs have begun. So while an open
 * epoch contains announcements, readers also advance the current epoch. The package description explains these terms.
 */
public final class Feed {
    private static final int ENTITIES_MAX = 100;

    private static final int READS_MAX = 200;
    static final long PAUSE_MILLIS = 100;
    private static final Duration FULL_SEARCH_EVERY = Duration.ofSeconds(10);

    /**
     * {@link #next} reads a partition for each epoch after the cursor. It therefore returns 0 for a reader that is more than this many epochs
     * behind.
     */
    private static final long EPOCHS_AHEAD_MAX = 2 * Epochs.OPEN;

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final ClosedEpochs closed;
    private final RingWalk walk;
    private final EntityFeedReader entityReader;
    private final SharedChunks shared;

    private final FeedDelay delay = new FeedDelay();

    /** The last epoch in which an announcement was found. While that epoch is open, {@link #hasMarks} needs no search of the open epochs. */
    private final AtomicLong markedEpoch = new AtomicLong(-1);

    /**
     * Whether the Cassandra role may only read. Such a role cannot advance the epoch, so its walks cannot wait for open epochs to close, and deliver
     * the events of these epochs at once.
     */
    private volatile boolean isReadOnly;

    /** The epoch numbers with which {@link #changeMark} last searched all open epochs and found no announcement. */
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
     * Returns a mark with which callers can detect appends: if two calls return the same mark and it is not empty, nothing was appended in between.
     * The mark is the number of the current epoch, or an empty string while an open epoch has announcements. Every append leaves an announcement in
     * an open epoch, so the mark stays empty until that epoch closes. By then, the current epoch has a higher number.
     *
     * <p>Writers announce in the current epoch, unless they were paused. So while the store is quiet, each call searches only the current epoch. The
     * earlier open epochs are searched once in {@link #FULL_SEARCH_EVERY}, so the append of a paused writer can change the mark that much later.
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
     * Returns the first revision of the entity that is announced after the cursor, or 0. The epoch that is stored with an event does not show that: a
     * slow append may have an epoch before the cursor, and be announced again after the cursor. This method therefore reads the announcements.
     */
    public CompletableFuture<Long> next(String entity, String cursor) {
        return epochs.recent().thenCompose(seen -> {
            var at = cursor.isEmpty() ? FeedCursor.walk(seen.open()) : FeedCursor.parse(cursor);
            var slice = Slices.of(entity);
            var first = slice < at.place() ? at.epoch() + 1 : at.epoch();
            var isInSlice = slice == at.place() && !at.entity().isEmpty();
            var isNear = seen.first() <= first && first <= seen.current() && seen.current() - first <= EPOCHS_AHEAD_MAX;
            if (at.walks() || isInSlice || !isNear) return CompletableFuture.completedFuture(0L);
            // A cached epoch may be one behind the current epoch, so the following epoch is searched too.
            var unread =
                    LongStream.rangeClosed(first, seen.current() + 1).boxed().toList();
            return cql.findMarksOf(entity, unread)
                    .send(requests)
                    .thenCompose(rows -> firstOf(rows.stream().map(Mark::of).toList(), at.start()));
        });
    }

    /**
     * Returns the first revision that these announcements cover, or 0. An announcement may belong to an append that was fenced and stored nothing.
     * Callers ask only after a new event was stored, so a single announcement must belong to that event. If there are several announcements, the
     * events themselves are read.
     */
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
            // Other readers may close epochs while this page is read, which lowers the measured delay. This page does
            // not get the events of those epochs, so the delay is measured before the page is read.
            page.delayMillis = delay.millisAt(seen);
            if (isAtEnd(at, seen)) return advanceEpoch(page).thenApply(moved -> page.toFeedPage(true));
            return fill(page, READS_MAX)
                    .thenCompose(isLast -> (at.walks() ? epochs.read() : closed.epochAfterReads()).thenApply(now -> {
                        // Announcements are deleted only after the first kept epoch has moved past them. If the
                        // cursor's epoch is still kept now, after the reads, then the page has missed none.
                        if (at.epoch() < now.first())
                            throw new LostCursor(cursor, "the announcements of its epoch were deleted");
                        return page.toFeedPage(isLast);
                    }));
        });
    }

    /**
     * Returns the epoch numbers on which a page is based. Most readers use the node's cached numbers. If those are outdated, fewer epochs count as
     * closed, so events are only delayed. {@link #awaitStored} updates the cache, so later pages include all epochs for which it has waited.
     *
     * <p>A cursor may already be inside an epoch that the cached numbers still show as open. Its reader would then stop in the middle of that epoch.
     * In that case, and for an empty cursor, the numbers are read from Cassandra.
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
     * Reads the next entities of a walk. After the walk, the reader continues with the epochs from {@code at.epoch()} on. The walk leaves out the
     * events of those epochs, which would otherwise be delivered twice.
     *
     * <p>An event that is left out may have been acknowledged before the walk began. The reader must get all such events before a page is marked as
     * the last, but the feed delivers only closed epochs. So when the walk leaves out an event, it waits until the epochs that were open at its start
     * are closed.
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

    /**
     * Called while a walk waits for open epochs to close. Advances the current epoch, and then pauses. Advancing can fail when nodes contend for it.
     * The next page then tries again.
     */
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

    /**
     * Returns the position after a full page of announcements that ends with the entity {@code last}. Cassandra sorts announcements by the bytes of
     * their ids, so the cursor can skip the ids before and after the prefix. Java compares strings in another order, but both orders agree if one of
     * the strings is ASCII. So ids are skipped only if the prefix is ASCII.
     */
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
        // Only the workers of consumers share their reads of events. Copies, streams and FeedEnd need reads of their
        // own. A worker is recognized by its request: no other reader asks for one entity type in only some slices.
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
     * Called when all closed epochs have been read. If an open epoch contains announcements, this method advances the current epoch, so that the open
     * epoch closes. An epoch has a minimum length, so the attempt may be too early. A later request then tries again.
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
