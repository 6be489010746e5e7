package dev.parvi.persistence.postgres;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.sql.ReaderPool;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One replay. It reads pages and passes their events on afterwards, so that they have passed the {@link StandbyBarrier} like any other result. */
final class PagedReplay {
    private static final int EVENT_OVERHEAD_BYTES = 128;

    private final ReaderPool<PostgresReads> readers;
    private final String entity;
    private final long to;
    private final Consumer<StoredEvent> onEvent;
    private long next;
    private long left;
    private boolean hasBegun;

    PagedReplay(
            ReaderPool<PostgresReads> readers,
            String entity,
            long from,
            long to,
            long max,
            Consumer<StoredEvent> onEvent) {
        this.readers = readers;
        this.entity = entity;
        this.next = Math.max(1, from);
        this.to = to;
        this.left = max;
        this.onEvent = onEvent;
    }

    CompletableFuture<Void> run() {
        return Futures.repeat(() -> readers.read(this::read).thenApply(this::passOn));
    }

    private Page read(PostgresReads reads) throws SQLException {
        var page = new Page();
        page.events.addAll(reads.allOf(entity, next, Math.min(left, to - next + 1)));
        if (!page.events.isEmpty()) return page;
        try {
            page.hasMore = reads.replay(entity, next, to, left, page::add);
        } catch (DamagedRecord damage) {
            page.damage = damage;
        }
        return page;
    }

    /** Returns whether another page follows. */
    private boolean passOn(Page page) {
        if (hasBegun
                && page.damage == null
                && (page.events.isEmpty() || page.events.get(0).revision() != next))
            throw new NotServing("events of " + entity + " were removed while they were read");
        hasBegun = true;
        for (var event : page.events) {
            onEvent.accept(event);
            next = event.revision() + 1;
            left--;
        }
        if (page.damage != null) throw page.damage;
        return page.hasMore;
    }

    private static final class Page {
        final List<StoredEvent> events = new ArrayList<>();
        long sizeBytes;
        boolean hasMore;
        /** The damaged record at which the read has stopped, if any. The events before it are intact, so the caller gets them before this is thrown. */
        @Nullable
        DamagedRecord damage;

        /** Returns whether the page has room for more. */
        boolean add(StoredEvent event) {
            events.add(event);
            sizeBytes += EVENT_OVERHEAD_BYTES + event.record().size();
            return sizeBytes < FeedPage.BYTES_MAX;
        }
    }
}
