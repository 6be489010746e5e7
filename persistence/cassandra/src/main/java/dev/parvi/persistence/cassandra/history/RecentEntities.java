package dev.parvi.persistence.cassandra.history;

import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.util.BoundedMaps;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches a value for each recently used entity. The size limit applies to each entity type separately, as it does for the entities that a node keeps
 * in memory. The logs about entities, such as {@code .outcomes/TYPE/ID} and {@code .steps/CONSUMER/TYPE/ID}, count as types of their own. Not
 * thread-safe.
 */
public final class RecentEntities<V> {
    /**
     * The type is taken from the start of an id. Persistent actors other than Parvi's entities may have ids of any form, so there can be any number
     * of types. To bound the memory, all types beyond this number share one map.
     */
    private static final int TYPES_MAX = 1_000;

    private final int sizeMax;
    private final Map<String, Map<String, V>> byType = new HashMap<>();

    /** @param sizeMax the number of entities to keep for each type */
    public RecentEntities(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    @Nullable
    public V get(String entity) {
        return ofType(entity).get(entity);
    }

    public void put(String entity, V value) {
        ofType(entity).put(entity, value);
    }

    void remove(String entity) {
        ofType(entity).remove(entity);
    }

    int size() {
        return byType.values().stream().mapToInt(Map::size).sum();
    }

    void clear() {
        byType.clear();
    }

    private Map<String, V> ofType(String entity) {
        var end = entity.indexOf('/') + 1;
        var type = entity.substring(0, DataKind.isEntity(entity) ? end : entity.indexOf('/', end) + 1);
        var known = byType.get(type);
        return known != null
                ? known
                : byType.computeIfAbsent(byType.size() < TYPES_MAX ? type : "", first -> BoundedMaps.lastUsed(sizeMax));
    }
}
