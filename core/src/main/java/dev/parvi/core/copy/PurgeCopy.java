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
 * Removes from a standby what purges and retention have removed from its primary. The change feed does not show this, so the listing of the primary is read again and
 * again, a page with each cut. Not thread-safe.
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

    /** Returns the next logs with removed events. Call it before a cut, which then has the outcomes that their purges have kept. */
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

    /** Other persistent actors delete events after a snapshot, which the standby does not have. Their events remain. */
    void repeat(List<EntityExtent> purged) {
        for (var extent : purged) {
            var id = extent.entity();
            // An earlier process may have ended within a removal, which the target already shows.
            if (passes > 1 && StoreRetries.event(target, id, extent.deleted()).isEmpty()) continue;
            var isPurged = !DataKind.isEntity(id)
                    || StoreRetries.event(target, id, extent.deleted() + 1)
                            .filter(last -> OwnEvents.needsNoPast(StoredEvents.record(last)))
                            .isPresent();
            if (isPurged) StoreRetries.get(() -> new StoreAdapter(target).erase(id, extent.deleted()));
        }
    }
}
