package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.OwnEvents;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import java.time.Duration;
import java.util.List;

/**
 * Removes from a standby what purges and retention have removed from its primary. The change feed does not show removals, so this class lists the
 * primary again and again, one page with each cut. Deleted data therefore stays in the standby until the listing reaches it, at roughly 500 entities
 * a second. Not thread-safe.
 */
final class PurgeCopy {
    private static final int PAGE = 500;
    private static final long PASS_NANOS_MIN = Duration.ofSeconds(10).toNanos();

    private final EventStore source;
    private final EventStore target;
    private final CopyHost host;
    private String cursor = "";
    private long passes;
    private long nextPassNanos;

    PurgeCopy(EventStore source, EventStore target, CopyHost host) {
        this.host = host;
        this.nextPassNanos = host.nanos();
        this.source = source;
        this.target = target;
    }

    /**
     * Returns the logs with removed events on the next page. A purge stores the outcomes that it keeps before it removes events. So call this before
     * a cut, which then contains these outcomes.
     */
    List<EntityExtent> next() {
        if (cursor.isEmpty()) {
            if (host.nanos() - nextPassNanos < 0) return List.of();
            nextPassNanos = host.nanos() + PASS_NANOS_MIN;
            passes++;
        }
        var page = StoreRetries.get(() -> source.entities("", cursor, PAGE));
        cursor = page.next();
        return page.entities().stream()
                .filter(extent -> extent.deleted() > 0 && CopiedLogs.isCopied(extent.entity(), ""))
                .toList();
    }

    /**
     * Repeats the removals in the standby. Other persistent actors delete events once they have saved a snapshot. The standby may lack that snapshot
     * and would then need the events, so their events are not removed.
     */
    void repeat(List<EntityExtent> purged) {
        for (var extent : purged) {
            var id = extent.entity();
            // If the standby lacks the last removed event, the removal is usually done and is skipped. But an earlier
            // process may have ended in the middle of a removal, so the first pass skips none.
            if (passes > 1 && StoreRetries.event(target, id, extent.deleted()).isEmpty()) continue;
            var isPurged = !DataKind.isEntity(id)
                    || StoreRetries.event(target, id, extent.deleted() + 1)
                            .filter(last -> OwnEvents.needsNoPast(StoredEvents.record(last)))
                            .isPresent();
            if (isPurged) StoreRetries.get(() -> new StoreAdapter(target).erase(id, extent.deleted()));
        }
    }
}
