package dev.parvi.persistence.postgres;

import dev.parvi.core.ownership.Roster;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.sql.RosterCheck;
import dev.parvi.persistence.sql.WriteTask;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the events of existing entities in one round trip: the usual case. Everything else needs {@link PostgresTables}, which locks the rows
 * of the entities first. Not thread-safe.
 */
final class FencedAppends implements WriteTask.EventStatement {
    private static final String IS_MEMBER = " ? IN (" + RosterCheck.UNCHECKED + ", " + MemberLock.REVISION + ")";

    /** The positions of an entity's events must have the order of their revisions. */
    private static final String STORE = MemberLock.SHARE + "WITH moved AS (UPDATE entity SET head = moving.head,"
            + " xact = greatest(xact, pg_current_xact_id())"
            + " FROM (SELECT * FROM unnest(?::text[], ?::bigint[], ?::bigint[]) AS given(id, before, head)"
            + PostgresTables.LOCK_ORDER + ") AS moving"
            + " WHERE entity.id = moving.id AND entity.head = moving.before"
            + " AND" + IS_MEMBER
            + " RETURNING entity.id, entity.number, entity.xact),"
            + " stored AS (INSERT INTO event(entity, revision, writer, record, checksum, key_hash, xact)"
            + " SELECT number, revision, writer, record, checksum, key_hash, xact FROM"
            + " unnest(?::text[], ?::bigint[], ?::text[], ?::bytea[], ?::bigint[], ?::bigint[])"
            + " AS given(id, revision, writer, record, checksum, key_hash)"
            + " JOIN moved ON moved.id = given.id ORDER BY revision)"
            + " SELECT id FROM moved";

    /** The same for one event. The server sets up each step of a plan for each execution, and this one needs no arrays, sorts or joins. */
    private static final String STORE_ONE = MemberLock.SHARE + "WITH moved AS (UPDATE entity SET head = head + 1,"
            + " xact = greatest(xact, pg_current_xact_id()) WHERE id = ? AND head = ? AND" + IS_MEMBER
            + " RETURNING number, head, xact)"
            + " INSERT INTO event(entity, revision, xact, writer, record, checksum, key_hash)"
            + " SELECT number, head, xact, ?, ?, ?, ? FROM moved";

    private final Connection connection;
    private final RosterCheck roster;
    private final PreparedStatement store;
    private final PreparedStatement storeOne;
    private final EventColumns events = new EventColumns();
    /** The new heads. */
    private final Map<String, Long> heads = new HashMap<>();

    private final List<String> moving = new ArrayList<>();
    private final List<Long> before = new ArrayList<>();
    private Set<String> moved = Set.of();

    FencedAppends(Connection connection, RosterCheck roster) throws SQLException {
        this.roster = roster;
        this.connection = connection;
        this.store = connection.prepareStatement(STORE);
        this.storeOne = connection.prepareStatement(STORE_ONE);
    }

    @Override
    public @Nullable AppendResult add(Append append, long[] keyHashes) {
        var expected = append.expectedRevision();
        if (expected == 0 || append.entries() != null || append.entity().equals(Roster.LOG)) return null;
        var entity = append.entity();
        var head = heads.get(entity);
        if (head == null) {
            moving.add(entity);
            before.add(expected);
        } else if (head != expected) {
            return null;
        }
        events.add(entity, RecordChecksum.entityBytes(entity), expected, append, keyHashes);
        heads.put(entity, append.lastRevision());
        return new Appended(append.lastRevision());
    }

    /**
     * Stores the group if it consists of such appends, except for those of changed entities. Returns false if nothing was stored. If this
     * method throws, the tasks may be stored.
     */
    boolean store(List<WriteTask<?>> group) throws SQLException {
        moved = Set.of();
        try {
            for (var task : group) if (!task.addTo(this)) return false;
            moved = store();
            return !moved.isEmpty();
        } finally {
            events.clear();
            heads.clear();
            moving.clear();
            before.clear();
        }
    }

    /** Returns whether the last call of {@link #store} has stored the task. */
    boolean hasStored(WriteTask<?> task) {
        return moved.contains(task.entity());
    }

    /** Returns the entities whose events were stored. Both statements are one transaction. It stores nothing if the roster has changed. */
    private Set<String> store() throws SQLException {
        connection.setAutoCommit(true);
        try {
            return events.size() == 1 ? storeOne() : storeMany();
        } finally {
            connection.setAutoCommit(false);
        }
    }

    private Set<String> storeOne() throws SQLException {
        storeOne.setString(2, moving.get(0));
        storeOne.setLong(3, before.get(0));
        storeOne.setLong(4, roster.listedAt());
        events.bindFirst(storeOne, 5);
        execute(storeOne);
        return storeOne.getUpdateCount() == 1 ? Set.of(moving.get(0)) : Set.of();
    }

    private Set<String> storeMany() throws SQLException {
        store.setArray(2, connection.createArrayOf("text", moving.toArray(String[]::new)));
        store.setArray(3, connection.createArrayOf("int8", before.toArray(Long[]::new)));
        store.setArray(
                4,
                connection.createArrayOf("int8", moving.stream().map(heads::get).toArray(Long[]::new)));
        store.setLong(5, roster.listedAt());
        events.bind(connection, store, 6, "text");
        execute(store);
        try (var rows = store.getResultSet()) {
            var found = new HashSet<String>();
            while (rows.next()) found.add(rows.getString(1));
            return found;
        }
    }

    /** Skips the result of the lock. */
    private void execute(PreparedStatement statement) throws SQLException {
        statement.setLong(1, roster.member());
        statement.execute();
        statement.getMoreResults();
        PostgresConnections.requireReplicated(statement.getWarnings());
    }
}
