package dev.parvi.persistence.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Gathers the small removals of one transaction, and executes them in one statement. Not thread-safe. */
final class DeletionBatch {
    private final Connection connection;
    private final PreparedStatement delete;

    /** By the number of an entity, the last revision that goes. */
    private final Map<Long, Long> lasts = new LinkedHashMap<>();

    DeletionBatch(Connection connection) throws SQLException {
        this.connection = connection;
        delete = connection.prepareStatement(
                "WITH marked AS (UPDATE entity SET deleted = wanted.last"
                        + " FROM unnest(?::bigint[], ?::bigint[]) AS wanted(number, last) WHERE entity.number = wanted.number"
                        + " RETURNING entity.number, wanted.last)"
                        + " DELETE FROM event USING marked WHERE event.entity = marked.number AND event.revision <= marked.last");
    }

    void add(long entity, long last) {
        lasts.put(entity, last);
    }

    void clear() {
        lasts.clear();
    }

    void flush() throws SQLException {
        if (lasts.isEmpty()) return;
        delete.setArray(1, connection.createArrayOf("bigint", lasts.keySet().toArray()));
        delete.setArray(2, connection.createArrayOf("bigint", lasts.values().toArray()));
        delete.executeUpdate();
        clear();
    }
}
