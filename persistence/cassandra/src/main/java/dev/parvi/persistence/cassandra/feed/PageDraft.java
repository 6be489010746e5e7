package dev.parvi.persistence.cassandra.feed;

import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.FeedChunk;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.Part;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A page that {@link Feed} is filling. One thread at a time works on it. */
final class PageDraft {
    /** How many entities a walk reads at once. One history can fill the page, and the other reads are then wasted, so the number is low. */
    private static final int PARALLEL_HISTORIES = 8;

    private static final int PARALLEL_CHANGES = 32;

    /**
     * The most entities that a copy of the store, such as a backup, reads at once. A copy is a single reader of all 16 slices of the feed, so it may
     * read as much as 16 consumer workers with one slice each.
     */
    private static final int PARALLEL_COPIED = Slices.COUNT * PARALLEL_CHANGES;

    final Slices slices;
    final String prefix;
    private final int max;
    final Epochs.Seen seen;
    private final List<StoredEvent> events = new ArrayList<>();
    private final List<DamagedRecord> damaged = new ArrayList<>();
    final Map<String, Long> tokens = new HashMap<>();

    /**
     * For each entity type, statistics of how much of a page the events of one entity have filled, as a fraction. Filled only if {@link #isOfCopy}.
     */
    private final Map<String, DoubleSummaryStatistics> shares = new HashMap<>();

    FeedCursor at;
    private long bytes;

    boolean waitsForLater;
    boolean isWaiting;
    volatile long delayMillis;

    PageDraft(Slices slices, String prefix, int max, FeedCursor at, Epochs.Seen seen) {
        this.slices = slices;
        this.prefix = prefix;
        this.max = max;
        // The cursor may come from a reader of more slices, and point to a slice that this reader does not read. It
        // then moves forward to this reader's first slice.
        var isOutside = !at.walks() && (at.place() < slices.first() || at.place() > slices.last());
        this.at = isOutside ? at.in(at.epoch() + (at.place() > slices.last() ? 1 : 0), slices.first()) : at;
        this.seen = seen;
    }

    boolean isOfCopy() {
        return prefix.isEmpty() && max >= ClosedEpochs.LARGE_PAGE;
    }

    /**
     * Returns how many entities to read at once. Reads that no longer fit into the page are wasted. A copy therefore exceeds the usual number only
     * if the entities of this type have so far had few and small events.
     */
    int parallelReads(Part next) {
        if (at.walks()) return PARALLEL_HISTORIES;
        var share = shares.get(typeOf(next));
        return share == null
                ? PARALLEL_CHANGES
                : (int) Math.max(PARALLEL_CHANGES, Math.min(PARALLEL_COPIED, 1 / share.getAverage()));
    }

    private void measure(Part part, FeedChunk chunk) {
        double size = chunk.events().stream()
                .mapToLong(event -> event.record().size())
                .sum();
        shares.computeIfAbsent(typeOf(part), first -> new DoubleSummaryStatistics())
                .accept(Math.max(
                        size / FeedPage.BYTES_MAX, (double) chunk.events().size() / max));
    }

    private static String typeOf(Part part) {
        return part.entity().substring(0, part.entity().indexOf('/') + 1);
    }

    boolean isFull() {
        return isWaiting || room() <= 0 || bytes > FeedPage.BYTES_MAX;
    }

    int room() {
        return max - events.size() - damaged.size();
    }

    /** Adds as much of the chunk as fits. */
    void add(Part part, FeedChunk chunk) {
        if (isOfCopy()) measure(part, chunk);
        // The page may end inside this entity, and the next page then lists the entities again from the cursor. A
        // listing has a limited length, so new entities with earlier tokens could push this entity out of it. The
        // cursor therefore moves to just before this entity's token.
        if (at.walks()) at = at.at(Objects.requireNonNull(tokens.get(part.entity())) - 1);
        var damage = new ArrayDeque<>(chunk.damaged());
        for (var event : chunk.events()) {
            if (!addBefore(event.revision(), damage, part) || isCut(part, event.revision())) return;
            events.add(event);
            bytes += event.record().size();
        }
        if (!addBefore(Long.MAX_VALUE, damage, part)) return;
        isWaiting = at.walks() && waitsForLater && chunk.hasLater();
        at = chunk.isWhole() && !isWaiting
                ? at.behind(part.entity())
                : at.within(part.entity(), chunk.bucket(), chunk.next());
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
