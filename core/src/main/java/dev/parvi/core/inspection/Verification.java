package dev.parvi.core.inspection;

import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.Tally;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.WorkerPool;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads all data of a store and reports damage: wrong checksums, missing revisions, unreadable records, outcomes with a wrong revision, and
 * keys that were applied twice. Changes nothing.
 */
public final class Verification {
    /** Retries follow soon, so comparing with the latest keys is sufficient and limits memory. */
    private static final int KEYS_MAX = 50_000;

    private static final int PAGE = 500;
    private static final int PAGE_EVENTS = 1_000;

    private final EventStore store;
    private final String prefix;
    private final boolean looksUpKeys;
    private final Consumer<Finding> onFinding;
    private final Tally tally;

    /**
     * @param prefix the start of the wanted ids; empty for all
     * @param looksUpKeys whether to check that each idempotency key can be found, which costs a read for each event
     * @param onFinding receives each finding, from one thread at a time
     */
    public Verification(
            EventStore store, String prefix, boolean looksUpKeys, Progress progress, Consumer<Finding> onFinding) {
        this.store = store;
        this.prefix = prefix;
        this.looksUpKeys = looksUpKeys;
        this.tally = new Tally(progress, Totals.NONE);
        this.onFinding = onFinding;
    }

    /**
     * Damaged data.
     *
     * @param what the rest of a sentence that begins with "the record of the entity at this revision"
     */
    public record Finding(String entity, long revision, String what) {}

    /** Checks all entities and returns the totals, which include damaged events. */
    public Totals run() {
        try (var workers = new WorkerPool("parvi-verify")) {
            var cursor = "";
            do {
                var at = cursor;
                var page = StoreRetries.get(() -> store.entities(prefix, at, PAGE));
                workers.forEach(page.entities(), extent -> new Reading(extent).run());
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return tally.totals();
    }

    private synchronized void report(String entity, long revision, String what) {
        onFinding.accept(new Finding(entity, revision, what));
    }

    /** Checks the history of one entity, a page at a time. */
    private final class Reading {
        private final EntityExtent extent;
        private final Map<String, Long> revisionsByKey = BoundedMaps.lastAdded(KEYS_MAX);
        private final Map<String, Long> toLookUp = new LinkedHashMap<>();
        private long next;
        private long read;

        Reading(EntityExtent extent) {
            this.extent = extent;
            this.next = extent.deleted() + 1;
        }

        void run() {
            while (next <= extent.head()) {
                var before = next;
                readPage();
                // No events were returned: the rest was deleted on purpose after the listing.
                if (next == before) break;
                toLookUp.forEach(this::lookUp);
                toLookUp.clear();
                tally.add(extent.entity(), new Totals(0, read, 0));
                read = 0;
            }
            var snapshot = StoreRetries.get(() -> store.load(extent.entity(), SnapshotRange.ALL));
            tally.add(extent.entity(), new Totals(1, 0, snapshot.isPresent() ? 1 : 0));
        }

        private void readPage() {
            try {
                StoreRetries.get(() -> store.replay(extent.entity(), next, extent.head(), PAGE_EVENTS, this::check));
            } catch (DamagedRecord damaged) {
                report(extent.entity(), damaged.revision(), damaged.what());
                next = damaged.revision() + 1;
                read++;
            }
        }

        private void check(StoredEvent event) {
            // Skips events of a page that is read again after the store was unavailable.
            if (event.revision() < next) return;
            next = event.revision() + 1;
            read++;
            try {
                check(event.revision(), StoredEvents.require(event).getOutcome());
            } catch (DamagedRecord unreadable) {
                report(extent.entity(), event.revision(), unreadable.what());
            }
        }

        private void check(long revision, OutcomeRecord outcome) {
            var key = outcome.getIdempotencyKey();
            if (key.isEmpty()) return;
            // In Parvi's own logs, keys only serve to find entries.
            if (DataKind.isEntity(extent.entity())) checkOnce(revision, outcome);
            if (looksUpKeys && !key.startsWith(EntityCommand.GENERATED_KEY_PREFIX)) toLookUp.put(key, revision);
        }

        /** A client and a consumer may use the same key, and each caller that of a webhook. */
        private void checkOnce(long revision, OutcomeRecord outcome) {
            if (new ShownRevision(outcome.getRevision()).place() != revision)
                report(extent.entity(), revision, "carries an outcome of revision " + outcome.getRevision());
            var key = outcome.getIdempotencyKey();
            Long earlier = null;
            if (!outcome.hasOrigin() || outcome.getOrigin().isEmpty())
                earlier = revisionsByKey.put("client " + key, revision);
            if (!outcome.hasOrigin() || !outcome.getOrigin().isEmpty()) {
                var ofConsumer = revisionsByKey.put(
                        (Origin.of(outcome).isWebhook() ? outcome.getOrigin() : "consumer") + " " + key, revision);
                if (ofConsumer != null) earlier = ofConsumer;
            }
            if (earlier != null) report(extent.entity(), revision, "has the idempotency key of revision " + earlier);
        }

        private void lookUp(String key, long revision) {
            var found = StoreRetries.get(() -> store.find(extent.entity(), key));
            if (found.stream().anyMatch(event -> event.revision() == revision)) return;
            if (StoreRetries.event(store, extent.entity(), revision).isPresent())
                report(extent.entity(), revision, "is not found by its idempotency key");
        }
    }
}
