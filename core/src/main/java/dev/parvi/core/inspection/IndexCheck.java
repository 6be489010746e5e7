package dev.parvi.core.inspection;

import com.google.protobuf.Message;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.inspection.Verification.Finding;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import java.util.Optional;
import java.util.Set;

/** Compares the entries of entities in complete indexes with their states. */
final class IndexCheck {
    private final EventStore store;
    private final ListStore lists;
    private final EntityType<?, ?> type;

    private IndexCheck(EventStore store, ListStore lists, EntityType<?, ?> type) {
        this.store = store;
        this.lists = lists;
        this.type = type;
    }

    /** Returns an empty result if the indexes are not complete, or will be built again because of other code. */
    static Optional<IndexCheck> of(EventStore store, Entity<?, ?> entity) {
        var type = entity.type();
        if (type.indexes().isEmpty() || store.lists().isEmpty()) return Optional.empty();
        var state = StoreRetries.get(() -> StoredIndexes.read(store));
        var isBuilt = type.indexes().stream().allMatch(index -> state.isComplete(type, index));
        return isBuilt && !state.needsBuild(entity)
                ? Optional.of(new IndexCheck(store, store.lists().get(), type))
                : Optional.empty();
    }

    /** Compares the entries with the state after the last event. An entity that has changed since is left out. */
    Optional<Finding> check(EntityExtent extent, Message state, boolean isDeleted) {
        var expected = isDeleted ? Set.<ListEntry>of() : ListEntry.of(type.name(), type.indexes(), state);
        var stored = StoreRetries.get(() -> lists.of(extent.entity()));
        if (stored.equals(expected) || StoreRetries.get(() -> store.head(extent.entity())) != extent.head())
            return Optional.empty();
        return Optional.of(new Finding(extent.entity(), extent.head(), "does not match the entries in indexes"));
    }
}
