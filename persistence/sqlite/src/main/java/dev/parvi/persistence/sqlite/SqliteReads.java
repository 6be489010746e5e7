package dev.parvi.persistence.sqlite;

import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.NamedCursor;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.sql.SqlReads;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The queries of readers, on one connection. Not thread-safe. */
final class SqliteReads extends SqlReads implements AutoCloseable {
    /** The maximum number of events that one page of the feed examines, so that a reader with a narrow filter does not block others. */
    static final int FEED_ROWS_MAX = 10_000;

    private final SqliteFile file;
    private final FeedTypes types;
    private final Connection connection;
    private final SqliteIncarnations incarnations;
    private final PreparedStatement begin;
    private final PreparedStatement end;
    private final PreparedStatement findLastPosition;
    private final PreparedStatement findFeed;
    private final FeedTypes.Queries typeQueries;

    SqliteReads(SqliteFile file, FeedTypes types, boolean verifySnapshots) throws SQLException {
        this(file, types, file.openReader(), verifySnapshots);
    }

    private SqliteReads(SqliteFile file, FeedTypes types, Connection connection, boolean verifySnapshots)
            throws SQLException {
        super(file, connection, verifySnapshots, dialect(connection));
        this.file = file;
        this.types = types;
        this.connection = connection;
        incarnations = new SqliteIncarnations(connection);
        begin = connection.prepareStatement("BEGIN");
        end = connection.prepareStatement("COMMIT");
        findLastPosition = connection.prepareStatement("SELECT max(position) FROM event");
        findFeed = connection.prepareStatement("SELECT revision, writer, record, checksum, position, id, deleted"
                + " FROM event CROSS JOIN entity ON number = entity WHERE position > ? ORDER BY position");
        typeQueries = FeedTypes.Queries.of(connection);
    }

    private static Dialect dialect(Connection connection) throws SQLException {
        return new Dialect(
                "SELECT number, (SELECT max(revision) FROM event WHERE entity = number), deleted FROM entity WHERE id = ?",
                SqliteKeys.FIND,
                // Entities that only have a snapshot have no head and are left out.
                "SELECT id, head, deleted FROM (SELECT id, deleted,"
                        + " (SELECT max(revision) FROM event WHERE entity = number) AS head FROM entity WHERE id > ?"
                        + " AND id >= ? AND id < ?) WHERE head IS NOT NULL ORDER BY id LIMIT ?",
                "(SELECT max(revision) FROM event WHERE event.entity = number)");
    }

    @Override
    public <T> T inTransaction(Reading<T> reading) throws SQLException {
        begin.execute();
        try {
            return reading.read();
        } finally {
            end.execute();
        }
    }

    /** Positions grow in commit order, and a transaction sees all commits up to one moment, so no event appears later before the cursor. */
    FeedPage feed(Slices slices, String prefix, String cursor, int max) throws SQLException {
        return inTransaction(() -> {
            var from = position(cursor) + 1;
            var feedEnd = lastPosition() + 1;
            var next = types.skip(prefix, from, feedEnd, typeQueries);
            // The next page may skip further events, which is much faster than examining them.
            if (next - from >= FEED_ROWS_MAX)
                return new FeedPage(List.of(), List.of(), incarnations.cursorAt(next - 1), next == feedEnd);
            return feedNow(slices, prefix, next - 1, max);
        });
    }

    private FeedPage feedNow(Slices slices, String prefix, long from, int max) throws SQLException {
        var events = new ArrayList<StoredEvent>();
        var damaged = new ArrayList<DamagedRecord>();
        var position = from;
        var bytes = 0L;
        findFeed.setLong(1, from);
        try (var rows = findFeed.executeQuery()) {
            var more = rows.next();
            for (var seen = 0; more && seen < FEED_ROWS_MAX; seen++) {
                if (events.size() + damaged.size() == max || bytes > FeedPage.BYTES_MAX) break;
                position = rows.getLong(5);
                var entity = rows.getString(6);
                // The last event of a deleted entity still exists, but is empty.
                if (rows.getLong(1) > rows.getLong(7) && entity.startsWith(prefix) && slices.contains(entity)) {
                    try {
                        var event = event(rows, entity, RecordChecksum.entityBytes(entity), rows.getLong(1));
                        events.add(event);
                        bytes += event.record().size();
                    } catch (DamagedRecord record) {
                        damaged.add(record);
                    }
                }
                more = rows.next();
            }
            return new FeedPage(events, damaged, incarnations.cursorAt(position), !more);
        }
    }

    String feedEnd() throws SQLException {
        return incarnations.cursorAt(lastPosition());
    }

    private long lastPosition() throws SQLException {
        try (var rows = findLastPosition.executeQuery()) {
            return rows.next() ? rows.getLong(1) : 0;
        }
    }

    private long position(String cursor) throws SQLException {
        var named = NamedCursor.parse(cursor);
        long position;
        try {
            position = named.place().isEmpty() ? 0 : Long.parseLong(named.place());
        } catch (NumberFormatException wrong) {
            throw new LostCursor(cursor, "it is not a position in " + file);
        }
        var last = lastPosition();
        if (position < 0 || position > last) throw new LostCursor(cursor, file + " ends at position " + last);
        if (!named.isValidIn(incarnations.at(position))) throw named.lost();
        return position;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
