package dev.parvi.persistence.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import javax.sql.DataSource;
import org.postgresql.PGConnection;

/** Refuses what lies behind a URL, before the store has changed any setting or table there. */
final class ServerCheck {
    static final String REJECTED = "08004";
    private static final List<String> ENCODINGS = List.of("UTF8", "SQL_ASCII");

    private ServerCheck() {}

    static void requireUsable(Connection connection, DataSource source) throws SQLException {
        requireUnicode(connection);
        // A pool invents the number that it sends when a client connects.
        if (connection.unwrap(PGConnection.class).getBackendPID() == backend(connection)) return;
        try (var other = source.getConnection()) {
            if (areShared(connection, other))
                throw new SQLException(
                        "the server is behind a pool in transaction mode, but the store keeps settings and locks in"
                                + " its sessions: connect directly, or to a pool in session mode",
                        REJECTED);
        }
    }

    /** A pool hands out the server connection that was used last, or each in turn. The irregular order reveals both. */
    private static boolean areShared(Connection one, Connection other) throws SQLException {
        var ofOne = new HashSet<Integer>();
        var ofOther = new HashSet<Integer>();
        for (var each : List.of(one, one, other, one, other, other)) (each == one ? ofOne : ofOther).add(backend(each));
        return ofOne.size() > 1 || ofOther.size() > 1 || ofOne.equals(ofOther);
    }

    private static int backend(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            // Proxies that keep a session from its first SET on are usable. Pools restore this setting for each client.
            statement.execute("SET client_encoding = 'UTF8'");
            try (var row = statement.executeQuery("SELECT pg_backend_pid()")) {
                row.next();
                return row.getInt(1);
            }
        }
    }

    private static void requireUnicode(Connection connection) throws SQLException {
        var encoding = connection.unwrap(PGConnection.class).getParameterStatus("server_encoding");
        if (encoding != null && !ENCODINGS.contains(encoding))
            throw new SQLException(
                    "the database has the encoding " + encoding + ", which lacks characters of ids and keys: create it"
                            + " with ENCODING 'UTF8'",
                    REJECTED);
    }
}
