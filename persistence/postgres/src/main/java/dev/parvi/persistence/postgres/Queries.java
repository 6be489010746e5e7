package dev.parvi.persistence.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Runs the statements that are too rare to be kept prepared. */
final class Queries {
    private Queries() {}

    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    static <T> List<T> all(Connection connection, String sql, RowReader<T> reader, Object... parameters)
            throws SQLException {
        try (var statement = connection.prepareStatement(sql)) {
            for (var n = 0; n < parameters.length; n++) statement.setObject(n + 1, parameters[n]);
            var found = new ArrayList<T>();
            if (statement.execute())
                try (var rows = statement.getResultSet()) {
                    while (rows.next()) found.add(reader.read(rows));
                }
            return found;
        }
    }

    static boolean isTrue(Connection connection, String condition) throws SQLException {
        return all(connection, "SELECT " + condition, row -> row.getBoolean(1)).contains(true);
    }

    static void execute(Connection connection, String sql, Object... parameters) throws SQLException {
        all(connection, sql, row -> true, parameters);
    }
}
