package dev.parvi.persistence.pekko;

import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.StoredEvent;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Replays a history page by page, and stays at most two pages ahead of its reader. Pekko puts each event into the actor's mailbox at once, so a
 * store that is faster than the entity's code would fill the heap with a long history.
 */
final class PacedReplay {
    /** More than there are between two snapshots by default, so most loads need one read. */
    private static final int FIRST_PAGE = 128;

    /** The decoded record and its envelopes. */
    private static final int EVENT_OVERHEAD_BYTES = 512;

    private final EventLog store;
    private final String entity;
    private final Consumer<StoredEvent> onEvent;
    private final Supplier<CompletableFuture<Void>> applied;
    private CompletableFuture<Void> earlierPages = Futures.done();
    private long pageSize = FIRST_PAGE;
    private long next;
    private long left;
    private long events;
    private long bytes;

    /** @param applied returns a future that completes when the reader has applied the events that it has got so far */
    PacedReplay(
            EventLog store, String entity, Consumer<StoredEvent> onEvent, Supplier<CompletableFuture<Void>> applied) {
        this.store = store;
        this.entity = entity;
        this.onEvent = onEvent;
        this.applied = applied;
    }

    /** Like {@link EventLog#replay}. Call it once. */
    CompletableFuture<Void> run(long from, long to, long max) {
        next = from;
        left = max;
        return Futures.repeat(() -> readPage(to));
    }

    /** Returns whether further events may follow. */
    private CompletableFuture<Boolean> readPage(long to) {
        var wanted = Math.min(pageSize, left);
        events = 0;
        bytes = 0;
        return store.replay(entity, next, to, wanted, this::add).thenCompose(done -> {
            left -= events;
            if (events == 0 || left == 0 || next > to) return CompletableFuture.completedFuture(false);
            // Later events may be longer, so a page grows slowly.
            pageSize = Math.clamp(FeedPage.BYTES_MAX * events / bytes, 1, 2 * events);
            var awaited = earlierPages;
            earlierPages = applied.get();
            return awaited.thenApply(hasRoom -> true);
        });
    }

    /** The lengths of events are not known before they are read. Those beyond a full page are read again. */
    private void add(StoredEvent event) {
        if (bytes > FeedPage.BYTES_MAX) return;
        events++;
        bytes += event.record().size() + EVENT_OVERHEAD_BYTES;
        next = event.revision() + 1;
        onEvent.accept(event);
    }
}
