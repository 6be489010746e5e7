package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ImportMark;
import dev.parvi.protobuf.StoreRole;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Prepares a store for an import. An import writes events directly to the store, so nodes, consumers and indexes do not expect them. This class
 * therefore keeps nodes from starting, stops consumers, and invalidates indexes.
 */
public final class ImportGuards {
    private final EventStore target;
    private final Map<String, Boolean> types = new ConcurrentHashMap<>();

    public ImportGuards(EventStore target) {
        this.target = target;
    }

    /** Returns the role of the target if it is a primary, or has an unfinished import from this source. Throws {@link TransferFailure} otherwise. */
    public static StoredRole roleFor(EventStore target, String source) {
        var known = RoleChanges.read(target);
        if (known.isPrimary()
                || known.role().getKind() == StoreRole.Kind.RESTORING
                        && known.role().getSource().equals(source)) return known;
        throw new TransferFailure("Nothing can be imported into this store, because " + RoleChanges.describe(known)
                + ": use an empty one, or see parvi promote --help");
    }

    /** Returns a role that keeps nodes from starting on the store. */
    public static StoreRole.Builder closed(StoredRole known, String source) {
        return known.role().toBuilder()
                .setKind(StoreRole.Kind.RESTORING)
                .setSource(source)
                .setWasPaused(known.isPaused() || known.role().getWasPaused());
    }

    /** Returns the role that the store had before it was closed. */
    public static StoreRole.Builder reopened(StoredRole known) {
        var open = known.role().toBuilder()
                .clearKind()
                .clearSource()
                .clearJournalPrefixes()
                .clearWasPaused();
        return known.role().getWasPaused() ? RoleChanges.paused(open) : open;
    }

    /**
     * Call it before each append. The first call for a type stops its consumers and invalidates its indexes. Types that get no events are not
     * affected.
     */
    public void beforeAppend(String log) {
        var type = EntityName.parse(log).type();
        if (!DataKind.isEntity(log) || type.isEmpty()) return;
        types.computeIfAbsent(type, first -> {
            StoreRetries.get(() -> Positions.beforeImport(new StoreAdapter(target), type));
            StoredIndexes.invalidate(target, EntityName.prefixOf(type));
            return true;
        });
    }

    /**
     * Records the place in the feed where the events imported from a Pekko journal end, unless that place is already recorded. Call it only while no
     * node is running.
     */
    public void finishJournal(String type) {
        var logs = new StoreAdapter(target);
        var state = StoreRetries.get(() -> ImportMarks.read(logs, type));
        if (!state.isOpen() || state.hasEnd()) return;
        var mark = ImportMark.newBuilder()
                .setServedUntilMillis(servedUntilMillis(type))
                .setEnd(StoreRetries.get(logs::feedEnd))
                .build();
        StoreRetries.get(() -> ImportMarks.open(logs, type, mark));
    }

    /**
     * Returns the time of the type's last event that a node stored, as opposed to an import, or 0 if there is none. In a copy of the store, a
     * consumer that starts after the import skips all events up to that time ({@link FeedAfterImport}). A time in the future would make it skip new
     * events, so the result is never later than the current time.
     */
    long servedUntilMillis(String type) {
        if (!StoredCatalog.typesIn(StoreRetries.catalog(target)).contains(type)) return 0;
        var last = CopiedLogs.pages(target, EntityName.prefixOf(type))
                .flatMap(page -> StoreRetries.events(target, page, EntityExtent::head).stream())
                .filter(event -> !FeedAfterImport.isJournal(event.writer()))
                .mapToLong(event -> StoredEvents.record(event).getTimeMillis())
                .max();
        return Math.min(last.orElse(0), CopyHost.SYSTEM.millis());
    }

    /** Returns whether any entity has got events. */
    boolean hasAppended() {
        return !types.isEmpty();
    }
}
