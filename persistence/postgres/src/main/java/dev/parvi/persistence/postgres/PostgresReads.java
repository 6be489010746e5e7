package dev.parvi.persistence.postgres;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.sql.SqlReads;
import dev.parvi.protobuf.Risk;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The queries of readers, on one connection. Not thread-safe. */
final class PostgresReads extends SqlReads {
    /** Limits the events in memory. An event may have up to a megabyte. */
    private static final int FETCH_SIZE = 100;

    /** A larger event is left to an ordinary read. */
    private static final String IS_SMALL = "octet_length(record) <= 2048";

    private static final String PREFETCH =
            "SELECT wanted.n, found.writer, CASE WHEN " + IS_SMALL + " THEN record END, found.checksum, found.revision"
                    + " FROM unnest(?::text[], ?::bigint[], ?::int[]) WITH ORDINALITY AS wanted(id, first, max, n),"
                    + " LATERAL (SELECT number, CASE wanted.first WHEN 0 THEN head ELSE wanted.first END AS first, deleted FROM entity WHERE id = wanted.id LIMIT 1) AS log,"
                    + " LATERAL (SELECT revision, writer, record, checksum FROM event WHERE entity = log.number AND revision >= greatest(log.first, log.deleted + 1)"
                    + " ORDER BY revision LIMIT wanted.max) AS found ORDER BY wanted.n, found.revision";

    private static final Dialect DIALECT = new Dialect(
            "SELECT number, head, deleted FROM entity WHERE id = ?",
            "SELECT revision, writer, record, checksum FROM event WHERE entity = (SELECT number FROM entity WHERE id = ?)"
                    + " AND key_hash IN (?, ?) ORDER BY revision DESC",
            "SELECT id, head, deleted FROM entity WHERE id > ? AND id >= ?"
                    + " AND id < ? AND head > 0 ORDER BY id LIMIT ?",
            "head");

    private final Connection connection;
    private final PostgresFeed feed;
    private final PreparedStatement findRange;

    PostgresReads(Connection connection, PostgresUrl url, RunningTransactions running, boolean verifySnapshots)
            throws SQLException {
        super(url, connection, verifySnapshots, DIALECT);
        this.connection = connection;
        findEvents.setFetchSize(FETCH_SIZE);
        findSnapshots.setFetchSize(1);
        findKeys.setFetchSize(50 * FETCH_SIZE);
        feed = new PostgresFeed(connection, url, running, this);
        findRange = connection.prepareStatement("SELECT revision, writer, record, checksum FROM event"
                + " WHERE entity = (SELECT number FROM entity WHERE id = ? AND deleted < ?)"
                + " AND revision BETWEEN (SELECT ?::bigint) AND (SELECT ?::bigint) AND " + IS_SMALL
                + " ORDER BY revision");
    }

    List<Risk> durability() throws SQLException {
        return PostgresRisks.durability(connection);
    }

    List<Risk> risks(boolean hasLapsed) throws SQLException {
        return Stream.concat(PostgresRisks.of(connection, hasLapsed).stream(), feed.risk().stream())
                .toList();
    }

    /**
     * Reads a short range of small events in one round trip. Returns an empty list if the range is too long, or an event is missing, large or damaged.
     * The caller then uses {@link #replay}, which handles these cases.
     */
    List<StoredEvent> allOf(String entity, long first, long count) throws SQLException {
        if (count > FETCH_SIZE) return List.of();
        findRange.setString(1, entity);
        findRange.setLong(2, first);
        findRange.setLong(3, first);
        findRange.setLong(4, first + count - 1);
        var found = new ArrayList<StoredEvent>();
        try (var rows = findRange.executeQuery()) {
            var entityBytes = RecordChecksum.entityBytes(entity);
            while (rows.next()) found.add(event(rows, entity, entityBytes, rows.getLong(1)));
        } catch (DamagedRecord damaged) {
            return List.of();
        }
        return found.size() == count ? found : List.of();
    }

    List<List<StoredEvent>> prefetch(List<DeliveryStore.Range> ranges) throws SQLException {
        var found = Stream.<List<StoredEvent>>generate(ArrayList::new)
                .limit(ranges.size())
                .toList();
        try (var select = connection.prepareStatement(PREFETCH)) {
            select.setArray(
                    1,
                    connection.createArrayOf(
                            "text",
                            ranges.stream().map(DeliveryStore.Range::log).toArray()));
            select.setArray(
                    2,
                    connection.createArrayOf(
                            "bigint",
                            ranges.stream().map(DeliveryStore.Range::from).toArray()));
            select.setArray(
                    3,
                    connection.createArrayOf(
                            "int", ranges.stream().map(DeliveryStore.Range::max).toArray()));
            try (var rows = select.executeQuery()) {
                for (var ended = -1; rows.next(); ) {
                    var n = rows.getInt(1) - 1;
                    if (rows.getBytes(3) == null) ended = n;
                    if (n == ended) continue;
                    var log = ranges.get(n).log();
                    try {
                        found.get(n).add(event(rows, log, RecordChecksum.entityBytes(log), rows.getLong(5)));
                    } catch (DamagedRecord damaged) {
                        ended = n;
                    }
                }
            }
        }
        return found;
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
