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
     * Lists the next page of the primary, and returns its logs from which events were removed. Before a purge removes events, it saves the outcomes
     * of their commands in another log, and the standby needs these outcomes too. So call this method before a cut, and {@link #repeat} after it.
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
     * Repeats the removals in the standby. Persistent actors other than Parvi's entities delete events once they have saved a snapshot. The standby
     * may lack that snapshot and would then need the events, so the removals of such actors are not repeated.
     */
    void repeat(List<EntityExtent> purged) {
        for (var extent : purged) {
            var id = extent.entity();
            // If the last removed event is already gone from the standby, the removal is usually complete and can be
            // skipped. But an earlier process may have ended in the middle of a removal, so the first pass over the
            // primary skips no removal.
            if (passes > 1 && StoreRetries.event(target, id, extent.deleted()).isEmpty()) continue;
            var isPurged = !DataKind.isEntity(id)
                    || StoreRetries.event(target, id, extent.deleted() + 1)
                            .filter(last -> OwnEvents.needsNoPast(StoredEvents.record(last)))
                            .isPresent();
            if (isPurged) StoreRetries.get(() -> new StoreAdapter(target).erase(id, extent.deleted()));
        }
    }
}
