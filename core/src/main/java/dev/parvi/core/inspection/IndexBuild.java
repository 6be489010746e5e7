package dev.parvi.core.inspection;

import com.google.protobuf.Message;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.WorkerPool;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.entity.CommandPipeline.Unreplayable;
import dev.parvi.entity.Entity;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the indexes of an entity type while entities are in use. Every node that writes must declare the same indexes: it then stores the
 * entries of each entity to which it appends, and this build adds those of all others.
 */
public final class IndexBuild {
    private static final Logger LOG = LoggerFactory.getLogger(IndexBuild.class);

    private static final int PAGE = 500;
    private static final Duration SAVED_EVERY = Duration.ofSeconds(5);

    private final EventStore store;
    private final ListStore lists;
    private final Entity<?, ?> entity;
    private final EntitySnapshots snapshots;
    private final BooleanSupplier mayContinue;

    /**
     * @param mayContinue whether all nodes still declare the same indexes, and this one still has to build them
     */
    public IndexBuild(
            EventStore store,
            ListStore lists,
            Entity<?, ?> entity,
            EntitySnapshots snapshots,
            BooleanSupplier mayContinue) {
        this.store = store;
        this.lists = lists;
        this.entity = entity;
        this.snapshots = snapshots;
        this.mayContinue = mayContinue;
    }

    /** Continues where the previous build has ended. Returns whether the indexes are complete; otherwise it can be repeated. */
    public boolean run() {
        var type = entity.type();
        var state = read();
        var begun = state.of(type);
        var isContinued = begun.getCode().equals(StoredIndexes.code(entity));
        var cursor = isContinued ? begun.getCursor() : "";
        var done = isContinued ? begun.getDone() : 0;
        if (done == 0) LOG.info("building the indexes of {}", type);
        var saved = System.nanoTime();
        try (var workers = new WorkerPool("parvi-index-build")) {
            do {
                var at = cursor;
                var page = StoreRetries.get(() -> store.entities(EntityName.prefixOf(type.name()), at, PAGE));
                workers.forEach(page.entities(), extent -> index(entity, extent));
                if (!mayContinue.getAsBoolean()) return false;
                cursor = page.next();
                done += page.entities().size();
                if (System.nanoTime() - saved >= SAVED_EVERY.toNanos() && !cursor.isEmpty()) {
                    if (!state.onProgress(store, entity, cursor, done)) return false;
                    LOG.info("building the indexes of {}: {} entities are done", type, done);
                    state = read();
                    saved = System.nanoTime();
                }
            } while (!cursor.isEmpty());
        }
        if (!state.onComplete(store, entity)) return false;
        LOG.info("the indexes of {} are complete, with {} entities", type, done);
        return true;
    }

    private StoredIndexes read() {
        return StoreRetries.get(() -> StoredIndexes.read(store));
    }

    private <S extends Message> void index(Entity<S, ?> of, EntityExtent extent) {
        try {
            var start = StoreRetries.get(() -> snapshots.load(extent.entity(), SnapshotRange.ALL));
            var replay = new EntityReplay<>(store, of, extent, start);
            while (replay.next()) continue;
            var version = replay.version();
            var type = of.type();
            Set<ListEntry> entries =
                    replay.isGone() ? Set.of() : ListEntry.of(type.name(), type.indexes(), version.state());
            // If the head has moved, the node that moved it has stored current entries.
            StoreRetries.get(() -> lists.replace(extent.entity(), version.revision(), entries));
        } catch (Unreplayable | DamagedRecord failure) {
            LOG.warn(
                    "{} is missing in lists, because it cannot be replayed: {}", extent.entity(), failure.getMessage());
        }
    }
}
