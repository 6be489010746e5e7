package dev.parvi.http.streams;

import dev.parvi.entity.EntityType;
import dev.parvi.http.streams.EntityHistory.PastEvent;
import dev.parvi.protobuf.Tombstone;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.util.ByteString;

/**
 * Follows one entity for all of its streams on this node. It waits for the next event at the entity's owner, reads that from the journal
 * and keeps the latest events in memory. Streams pull, so a slow stream uses no memory here: it reads missed events from the journal.
 */
final class Follower {
    private static final int KEPT_MAX = 512;
    private static final long KEPT_BYTES_MAX = 1 << 20;
    /** With the default limit of streams, they keep a sixteenth of the heap together. */
    private static final long KEPT_BYTES_OF_STREAM = Runtime.getRuntime().maxMemory() / 16 / 2_000;

    private static final int READ_MAX = 256;
    /** The timeout of a request to the owner. A killed owner does not respond, so this is also the time until its successor is asked. */
    private static final Duration ASK = Duration.ofSeconds(2);

    /** The journal is read after this number of requests without a new revision, in case the owner does not respond to them. */
    private static final int ASKS_MAX = 5;

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final long UNKNOWN = -1;

    private final EntityHistory history;

    private final EventText text;
    private final EntityType<?, ?> type;
    private final String id;
    private final Executor executor;
    private final ArrayDeque<Frame> latest = new ArrayDeque<>();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private long latestBytes;
    private long head = UNKNOWN;
    private int streams;
    private int unchangedPolls;
    private boolean isFollowing;
    private boolean isOver;

    /**
     * @param executor runs the work in the background
     */
    Follower(EntityHistory history, EventText text, EntityType<?, ?> type, String id, Executor executor) {
        this.executor = executor;
        this.history = history;

        this.text = text;
        this.type = type;
        this.id = id;
    }

    synchronized void enter() {
        streams++;
    }

    /** Returns whether no stream is left. */
    synchronized boolean leave() {
        return --streams == 0;
    }

    /** Ends all streams: those that wait now, others at their next read. */
    void end() {
        synchronized (this) {
            isOver = true;
        }
        wake();
    }

    /** Returns the events after this revision as soon as there are any, or an empty list after the end. */
    CompletableFuture<List<Frame>> next(long after, StreamReads reads) {
        synchronized (this) {
            if (isOver) return CompletableFuture.completedFuture(List.of());
            if (head == UNKNOWN || after >= head) return await(after, reads);
            var first = latest.peekFirst();
            // A stream that has the revision before a gap must not get the frame that reports the gap.
            if (first != null && after + (first.followsRemoved ? 0 : 1) >= first.revision)
                return CompletableFuture.completedFuture(behind(after));
        }
        return reads.run(() -> history.read(type, id, after, READ_MAX).thenApply(this::frames))
                .thenCompose(missed -> {
                    if (!missed.isEmpty()) return CompletableFuture.completedFuture(missed);
                    // All of them were deleted, so the next event comes after the head.
                    synchronized (this) {
                        return await(Math.max(after, head), reads);
                    }
                });
    }

    private CompletableFuture<List<Frame>> await(long after, StreamReads reads) {
        var signal = new CompletableFuture<Void>();
        waiting.add(signal);
        if (!isFollowing) {
            isFollowing = true;
            ask();
        }
        return signal.thenCompose(woken -> next(after, reads));
    }

    private List<Frame> behind(long after) {
        var frames = new ArrayList<Frame>();
        for (var frame : latest) if (frame.revision > after) frames.add(frame);
        return frames;
    }

    private List<Frame> frames(List<PastEvent> events) {
        return events.stream()
                .map(event -> new Frame(
                        event.revision(),
                        text.frame(event),
                        event.event() instanceof Tombstone || event.forgets(),
                        event.followsRemoved()))
                .toList();
    }

    private void ask() {
        long known;
        synchronized (this) {
            if (isOver || streams == 0) {
                isFollowing = false;
                return;
            }
            known = head;
        }
        history.awaitHead(type, id, known, ASK)
                .thenCompose(revision -> isWorthReading(known, revision) ? catchUp(known, revision) : pause())
                .exceptionallyCompose(failure -> pause())
                .whenCompleteAsync((done, failure) -> ask(), executor);
    }

    private synchronized boolean isWorthReading(long known, long revision) {
        unchangedPolls = revision > known ? 0 : (unchangedPolls + 1) % ASKS_MAX;
        return unchangedPolls == 0;
    }

    private CompletableFuture<Void> catchUp(long known, long revision) {
        if (known == UNKNOWN) {
            moveTo(Math.max(0, revision));
            return CompletableFuture.completedFuture(null);
        }
        return history.read(type, id, known, READ_MAX).thenAccept(events -> {
            if (!events.isEmpty()) keep(frames(events));
            else if (revision > known) moveTo(revision);
        });
    }

    private void moveTo(long revision) {
        synchronized (this) {
            head = Math.max(head, revision);
            latest.clear();
            latestBytes = 0;
        }
        wake();
    }

    private void keep(List<Frame> frames) {
        synchronized (this) {
            for (var frame : frames) {
                var last = latest.peekLast();
                // The events between were deleted, or the store was restored. The kept events must not have a gap,
                // and a tombstone or an erasure invalidates all events before it.
                if (frame.endsPast || last != null && frame.revision != last.revision + 1) {
                    latest.clear();
                    latestBytes = 0;
                }
                latest.addLast(frame);
                latestBytes += frame.bytes.size();
                head = frame.revision;
            }
            var bytesMax = Math.min(KEPT_BYTES_MAX, streams * KEPT_BYTES_OF_STREAM);
            while (latest.size() > KEPT_MAX || latestBytes > bytesMax && latest.size() > 1)
                latestBytes -= latest.removeFirst().bytes.size();
        }
        wake();
    }

    private void wake() {
        List<CompletableFuture<Void>> woken;
        synchronized (this) {
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        woken.forEach(signal -> signal.complete(null));
    }

    private CompletableFuture<Void> pause() {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, executor));
    }

    /** One event in the format of the streams. */
    record Frame(long revision, ByteString bytes, boolean endsPast, boolean followsRemoved) {}
}
