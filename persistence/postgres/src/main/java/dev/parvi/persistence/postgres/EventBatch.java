package dev.parvi.persistence.postgres;

import dev.parvi.persistence.EventLog.Append;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;

/** The events of a transaction that has locked the rows of their entities. They are stored in one round trip. */
final class EventBatch {
    private final Connection connection;
    private final PreparedStatement store;
    /** The entities whose heads change, with their previous heads. */
    private final Map<PostgresTables.Row, Long> headsBefore = new LinkedHashMap<>();

    private final EventColumns events = new EventColumns();

    EventBatch(Connection connection) throws SQLException {
        this.connection = connection;
        // A transaction may get its id before it waits for an entity's lock. The label of an event must not be lower
        // than that of the entity's previous event, or the feed would return them in the wrong order.
        store = connection.prepareStatement("UPDATE entity SET head = moved.head,"
                + " xact = greatest(xact, " + FeedLabels.OWN + ")"
                + " FROM unnest(?::bigint[], ?::bigint[], ?::bigint[]) AS moved(number, before, head)"
                + " WHERE entity.number = moved.number AND entity.head = moved.before;"
                + " INSERT INTO event(entity, revision, writer, record, checksum, key_hash, xact)"
                + " SELECT stored.*, (SELECT xact FROM entity WHERE number = stored.entity) FROM"
                + " unnest(?::bigint[], ?::bigint[], ?::text[], ?::bytea[], ?::bigint[], ?::bigint[])"
                + " AS stored(entity, revision, writer, record, checksum, key_hash)");
    }

    void clear() {
        headsBefore.clear();
        events.clear();
    }

    /** Adds the events after the entity's head and increases the head. */
    void add(PostgresTables.Row row, Append append, long[] hashes) {
        headsBefore.putIfAbsent(row, row.head);
        events.add(row.number, row.entityBytes, row.head, append, hashes);
        row.head += hashes.length;
    }

    void flush() throws SQLException {
        if (events.size() == 0) return;
        var moving = new ArrayList<>(headsBefore.keySet());
        setNumbers(1, moving.stream().map(row -> row.number).toArray());
        setNumbers(2, headsBefore.values().toArray());
        setNumbers(3, moving.stream().map(row -> row.head).toArray());
        events.bind(connection, store, 4, "int8");
        store.execute();
        var moved = store.getUpdateCount();
        store.getMoreResults();
        // Impossible while the rows are locked. If it happens nevertheless, nothing may be stored.
        if (moved != moving.size() || store.getUpdateCount() != events.size())
            throw new SQLException("a head moved while its row was locked", "40001");
        clear();
    }

    private void setNumbers(int parameter, Object[] values) throws SQLException {
        store.setArray(parameter, connection.createArrayOf("int8", values));
    }
}
