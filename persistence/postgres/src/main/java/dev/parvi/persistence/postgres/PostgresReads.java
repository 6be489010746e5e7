package dev.parvi.persistence.postgres;

import dev.parvi.persistence.sql.SqlReads;
import java.sql.Connection;
import java.sql.SQLException;

/** The queries of readers, on one connection. Not thread-safe. */
final class PostgresReads extends SqlReads {
    /** Limits the events in memory. An event may have up to a megabyte. */
    private static final int FETCH_SIZE = 100;

    private static final Dialect DIALECT = new Dialect(
            "SELECT number, head, deleted FROM entity WHERE id = ?",
            "SELECT revision, writer, record, checksum FROM event WHERE entity = (SELECT number FROM entity WHERE id = ?)"
                    + " AND key_hash IN (?, ?) ORDER BY revision DESC",
            "SELECT id, head, deleted FROM entity WHERE id > ? AND id >= ?"
                    + " AND id < ? AND head > 0 ORDER BY id LIMIT ?",
            "head");

    private final Connection connection;
    private final PostgresFeed feed;

    PostgresReads(Connection connection, PostgresUrl url, WriterWait delay, boolean verifySnapshots)
            throws SQLException {
        super(url, connection, verifySnapshots, DIALECT);
        this.connection = connection;
        findEvents.setFetchSize(FETCH_SIZE);
        findSnapshots.setFetchSize(1);
        findKeys.setFetchSize(50 * FETCH_SIZE);
        feed = new PostgresFeed(connection, url, delay, this);
    }

    PostgresFeed feed() {
        return feed;
    }

    @Override
    public <T> T inTransaction(Reading<T> reading) throws SQLException {
        connection.setAutoCommit(false);
        try {
            var result = reading.read();
            connection.commit();
            return result;
        } catch (RuntimeException | Error failure) {
            connection.rollback();
            throw failure;
        } finally {
            if (!connection.isClosed()) connection.setAutoCommit(true);
        }
    }
}
