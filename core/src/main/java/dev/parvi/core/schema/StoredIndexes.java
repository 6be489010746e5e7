package dev.parvi.core.schema;

import com.google.protobuf.ByteString;
import dev.parvi.core.fingerprint.Fingerprint;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.protobuf.IndexCatalog;
import dev.parvi.protobuf.StoredIndex;
import dev.parvi.protobuf.TypeIndexes;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The state of the indexes in a store. An index is complete when all entities have their entries. It remains so while each node writes them. A
 * starting node whose release does not declare an index therefore marks it as incomplete, and a later build completes it again.
 */
public final class StoredIndexes {

    private final StoredMessage<IndexCatalog> stored;

    private StoredIndexes(StoredMessage<IndexCatalog> stored) {
        this.stored = stored;
    }

    /** Reads the latest state. */
    public static CompletableFuture<StoredIndexes> read(EventStore store) {
        return StoredMessage.read(store, DataKind.INDEXES.prefix(), IndexCatalog.getDefaultInstance())
                .thenApply(StoredIndexes::new);
    }

    /**
     * Records the indexes and the code of a release before it writes. Returns whether the store has any. Throws {@link UnusableStore} if the store
     * does not respond.
     */
    public static boolean declare(EventStore store, Collection<Entity<?, ?>> entities) {
        var names = entities.stream().map(entity -> entity.type().name()).toList();
        change(store, catalog -> {
            var next = IndexCatalog.newBuilder();
            for (var each : catalog.getTypesList()) if (!names.contains(each.getEntityType())) next.addTypes(each);
            for (var entity : entities) {
                var declared = declared(entity, of(catalog, entity.type().name()));
                if (declared.getIndexesCount() > 0) next.addTypes(declared);
            }
            return next.build();
        });
        return StoreReads.get(read(store)).stored.message().getTypesCount() > 0;
    }

    /** Marks the indexes of all types as incomplete, after events were stored without entries. */
    public static void invalidate(EventStore store) {
        invalidate(store, "");
    }

    /** Like {@link #invalidate(EventStore)}, for the types whose entities can have this prefix. */
    public static void invalidate(EventStore store, String prefix) {
        change(store, catalog -> {
            var next = IndexCatalog.newBuilder();
            for (var type : catalog.getTypesList()) {
                var own = EntityName.prefixOf(type.getEntityType());
                if (!own.startsWith(prefix) && !prefix.startsWith(own)) {
                    next.addTypes(type);
                    continue;
                }
                var indexes = type.getIndexesList().stream()
                        .map(index -> index.toBuilder().setIsComplete(false).build())
                        .toList();
                next.addTypes(type.toBuilder()
                        .clearIndexes()
                        .addAllIndexes(indexes)
                        .setRestarts(type.getRestarts() + 1)
                        .clearCursor()
                        .clearDone());
            }
            return next.build();
        });
    }

    private static void change(EventStore store, UnaryOperator<IndexCatalog> work) {
        while (true) {
            var current = StoreReads.get(read(store)).stored;
            var next = work.apply(current.message());
            if (next.equals(current.message()) || current.replace(store, next)) return;
        }
    }

    private static TypeIndexes declared(Entity<?, ?> entity, TypeIndexes before) {
        var type = entity.type();
        if (type.indexes().isEmpty() && before.getIndexesCount() == 0) return before;
        var next = before.toBuilder().clearIndexes();
        var declared = new HashSet<Long>();
        type.indexes().forEach(index -> declared.add(index.number(type.name())));
        var hasUnknown = false;
        for (var index : before.getIndexesList()) {
            var isKnown = declared.remove(index.getNumber());
            next.addIndexes(
                    isKnown ? index : index.toBuilder().setIsComplete(false).build());
            hasUnknown |= !isKnown;
        }
        for (var index : type.indexes())
            if (declared.contains(index.number(type.name()))) next.addIndexes(stored(type, index, false));
        var isSame = next.getIndexesList().equals(before.getIndexesList())
                && before.getCode().equals(code(entity));
        if (isSame && !hasUnknown) return before;
        // A build that is under way must notice this release, even if it was to complete the same indexes.
        return next.setEntityType(type.name())
                .setRestarts(before.getRestarts() + 1)
                .clearCode()
                .clearCursor()
                .clearDone()
                .build();
    }

    private static StoredIndex stored(EntityType<?, ?> type, ListIndex index, boolean isComplete) {
        return StoredIndex.newBuilder()
                .setNumber(index.number(type.name()))
                .setFields(index.toString())
                .setIsComplete(isComplete)
                .build();
    }

    private static TypeIndexes of(IndexCatalog catalog, String entityType) {
        return catalog.getTypesList().stream()
                .filter(type -> type.getEntityType().equals(entityType))
                .findFirst()
                .orElse(TypeIndexes.getDefaultInstance());
    }

    /** Returns the state of the indexes of a type. */
    public TypeIndexes of(EntityType<?, ?> type) {
        return of(stored.message(), type.name());
    }

    /** Returns whether an index contains all entities. */
    public boolean isComplete(EntityType<?, ?> type, ListIndex index) {
        return of(type).getIndexesList().contains(stored(type, index, true));
    }

    /**
     * Returns whether entities of this type may lack entries, have some of an index that no longer exists, or have those of a state that other
     * code has computed.
     */
    public boolean needsBuild(Entity<?, ?> entity) {
        var type = entity.type();
        var stored = of(type);
        if (type.indexes().isEmpty() && stored.getIndexesCount() == 0) return false;
        return !type.indexes().stream().allMatch(index -> isComplete(type, index))
                || !stored.getIndexesList().stream().allMatch(StoredIndex::getIsComplete)
                || !stored.getCode().equals(code(entity))
                || !stored.getCursor().isEmpty();
    }

    /** Identifies the code of an entity as far as its entries depend on it. */
    public static ByteString code(Entity<?, ?> entity) {
        return Fingerprint.cached(entity);
    }

    /**
     * Records the progress of a build. Returns false, and stores nothing, if the state has changed since it was read.
     */
    public boolean onProgress(EventStore store, Entity<?, ?> entity, String cursor, long done) {
        return replace(
                store,
                of(entity.type()).toBuilder()
                        .setCode(code(entity))
                        .setCursor(cursor)
                        .setDone(done)
                        .build());
    }

    /** Marks the declared indexes as complete, and forgets others. Returns false if the state has changed since it was read. */
    public boolean onComplete(EventStore store, Entity<?, ?> entity) {
        var type = entity.type();
        List<StoredIndex> complete =
                type.indexes().stream().map(index -> stored(type, index, true)).toList();
        return replace(
                store,
                TypeIndexes.newBuilder()
                        .setEntityType(type.name())
                        .addAllIndexes(complete)
                        .setCode(code(entity))
                        .build());
    }

    private boolean replace(EventStore store, TypeIndexes next) {
        var catalog = IndexCatalog.newBuilder();
        for (var type : stored.message().getTypesList())
            if (!type.getEntityType().equals(next.getEntityType())) catalog.addTypes(type);
        if (next.getIndexesCount() > 0) catalog.addTypes(next);
        return stored.replace(store, catalog.build());
    }
}
