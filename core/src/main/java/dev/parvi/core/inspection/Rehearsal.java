package dev.parvi.core.inspection;

import com.google.protobuf.Message;
import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.Tally;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.WorkerPool;
import dev.parvi.core.fingerprint.Fingerprint;
import dev.parvi.core.inspection.Verification.Finding;
import dev.parvi.entity.CommandPipeline.Unreplayable;
import dev.parvi.entity.Entity;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoredEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays stored events with the code of a release that is not deployed yet, and reports what it cannot apply. With the code that is in use
 * as well, it also reports the first event after which both have different states. Changes nothing.
 */
public final class Rehearsal {
    private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
    private static final int PAGE = 500;

    private final EventStore store;
    private final Collection<Entity<?, ?>> entities;
    private final Map<String, Entity<?, ?>> inUse = new HashMap<>();
    private final Map<String, IndexCheck> indexes = new HashMap<>();
    private final EntitySnapshots snapshots;
    private final Tally tally;
    private final Consumer<Finding> onFinding;
    private final AtomicLong outdated = new AtomicLong();

    /**
     * @param entities the entities of the new release
     * @param inUse those of the release in use; empty to leave the states uncompared
     * @param onFinding receives each finding, from one thread at a time
     */
    public Rehearsal(
            EventStore store,
            Collection<Entity<?, ?>> entities,
            Collection<Entity<?, ?>> inUse,
            Progress progress,
            Consumer<Finding> onFinding) {
        this.store = store;
        this.entities = entities;
        this.snapshots = new EntitySnapshots(store, entities);
        this.tally = new Tally(progress, Totals.NONE);
        this.onFinding = onFinding;
        inUse.forEach(entity -> this.inUse.put(entity.type().name(), entity));
        // Entities whose code is the same have the same states.
        entities.forEach(entity -> this.inUse.computeIfPresent(
                entity.type().name(),
                (name, before) -> Fingerprint.of(before).equals(Fingerprint.of(entity)) ? null : before));
    }

    /**
     * Replays the entities and returns the totals. The snapshots are those that the new release still uses.
     *
     * @param sample the maximum number of entities of each type: those with the most events, old ones, and others at random; 0 for all
     */
    public Totals run(int sample) {
        for (var entity : entities)
            IndexCheck.of(store, entity)
                    .ifPresent(check -> indexes.put(entity.type().name(), check));
        try (var workers = new WorkerPool("parvi-rehearsal")) {
            for (var entity : entities) {
                var selected = new EntitySample(sample);
                var cursor = "";
                do {
                    var at = cursor;
                    var page = StoreRetries.get(() ->
                            store.entities(EntityName.prefixOf(entity.type().name()), at, PAGE));
                    if (sample == 0) workers.forEach(page.entities(), extent -> replay(entity, extent));
                    else page.entities().forEach(selected::add);
                    cursor = page.next();
                } while (!cursor.isEmpty());
                var created = new ConcurrentHashMap<EntityExtent, Long>();
                workers.forEach(selected.others(), extent -> created.put(extent, created(extent)));
                workers.forEach(selected.entities(created::get), extent -> replay(entity, extent));
            }
        }
        return tally.totals();
    }

    /** Returns the number of snapshots that the new release does not use. It replays their entities from their events once. */
    public long outdatedSnapshots() {
        return outdated.get();
    }

    /** Returns the time of the first event, or the latest possible time without a readable one. */
    private long created(EntityExtent extent) {
        var first = new ArrayList<StoredEvent>(1);
        try {
            StoreRetries.get(() -> store.replay(extent.entity(), extent.deleted() + 1, extent.head(), 1, first::add));
        } catch (DamagedRecord damaged) {
            return Long.MAX_VALUE;
        }
        return first.isEmpty()
                ? Long.MAX_VALUE
                : StoredEvents.record(first.get(0)).getTimeMillis();
    }

    private void replay(Entity<?, ?> entity, EntityExtent extent) {
        var newest = StoreRetries.get(() -> store.load(extent.entity(), SnapshotRange.ALL));
        var valid = StoreRetries.get(() -> snapshots.load(extent.entity(), SnapshotRange.ALL));
        var isUsed = valid.isPresent() && valid.get().stored().equals(newest.orElse(null));
        if (newest.isPresent() && !isUsed) outdated.incrementAndGet();
        var before = inUse.get(entity.type().name());
        // Another release cannot continue from the snapshot, unless it replaces deleted events.
        var start = before != null
                        && (extent.deleted() == 0 || entity.type().retention().isDeclared())
                ? Optional.<EntitySnapshots.Loaded>empty()
                : valid;
        var replay = new EntityReplay<>(store, entity, extent, start);
        var events = 0;
        try {
            while (replay.next()) events++;
            if (before != null) compare(before, entity, extent, start, replay.state());
            var check = indexes.get(entity.type().name());
            if (check != null)
                check.check(extent, replay.state(), replay.isGone()).ifPresent(this::report);
        } catch (Unreplayable failure) {
            report(new Finding(extent.entity(), replay.revision() + 1, "cannot be replayed: " + failure.reason()));
        } catch (DamagedRecord damaged) {
            report(new Finding(extent.entity(), damaged.revision(), damaged.what()));
        }
        tally.add(new Totals(1, events, isUsed ? 1 : 0));
    }

    /** Compares the last states first, because comparing after each event takes much longer. */
    private void compare(
            Entity<?, ?> before,
            Entity<?, ?> entity,
            EntityExtent extent,
            Optional<EntitySnapshots.Loaded> start,
            Message last) {
        try {
            var old = new EntityReplay<>(store, before, extent, start);
            while (old.next()) continue;
            if (StateDifference.between(old.state(), last).isEmpty()) return;
            old = new EntityReplay<>(store, before, extent, start);
            var now = new EntityReplay<>(store, entity, extent, start);
            while (old.next() && now.next()) {
                var field = StateDifference.between(old.state(), now.state());
                if (field.isEmpty()) continue;
                report(new Finding(extent.entity(), now.revision(), "leads to another value of " + field.get()));
                return;
            }
        } catch (Unreplayable failure) {
            LOG.info("{} cannot be replayed by the release in use: {}", extent.entity(), failure.reason());
        }
    }

    private synchronized void report(Finding finding) {
        onFinding.accept(finding);
    }
}
