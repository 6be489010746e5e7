package dev.parvi.persistence.sqlite;

import dev.parvi.core.lists.ListEntry;
import dev.parvi.persistence.sql.SqlReads;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;

/** The statements that change entries of indexes, inside a transaction of the writer. Not thread-safe. */
final class SqliteLists {
    private final PreparedStatement find;
    private final PreparedStatement add;
    private final PreparedStatement remove;

    SqliteLists(Connection connection) throws SQLException {
        find = connection.prepareStatement("SELECT list, key FROM list_entry WHERE entity = ?");
        add = connection.prepareStatement("INSERT INTO list_entry(list, key, entity) VALUES (?, ?, ?)");
        remove = connection.prepareStatement("DELETE FROM list_entry WHERE list = ? AND key = ? AND entity = ?");
    }

    /** Replaces all entries of an entity. Returns whether there was a difference. */
    boolean replace(long entity, Set<ListEntry> entries) throws SQLException {
        var missing = new HashSet<>(entries);
        var obsolete = new HashSet<ListEntry>();
        find.setLong(1, entity);
        try (var rows = find.executeQuery()) {
            while (rows.next()) {
                var entry = new ListEntry(rows.getLong(1), SqlReads.bytes(rows, 2));
                if (!missing.remove(entry)) obsolete.add(entry);
            }
        }
        for (var entry : obsolete) change(remove, entry, entity);
        for (var entry : missing) change(add, entry, entity);
        return !obsolete.isEmpty() || !missing.isEmpty();
    }

    private static void change(PreparedStatement statement, ListEntry entry, long entity) throws SQLException {
        statement.setLong(1, entry.index());
        statement.setBytes(2, entry.key().toByteArray());
        statement.setLong(3, entity);
        statement.executeUpdate();
    }
}
