package dev.parvi.persistence.cassandra.feed;

import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.FeedChunk;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.Part;
import dev.parvi.persistence.cassandra.history.RingWalk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Reads the change feed: first the histories of all entities, in the order of their tokens, and then the announcements of one closed epoch
 * after the other. Reading advances the current epoch as long as an open epoch contains announcements.
 */
public final class Feed {
    private static final int ENTITIES_MAX = 100;
    private static final int PARALLEL = 4;
    private static final int PARALLEL_MAX = 32;

    /** A larger page reads more entities at once. One backup must keep up with all writers. */
    private static final int EVENTS_A_READ = 150;

    private static final int READS_MAX = 200;
    private static final long PAUSE_MILLIS = 100;

    /** {@link #next} reads a partition for each epoch, so it does not serve a reader that is further behind. */
    private static final long EPOCHS_AHEAD_MAX = 2 * Epochs.OPEN;

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final ClosedEpochs closed;
    private final RingWalk walk;
    private final EntityFeedReader entityReader;
    private final CassandraSettings settings;
    private final FeedDelay delay = new FeedDelay();

    /** The last epoch in which an announcement was found. No search is needed while it is open. */
    private final AtomicLong markedEpoch = new AtomicLong(-1);

    public Feed(
            Requests requests,
            FeedCql cql,
            Epochs epochs,
            RingWalk walk,
            EntityFeedReader entityReader,
            CassandraSettings settings) {
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
        this.closed = new ClosedEpochs(requests, cql, epochs);
        this.walk = walk;
        this.entityReader = entityReader;
        this.settings = settings;
    }

    /** Returns a cursor after everything that was acknowledged before this call. */
    public CompletableFuture<String> end() {
        return awaitStored().thenCompose(closed -> recent());
    }

    /** Returns the cursor from which the feed delivers everything that is acknowledged from now on. */
    public CompletableFuture<String> recent() {
        return epochs.read().thenApply(seen -> Cursor.epoch(seen.open(), 0).toString());
    }

    /** Completes when the epochs that are open now are closed, or have no announcements. */
    public CompletableFuture<Void> awaitStored() {
        return epochs.read().thenCompose(seen -> awaitClosed(seen, seen));
    }

    /** Returns the epoch if no open one has announcements. An append leaves one, which stays in an open epoch until that number grows. */
    public CompletableFuture<String> changeMark() {
        return epochs.read()
                .thenCompose(seen ->
                        hasMarks(seen.open(), seen.current()).thenApply(found -> found ? "" : "" + seen.current()));
    }

    private CompletableFuture<Boolean> hasMarks(long firstEpoch, long lastEpoch) {
        var known = markedEpoch.get();
        if (firstEpoch <= known && known <= lastEpoch) return CompletableFuture.completedFuture(true);
        var open = LongStream.rangeClosed(firstEpoch, lastEpoch).boxed().toList();
        return requests.sendForAll(cql.findMarkedEpochs(open)).thenApply(rows -> {
            rows.forEach(row -> markedEpoch.accumulateAndGet(row.getLong("epoch"), Math::max));
            return !rows.isEmpty();
        });
    }

    private CompletableFuture<Void> awaitClosed(Epochs.Seen seen, Epochs.Seen first) {
        var isWaiting = seen.open() > first.current()
                ? CompletableFuture.completedFuture(false)
                : hasMarks(seen.open(), first.current());
        return isWaiting.thenCompose(found -> {
            if (found)
                return epochs.move(seen, settings.feedEpochsKept())
                        .thenCompose(moved -> requests.host().after(PAUSE_MILLIS))
                        .thenCompose(paused -> epochs.read())
                        .thenCompose(later -> awaitClosed(later, first));
            delay.onClosed(first, seen);
            return CompletableFuture.completedFuture(null);
        });
    }

    /**
     * Returns the first revision of the entity that is announced after the cursor, or 0. The epochs of the events would not show this: an append
     * that took long is stored under an epoch that the reader has passed without finding it.
     */
    public CompletableFuture<Long> next(String entity, String cursor) {
        return epochs.recent().thenCompose(seen -> {
            var at = cursor.isEmpty() ? Cursor.walk(seen.open()) : Cursor.parse(cursor);
            var slice = Slices.of(entity);
            var first = slice < at.place() ? at.epoch() + 1 : at.epoch();
            var isInSlice = slice == at.place() && !at.entity().isEmpty();
            var isNear = seen.first() <= first && first <= seen.current() && seen.current() - first <= EPOCHS_AHEAD_MAX;
            if (at.walks() || isInSlice || !isNear) return CompletableFuture.completedFuture(0L);
            // A recent epoch may be one behind.
            var unread =
                    LongStream.rangeClosed(first, seen.current() + 1).boxed().toList();
            return requests.sendForAll(cql.findMarksOf(entity, unread))
                    .thenApply(rows -> rows.stream()
                            .mapToLong(row -> row.getLong("revision"))
                            .min()
                            .orElse(0));
        });
    }

    public CompletableFuture<FeedPage> page(Slices slices, String prefix, String cursor, int max) {
        return epochFor(slices, cursor).thenCompose(seen -> {
            var at = cursor.isEmpty() ? Cursor.walk(seen.open()) : Cursor.parse(cursor);
            if (at.epoch() > seen.current()) throw new LostCursor(cursor, "its epoch is in the future");
            var page = new Page(slices, prefix, max, at, seen);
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
                                || Cursor.parse(cursor).epoch() >= seen.open()
                                        && !Cursor.parse(cursor).equals(Cursor.epoch(seen.open(), slices.first()))
                        ? epochs.read()
                        : CompletableFuture.completedFuture(seen));
    }

    private static boolean isAtEnd(Cursor at, Epochs.Seen seen) {
        return !at.walks() && at.epoch() >= seen.open();
    }

    /** Reads until the page is full, nothing is left, or the number of reads is used up. Returns whether nothing is left. */
    private CompletableFuture<Boolean> fill(Page page, int reads) {
        if (page.isFull() || reads == 0) return CompletableFuture.completedFuture(false);
        if (page.at.walks()) return readWalk(page).thenCompose(done -> fill(page, reads - 1));
        if (page.at.epoch() >= page.seen.open()) return advanceEpoch(page).thenApply(moved -> true);
        return readSlice(page).thenCompose(done -> fill(page, reads - 1));
    }

    private CompletableFuture<Void> readWalk(Page page) {
        var at = page.at;
        var place = at.place() == Long.MIN_VALUE ? "" : Long.toString(at.place());
        return walk.page(page.prefix, place, ENTITIES_MAX).thenCompose(found -> {
            var parts = new ArrayDeque<Part>();
            for (var extent : startingWith(at.entity(), found))
                if (page.slices.contains(extent.entity()) && !at.hasDelivered(extent.entity()))
                    parts.add(at.part(extent.entity(), 0, 1, Long.MAX_VALUE));
            var next = found.next().isEmpty()
                    ? Cursor.epoch(at.epoch(), page.slices.first())
                    : at.at(Long.parseLong(found.next()));
            return readAll(page, parts, next);
        });
    }

    /** Returns the entities from this one on, or all of them if it is not among them. */
    private static List<EntityExtent> startingWith(String entity, EntityPage found) {
        var entities = found.entities();
        for (var n = 0; n < entities.size(); n++)
            if (entities.get(n).entity().equals(entity)) return entities.subList(n, entities.size());
        return entities;
    }

    private CompletableFuture<Void> readSlice(Page page) {
        var at = page.at;
        return closed.read(at.epoch(), (int) at.place(), at.firstId()).thenCompose(marks -> {
            var parts = new ArrayDeque<Part>();
            var last = "";
            for (var mark : marks) {
                // The first announcement of an entity in the epoch has its lowest revision.
                if (!mark.entity().equals(last) && mark.entity().startsWith(page.prefix))
                    parts.add(at.part(mark.entity(), mark.bucket(), mark.revision(), at.epoch()));
                last = mark.entity();
            }
            return readAll(page, parts, marks.size() < ClosedEpochs.PAGE ? nextSlice(page) : at.behind(last));
        });
    }

    private static Cursor nextSlice(Page page) {
        var slice = (int) page.at.place();
        return slice < page.slices.last()
                ? Cursor.epoch(page.at.epoch(), slice + 1)
                : Cursor.epoch(page.at.epoch() + 1, page.slices.first());
    }

    /** Reads the parts in order, several at a time. The page then continues at {@code next}, unless it is full before. */
    private CompletableFuture<Void> readAll(Page page, ArrayDeque<Part> parts, Cursor next) {
        if (page.isFull()) return CompletableFuture.completedFuture(null);
        if (parts.isEmpty()) {
            page.at = next;
            return CompletableFuture.completedFuture(null);
        }
        var together = new ArrayList<Part>();
        while (!parts.isEmpty()
                && together.size() < Math.max(PARALLEL, Math.min(PARALLEL_MAX, page.max / EVENTS_A_READ)))
            together.add(parts.remove());
        var chunks = together.stream()
                .map(part -> entityReader.readChunk(part, page.room()))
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
    private CompletableFuture<Void> advanceEpoch(Page page) {
        var seen = page.seen;
        return delay.findWaiting(seen, () -> hasMarks(seen.open(), seen.current()))
                .thenCompose(found -> {
                    if (found) return epochs.move(seen, settings.feedEpochsKept());
                    page.delayMillis = 0;
                    return CompletableFuture.<Void>completedFuture(null);
                })
                .exceptionally(failure -> null);
    }

    /** A page that is being filled. */
    private static final class Page {
        private final Slices slices;
        private final String prefix;
        private final int max;
        private final Epochs.Seen seen;
        private final List<StoredEvent> events = new ArrayList<>();
        private final List<DamagedRecord> damaged = new ArrayList<>();
        private Cursor at;
        private long bytes;
        private volatile long delayMillis;

        Page(Slices slices, String prefix, int max, Cursor at, Epochs.Seen seen) {
            this.slices = slices;
            this.prefix = prefix;
            this.max = max;
            // The cursor may be from a reader of more slices.
            var isOutside = !at.walks() && (at.place() < slices.first() || at.place() > slices.last());
            this.at = isOutside ? Cursor.epoch(at.epoch() + (at.place() > slices.last() ? 1 : 0), slices.first()) : at;
            this.seen = seen;
        }

        boolean isFull() {
            return room() <= 0 || bytes > FeedPage.BYTES_MAX;
        }

        int room() {
            return max - events.size() - damaged.size();
        }

        /** Adds as much of the chunk as fits. */
        void add(Part part, FeedChunk chunk) {
            var damage = new ArrayDeque<>(chunk.damaged());
            for (var event : chunk.events()) {
                if (!addBefore(event.revision(), damage, part) || isCut(part, event.revision())) return;
                events.add(event);
                bytes += event.record().size();
            }
            if (!addBefore(Long.MAX_VALUE, damage, part)) return;
            at = chunk.isWhole() ? at.behind(part.entity()) : at.within(part.entity(), chunk.bucket(), chunk.next());
        }

        /** Adds the damaged records before this revision. Returns false if some of them do not fit. */
        private boolean addBefore(long revision, ArrayDeque<DamagedRecord> damage, Part part) {
            while (!damage.isEmpty() && damage.peek().revision() < revision) {
                if (isCut(part, damage.peek().revision())) return false;
                damaged.add(damage.remove());
            }
            return true;
        }

        /** If the page is full, ends it before this revision and returns true. */
        private boolean isCut(Part part, long revision) {
            if (!isFull()) return false;
            at = at.within(part.entity(), part.bucket(), revision);
            return true;
        }

        FeedPage toFeedPage(boolean isLast) {
            return new FeedPage(events, damaged, at.toString(), isLast, isLast ? delayMillis : 0);
        }
    }

    /**
     * The position of a reader in the feed.
     *
     * @param walks whether the reader still reads the histories of all entities
     * @param epoch the current epoch, or the first one after the walk
     * @param place the token after which the walk continues, or the slice of the epoch
     * @param entity the current entity; empty before the first one
     * @param bucket the entity's partition at which to continue
     * @param next the entity's revision at which to continue; {@link Long#MAX_VALUE} if all its events were delivered
     */
    record Cursor(boolean walks, long epoch, long place, String entity, long bucket, long next) {
        private static final int PARTS = 6;

        static Cursor walk(long epoch) {
            return new Cursor(true, epoch, Long.MIN_VALUE, "", 0, 0);
        }

        static Cursor epoch(long epoch, int slice) {
            return new Cursor(false, epoch, slice, "", 0, 0);
        }

        static Cursor parse(String text) {
            try {
                var parts = text.split(":", PARTS);
                if (parts.length == PARTS && (parts[0].equals("walk") || parts[0].equals("epoch")))
                    return new Cursor(
                            parts[0].equals("walk"),
                            Long.parseLong(parts[1]),
                            Long.parseLong(parts[2]),
                            new String(Base64.getUrlDecoder().decode(parts[5]), StandardCharsets.UTF_8),
                            Long.parseLong(parts[3]),
                            Long.parseLong(parts[4]));
            } catch (IllegalArgumentException wrong) {
                throw new LostCursor(text, "it is not from a Cassandra feed");
            }
            throw new LostCursor(text, "it is not from a Cassandra feed");
        }

        /** Returns the position after this token. */
        Cursor at(long token) {
            return new Cursor(walks, epoch, token, "", 0, 0);
        }

        /** Returns the position after all events of this entity. */
        Cursor behind(String id) {
            return within(id, 0, Long.MAX_VALUE);
        }

        Cursor within(String id, long bucketToRead, long revision) {
            return new Cursor(walks, epoch, place, id, bucketToRead, revision);
        }

        boolean hasDelivered(String id) {
            return next == Long.MAX_VALUE && id.equals(entity);
        }

        /** Returns the lowest id that may have events left. */
        String firstId() {
            return next == Long.MAX_VALUE ? entity + Character.MIN_VALUE : entity;
        }

        /** Returns the part of an entity's history that remains to be read from this position. */
        Part part(String id, long firstBucket, long from, long lastEpoch) {
            return id.equals(entity) && next > from
                    ? new Part(id, Math.max(bucket, firstBucket), next, lastEpoch)
                    : new Part(id, firstBucket, from, lastEpoch);
        }

        /** Uses only ASCII, because cursors are sent in headers. */
        @Override
        public String toString() {
            return (walks ? "walk" : "epoch") + ":" + epoch + ":" + place + ":" + bucket + ":" + next + ":"
                    + Base64.getUrlEncoder().withoutPadding().encodeToString(entity.getBytes(StandardCharsets.UTF_8));
        }
    }
}
