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

/** The entries in indexes that a transaction replaces, stored by one statement. */
final class EntryBatch {
    /** For a transaction that has locked the rows of the entities. */
    static final String STORE = statement("");

    /**
     * For a transaction that does not know yet which of its appends were fenced: the entities of the others have its row and its label. This
     * cannot be a part of their statement, whose snapshot may lack the entries of a transaction that it has waited for.
     */
    static final String STORE_IF_APPENDED =
            statement(" AND xmin = pg_current_xact_id()::xid AND xact >= pg_current_xact_id()");

    private final Map<String, Set<ListEntry>> changed = new LinkedHashMap<>();

    private static String statement(String condition) {
        return "WITH own AS (SELECT number, id FROM entity WHERE id = ANY(?)" + condition + "),"
                + " wanted AS (SELECT number, list, key FROM"
                + " unnest(?::text[], ?::bigint[], ?::bytea[]) AS given(id, list, key) JOIN own USING (id)),"
                + " removed AS (DELETE FROM list_entry WHERE entity = ANY(ARRAY(SELECT number FROM own))"
                + " AND (entity, list, key) NOT IN (SELECT * FROM wanted))"
                + " INSERT INTO list_entry(entity, list, key) SELECT * FROM wanted ON CONFLICT DO NOTHING";
    }

    boolean isEmpty() {
        return changed.isEmpty();
    }

    void clear() {
        changed.clear();
    }

    /**
     * Replaces the entries of an entity.
     *
     * @param entries null if they do not change
     */
    void add(String entity, @Nullable Set<ListEntry> entries) {
        if (entries != null) changed.put(entity, entries);
    }

    /** Sets the parameters of one of the statements, from the number {@code first} on. */
    void bind(Connection connection, PreparedStatement statement, int first) throws SQLException {
        List<String> entities = new ArrayList<>();
        List<Long> lists = new ArrayList<>();
        List<byte[]> keys = new ArrayList<>();
        changed.forEach((entity, entries) -> entries.forEach(entry -> {
            entities.add(entity);
            lists.add(entry.index());
            keys.add(entry.key().toByteArray());
        }));
        statement.setArray(
                first, connection.createArrayOf("text", changed.keySet().toArray(String[]::new)));
        statement.setArray(first + 1, connection.createArrayOf("text", entities.toArray(String[]::new)));
        statement.setArray(first + 2, connection.createArrayOf("int8", lists.toArray(Long[]::new)));
        statement.setArray(first + 3, connection.createArrayOf("bytea", keys.toArray(new byte[0][])));
    }
}
