package dev.parvi.persistence.sql;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.ListMerge;
import dev.parvi.persistence.ListStore.ListPage;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queries of readers that all SQL stores have in common, on one connection. Not thread-safe. */
public abstract class SqlReads {
    private static final Logger LOG = LoggerFactory.getLogger(SqlReads.class);

    protected final PreparedStatement findEvents;
    protected final PreparedStatement findSnapshots;
    protected final PreparedStatement findKeys;
    private final Object store;
    private final boolean verifySnapshots;
    private final PreparedStatement findEntity;
    private final PreparedStatement findByKey;
    private final PreparedStatement findWriter;
    private final PreparedStatement findAnySnapshot;
    private final PreparedStatement findEntities;
    private final PreparedStatement findDueTimers;
    private final PreparedStatement findTimers;
    private final PreparedStatement findTimersAfter;
    private final PreparedStatement findEntries;
    private final PreparedStatement countKeys;
    private final PreparedStatement findListed;
    private final PreparedStatement findListedBackwards;

    /** Prepares the queries. {@code store} names the store in messages. */
    protected SqlReads(Object store, Connection connection, boolean verifySnapshots, Dialect dialect)
            throws SQLException {
        this.store = store;
        this.verifySnapshots = verifySnapshots;
        findEntity = connection.prepareStatement(dialect.findEntity);
        findEvents = connection.prepareStatement("SELECT revision, writer, record, checksum FROM event"
                + " WHERE entity = ? AND revision BETWEEN ? AND ? ORDER BY revision LIMIT ?");
        findByKey = connection.prepareStatement(dialect.findByKey);
        findWriter = connection.prepareStatement("SELECT writer FROM event WHERE entity = ? AND revision = ?");
        findSnapshots = connection.prepareStatement("SELECT revision, writer, time, record, checksum FROM snapshot"
                + SqlSnapshots.IN_RANGE + " ORDER BY revision DESC");
        findAnySnapshot = connection.prepareStatement(
                "SELECT 1 FROM snapshot WHERE entity = (SELECT number FROM entity WHERE id = ?) LIMIT 1");
        findEntities = connection.prepareStatement(dialect.findEntities);
        var timers = "SELECT entity, name, revision, time, command FROM timer"
                + " WHERE owner = (SELECT number FROM entity WHERE id = ?) AND ";
        findDueTimers = connection.prepareStatement(timers + "time BETWEEN ? AND ? ORDER BY time LIMIT ?");
        findTimers = connection.prepareStatement(timers + "entity = ? ORDER BY time");
        findTimersAfter = connection.prepareStatement(timers + "(entity, name) > (?, ?) ORDER BY entity, name LIMIT ?");
        findEntries = connection.prepareStatement(
                "SELECT list, key FROM list_entry WHERE entity = (SELECT number FROM entity WHERE id = ?)");
        findKeys = connection.prepareStatement(
                "SELECT key, entity FROM list_entry WHERE list = ? AND key >= ? AND key < ? ORDER BY key LIMIT ?");
        countKeys = connection.prepareStatement(
                "SELECT count(*) FROM (SELECT 1 FROM list_entry WHERE list = ? AND key >= ? AND key < ? ORDER BY key LIMIT ?) AS found");
        var listed = "SELECT key, number, id, " + dialect.head + ", deleted FROM list_entry CROSS JOIN entity"
                + " WHERE list = ? AND number = entity AND ";
        findListed =
                connection.prepareStatement(listed + "(key, entity) > (?, ?) AND key < ? ORDER BY key, entity LIMIT ?");
        findListedBackwards = connection.prepareStatement(
                listed + "(key, entity) < (?, ?) AND key >= ? ORDER BY key DESC, entity DESC LIMIT ?");
    }

    /** Runs the reads in one transaction, which sees a single state of the database. */
    public abstract <T> T inTransaction(Reading<T> reading) throws SQLException;

    final EntityPage entities(String prefix, String cursor, int max) throws SQLException {
        EntityPage.requireOrdered(prefix, cursor);
        findEntities.setString(1, cursor);
        findEntities.setString(2, prefix);
        findEntities.setString(3, EntityPage.behind(prefix));
        findEntities.setInt(4, max);
        var found = new ArrayList<EntityExtent>();
        try (var rows = findEntities.executeQuery()) {
            while (rows.next()) found.add(new EntityExtent(rows.getString(1), rows.getLong(2), rows.getLong(3)));
        }
        return EntityPage.ordered(found, max);
    }

    final long head(String entity) throws SQLException {
        return find(entity).head;
    }

    /**
     * Passes events on while {@code onEvent} returns true, and returns whether it has left some out for that reason. Uses a transaction, because
     * a concurrent deletion would look like missing records.
     */
    public final boolean replay(String entity, long from, long to, long max, Predicate<StoredEvent> onEvent)
            throws SQLException {
        return inTransaction(() -> replayNow(entity, from, to, max, onEvent));
    }

    private boolean replayNow(String entity, long from, long to, long max, Predicate<StoredEvent> onEvent)
            throws SQLException {
        var known = find(entity);
        var first = Math.max(from, known.deleted + 1);
        var last = Math.min(to, known.head);
        if (first > last || max <= 0) return false;
        findEvents.setLong(1, known.number);
        findEvents.setLong(2, first);
        findEvents.setLong(3, last);
        findEvents.setLong(4, max);
        var entityBytes = RecordChecksum.entityBytes(entity);
        var next = first;
        try (var rows = findEvents.executeQuery()) {
            while (rows.next()) {
                if (rows.getLong(1) != next) break;
                var wantsMore = onEvent.test(event(rows, entity, entityBytes, next));
                next++;
                if (!wantsMore) return next <= last && next - first < max;
            }
        }
        if (next <= last && next - first < max) throw new DamagedRecord(store.toString(), entity, next, "is missing");
        return false;
    }

    /** Returns the events with one of these key hashes, newest first. */
    final List<StoredEvent> find(String entity, long keyHash, long otherHash) throws SQLException {
        findByKey.setString(1, entity);
        findByKey.setLong(2, keyHash);
        findByKey.setLong(3, otherHash);
        var entityBytes = RecordChecksum.entityBytes(entity);
        var found = new ArrayList<StoredEvent>(1);
        try (var rows = findByKey.executeQuery()) {
            while (rows.next()) found.add(event(rows, entity, entityBytes, rows.getLong(1)));
        }
        return found;
    }

    /** Skips invalid snapshots, newest first. Replay works without a snapshot. */
    final Optional<Snapshot> load(String entity, SnapshotRange range) throws SQLException {
        // Most entities have none, which takes no transaction to see.
        findAnySnapshot.setString(1, entity);
        try (var any = findAnySnapshot.executeQuery()) {
            if (!any.next()) return Optional.empty();
        }
        return inTransaction(() -> loadNow(entity, range));
    }

    private Optional<Snapshot> loadNow(String entity, SnapshotRange range) throws SQLException {
        var known = find(entity);
        SqlSnapshots.bind(findSnapshots, known.number, range);
        var entityBytes = RecordChecksum.entityBytes(entity);
        try (var rows = findSnapshots.executeQuery()) {
            while (rows.next()) {
                var snapshot = new Snapshot(
                        entity,
                        rows.getLong(1),
                        rows.getString(2),
                        Instant.ofEpochMilli(rows.getLong(3)),
                        bytes(rows, 4));
                var flaw = flaw(snapshot, known, entityBytes, rows.getLong(5));
                if (flaw.isEmpty()) return Optional.of(snapshot);
                LOG.warn(
                        "{}: the snapshot of {} at revision {} is ignored: {}",
                        store,
                        entity,
                        snapshot.revision(),
                        flaw);
            }
        }
        return Optional.empty();
    }

    final List<Timer> dueTimers(String owner, long fromMillis, long untilMillis, int max) throws SQLException {
        findDueTimers.setString(1, owner);
        findDueTimers.setLong(2, fromMillis);
        findDueTimers.setLong(3, untilMillis);
        findDueTimers.setInt(4, max);
        return timers(findDueTimers);
    }

    final List<Timer> timersOf(String owner, String entity) throws SQLException {
        findTimers.setString(1, owner);
        findTimers.setString(2, entity);
        return timers(findTimers);
    }

    final List<Timer> timersAfter(String owner, @Nullable Timer after, int max) throws SQLException {
        findTimersAfter.setString(1, owner);
        findTimersAfter.setString(2, after == null ? "" : after.entity());
        findTimersAfter.setString(3, after == null ? "" : after.name());
        findTimersAfter.setInt(4, max);
        return timers(findTimersAfter);
    }

    final Set<ListEntry> entries(String entity) throws SQLException {
        findEntries.setString(1, entity);
        var found = new HashSet<ListEntry>();
        try (var rows = findEntries.executeQuery()) {
            while (rows.next()) found.add(new ListEntry(rows.getLong(1), bytes(rows, 2)));
        }
        return found;
    }

    final ListPage list(long index, List<ListRange> ranges, boolean isDescending, String cursor, int max)
            throws SQLException {
        var merge = new ListMerge<EntityExtent>(isDescending, cursor, max);
        return inTransaction(() -> {
            for (var range : ranges) list(index, range, isDescending ? findListedBackwards : findListed, merge, max);
            return ListPage.of(merge.page(), merge.next());
        });
    }

    private void list(long index, ListRange range, PreparedStatement query, ListMerge<EntityExtent> merge, int max)
            throws SQLException {
        var start = merge.start(range);
        query.setLong(1, index);
        query.setBytes(2, start.key().toByteArray());
        query.setLong(3, start.number());
        query.setBytes(4, merge.end(range).key().toByteArray());
        query.setInt(5, max);
        try (var rows = query.executeQuery()) {
            while (rows.next())
                merge.add(
                        range,
                        ListMerge.Position.of(bytes(rows, 1), rows.getLong(2)),
                        new EntityExtent(text(rows, 3), rows.getLong(4), rows.getLong(5)));
        }
    }

    /** Returns an empty result if the plan has more entries than the maximum. */
    final Optional<IndexTotals> totals(long index, TotalsPlan plan, int max) throws SQLException {
        return inTransaction(() -> {
            var totals = IndexTotals.ofOneMoment(plan);
            var left = max;
            for (var range : plan.list().ranges()) {
                left -= add(index, plan, range, left + 1, totals);
                if (left < 0) return Optional.empty();
            }
            return Optional.of(totals);
        });
    }

    /** Adds up to {@code max} entries, and returns their number. The database counts those that are alike. */
    private int add(long index, TotalsPlan plan, ListRange range, int max, IndexTotals totals) throws SQLException {
        var added = 0;
        for (var from = range.from(); added < max; ) {
            ByteString key;
            long entity;
            try (var first = query(findKeys, index, from, range.to(), 1)) {
                if (!first.next()) break;
                key = bytes(first, 1);
                entity = first.getLong(2);
            }
            var end = plan.endOfEqualKeys(range, key);
            if (end == null) {
                try (var rows = query(findKeys, index, key, range.to(), max - added)) {
                    for (; rows.next(); added++) totals.add(rows.getLong(2), bytes(rows, 1));
                }
                break;
            }
            try (var counted = query(countKeys, index, key, end, max - added)) {
                var count = counted.next() ? counted.getInt(1) : 0;
                totals.add(entity, key, count);
                added += count;
            }
            from = end;
        }
        return added;
    }

    private static ResultSet query(PreparedStatement keys, long index, ByteString from, ByteString to, int max)
            throws SQLException {
        keys.setLong(1, index);
        keys.setBytes(2, from.toByteArray());
        keys.setBytes(3, to.toByteArray());
        keys.setInt(4, max);
        return keys.executeQuery();
    }

    private static List<Timer> timers(PreparedStatement query) throws SQLException {
        var found = new ArrayList<Timer>();
        try (var rows = query.executeQuery()) {
            while (rows.next())
                found.add(new Timer(text(rows, 1), text(rows, 2), rows.getLong(3), rows.getLong(4), bytes(rows, 5)));
        }
        return found;
    }

    /** Reads an event from a row of revision, writer, record and checksum. */
    public final StoredEvent event(ResultSet rows, String entity, byte[] entityBytes, long revision)
            throws SQLException {
        var record = rows.getBytes(3);
        if (record == null) record = new byte[0];
        if (RecordChecksum.of(entityBytes, revision, record) != rows.getLong(4))
            throw new DamagedRecord(store.toString(), entity, revision, "is damaged: its checksum does not match");
        return new StoredEvent(entity, revision, rows.getString(2), UnsafeByteOperations.unsafeWrap(record));
    }

    private String flaw(Snapshot snapshot, Known known, byte[] entityBytes, long checksum) throws SQLException {
        if (RecordChecksum.of(
                        entityBytes, snapshot.revision(), snapshot.record().toByteArray())
                != checksum) return "its checksum does not match";
        if (!verifySnapshots || known.deleted >= snapshot.revision()) return "";
        findWriter.setLong(1, known.number);
        findWriter.setLong(2, snapshot.revision());
        try (var rows = findWriter.executeQuery()) {
            if (rows.next()) {
                var differs = !snapshot.writer().isEmpty() && !snapshot.writer().equals(rows.getString(1));
                return differs ? "another writer stored the event of that revision" : "";
            }
        }
        return "the journal does not contain its last event";
    }

    private Known find(String entity) throws SQLException {
        findEntity.setString(1, entity);
        try (var rows = findEntity.executeQuery()) {
            return rows.next() ? new Known(rows.getLong(1), rows.getLong(2), rows.getLong(3)) : Known.NONE;
        }
    }

    /** Returns the text of a column that is never NULL. */
    public static String text(ResultSet rows, int column) throws SQLException {
        return Objects.requireNonNull(rows.getString(column), "a column that is never NULL");
    }

    /** Returns the column's bytes. SQLite returns null for an empty blob. */
    public static ByteString bytes(ResultSet rows, int column) throws SQLException {
        var bytes = rows.getBytes(column);
        return bytes == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes);
    }

    /**
     * The queries that differ between the stores.
     *
     * @param findEntity the number, the head and the last deleted revision of the entity with this id
     * @param findByKey the events of the entity with this id and one of two key hashes, newest first
     * @param findEntities the id, the head and the last deleted revision of entities with events: those after the first id, from the second
     *     id to the one before the third, in order, up to a number
     * @param head an expression for the head of an entity in a query of its row
     */
    public record Dialect(String findEntity, String findByKey, String findEntities, String head) {}

    /** The reads of one transaction. */
    public interface Reading<T> {
        T read() throws SQLException;
    }

    private record Known(long number, long head, long deleted) {
        static final Known NONE = new Known(0, 0, 0);
    }
}
