package dev.parvi.persistence.postgres;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.RecordChecksum;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of a transaction as arrays of columns. */
final class EventColumns {
    private final List<Object> entities = new ArrayList<>();
    private final List<Long> revisions = new ArrayList<>();
    private final List<String> writers = new ArrayList<>();
    private final List<byte[]> records = new ArrayList<>();
    private final List<Long> checksums = new ArrayList<>();
    private final List<@Nullable Long> keyHashes = new ArrayList<>();

    int size() {
        return entities.size();
    }

    void clear() {
        entities.clear();
        revisions.clear();
        writers.clear();
        records.clear();
        checksums.clear();
        keyHashes.clear();
    }

    /**
     * @param entity the number or the id of the entity
     * @param entityBytes its id for {@link RecordChecksum}
     * @param head the revision before these events
     * @param hashes the hashes of the records' keys, in the same order
     */
    void add(Object entity, byte[] entityBytes, long head, Append append, long[] hashes) {
        for (var n = 0; n < hashes.length; n++) {
            var stored = append.records().get(n);
            var record = stored.bytes().toByteArray();
            var revision = head + 1 + n;
            entities.add(entity);
            revisions.add(revision);
            writers.add(append.writer());
            records.add(record);
            checksums.add(RecordChecksum.of(entityBytes, revision, record));
            keyHashes.add(stored.key().isEmpty() ? null : hashes[n]);
        }
    }

    /**
     * Sets the six arrays as parameters of a statement, and returns the number of the next one. The driver sends typed arrays in binary form, and others as text.
     *
     * @param first the number of the first parameter
     * @param entityType the type of the first array
     */
    int bind(Connection connection, PreparedStatement statement, int first, String entityType) throws SQLException {
        statement.setArray(first, connection.createArrayOf(entityType, entities.toArray()));
        statement.setArray(first + 1, connection.createArrayOf("int8", revisions.toArray(Long[]::new)));
        statement.setArray(first + 2, connection.createArrayOf("text", writers.toArray(String[]::new)));
        statement.setArray(first + 3, connection.createArrayOf("bytea", records.toArray(new byte[0][])));
        statement.setArray(first + 4, connection.createArrayOf("int8", checksums.toArray(Long[]::new)));
        statement.setArray(first + 5, connection.createArrayOf("int8", keyHashes.toArray(new Long[0])));
        return first + 6;
    }

    /** Sets the writer, the record, the checksum and the key's hash of the first event as parameters, as {@link #bind} does. */
    int bindFirst(PreparedStatement statement, int first) throws SQLException {
        statement.setString(first, writers.get(0));
        statement.setBytes(first + 1, records.get(0));
        statement.setLong(first + 2, checksums.get(0));
        statement.setObject(first + 3, keyHashes.get(0), Types.BIGINT);
        return first + 4;
    }
}
