package dev.parvi.persistence.postgres;

import dev.parvi.core.lists.ListEntry;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The entries in indexes that a transaction replaces, stored in one round trip. */
final class EntryBatch {
    private final Connection connection;
    private final PreparedStatement store;
    /** The new entries by the numbers of their entities. */
    private final Map<Long, Set<ListEntry>> changed = new LinkedHashMap<>();

    EntryBatch(Connection connection) throws SQLException {
        this.connection = connection;
        store = connection.prepareStatement("WITH wanted(entity, list, key) AS (SELECT * FROM"
                + " unnest(?::bigint[], ?::bigint[], ?::bytea[])),"
                + " removed AS (DELETE FROM list_entry WHERE entity = ANY(?) AND (entity, list, key) NOT IN"
                + " (SELECT entity, list, key FROM wanted))"
                + " INSERT INTO list_entry(entity, list, key) SELECT * FROM wanted ON CONFLICT DO NOTHING");
    }

    void clear() {
        changed.clear();
    }

    /**
     * Replaces the entries of an entity.
     *
     * @param entries null if they do not change
     */
    void add(long entity, @Nullable Set<ListEntry> entries) {
        if (entries != null) changed.put(entity, entries);
    }

    void flush() throws SQLException {
        if (changed.isEmpty()) return;
        List<Long> entities = new ArrayList<>();
        List<Long> lists = new ArrayList<>();
        List<byte[]> keys = new ArrayList<>();
        changed.forEach((entity, entries) -> entries.forEach(entry -> {
            entities.add(entity);
            lists.add(entry.index());
            keys.add(entry.key().toByteArray());
        }));
        store.setArray(1, connection.createArrayOf("int8", entities.toArray()));
        store.setArray(2, connection.createArrayOf("int8", lists.toArray()));
        store.setArray(3, connection.createArrayOf("bytea", keys.toArray(new byte[0][])));
        store.setArray(4, connection.createArrayOf("int8", changed.keySet().toArray()));
        store.executeUpdate();
        clear();
    }
}
