package dev.parvi.persistence.cassandra.timers;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Tombstones;
import dev.parvi.persistence.cassandra.timers.OpenTimes.Limit;
import dev.parvi.persistence.cassandra.timers.OpenTimes.Place;

/**
 * Prepares the statements for timers. All of them use a quorum and can be repeated. Write timestamps do not come from a
 * clock, so the clocks of nodes need not agree.
 */
public final class TimerCql {
    /** The last change of a revision. */
    static final long LAST = (1L << 33) - 1;

    /** Revisions from here on have no room for changes in a timestamp. */
    private static final long REVISION_MAX = 1L << 29;

    private final CassandraSettings.Scope scope;
    private final PreparedStatement set;
    private final PreparedStatement cancel;
    private final PreparedStatement cancelAll;
    private final PreparedStatement find;
    private final PreparedStatement findNames;
    private final PreparedStatement addTime;
    private final PreparedStatement removeTime;
    private final PreparedStatement findTime;
    private final PreparedStatement findTimes;
    private final PreparedStatement findDone;
    private final PreparedStatement moveDone;

    public TimerCql(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.scope = scope;
        var timer = keyspace + ".timer";
        var time = keyspace + ".timer_time";
        set = session.prepare("INSERT INTO " + timer + "(owner, entity, name, revision, time, command)"
                + " VALUES (?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");
        cancel = session.prepare(
                "DELETE FROM " + timer + " USING TIMESTAMP ? WHERE owner = ? AND entity = ? AND name = ?");
        cancelAll = session.prepare("DELETE FROM " + timer + " USING TIMESTAMP ? WHERE owner = ? AND entity = ?");
        find = session.prepare(
                "SELECT revision, time, command FROM " + timer + " WHERE owner = ? AND entity = ? AND name = ?");
        findNames = session.prepare("SELECT name FROM " + timer + " WHERE owner = ? AND entity = ?");
        addTime = session.prepare("INSERT INTO " + time + "(owner, time, entity, name, revision) VALUES (?, ?, ?, ?, ?)"
                + " USING TIMESTAMP ?");
        var row = " WHERE owner = ? AND time = ? AND entity = ? AND name = ? AND revision = ?";
        removeTime = session.prepare("DELETE FROM " + time + " USING TIMESTAMP ?" + row);
        findTime = session.prepare("SELECT time FROM " + time + row);
        findTimes = session.prepare("SELECT time, entity, name, revision FROM " + time
                + " WHERE owner = ? AND (time, entity, name) >= (?, ?, ?) AND (time) <= (?)");
        findDone = session.prepare("SELECT done FROM " + time + " WHERE owner = ? LIMIT 1");
        // This row precedes all others, so that findDone stops there and need not skip all deleted rows.
        moveDone = session.prepare("INSERT INTO " + time
                + "(owner, time, entity, name, revision, done) VALUES (?, -1, '', '', 0, ?)" + " USING TIMESTAMP ?");
    }

    /** A later event wins and, if an event was delivered several times, the later change of the owner. */
    static long timestamp(long revision, long change) {
        return revision < REVISION_MAX
                ? revision * (LAST + 1) + Math.min(change, LAST)
                : REVISION_MAX * (LAST + 1) + revision;
    }

    /** @param change the revision of the owner */
    Statement<?> set(String owner, Timer timer, long change) {
        return quorum(set.bind(
                owner,
                timer.entity(),
                timer.name(),
                timer.revision(),
                timer.timeMillis(),
                timer.command().asReadOnlyByteBuffer(),
                timestamp(timer.revision(), change)));
    }

    /** Deletes the timer unless a later revision has set it. */
    Statement<?> cancel(String owner, String entity, String name, long revision, long change) {
        return quorum(cancel.bind(timestamp(revision, change), owner, entity, name));
    }

    /** Deletes the timers that earlier revisions have set. */
    Statement<?> cancelAll(String owner, String entity, long revision) {
        return quorum(cancelAll.bind(timestamp(revision - 1, LAST), owner, entity));
    }

    Statement<?> find(String owner, String entity, String name) {
        return quorum(find.bind(owner, entity, name));
    }

    /** May also find the names of deleted timers. */
    Statement<?> findNames(String owner, String entity) {
        return quorum(Tombstones.uncounted(findNames.bind(owner, entity)));
    }

    public Statement<?> addTime(String owner, Timer timer) {
        return quorum(addTime.bind(
                owner, timer.timeMillis(), timer.entity(), timer.name(), timer.revision(), timer.timeMillis()));
    }

    Statement<?> removeTime(String owner, Timer timer) {
        return quorum(removeTime.bind(
                timer.timeMillis() + 1, owner, timer.timeMillis(), timer.entity(), timer.name(), timer.revision()));
    }

    Statement<?> findTime(String owner, Timer timer) {
        return quorum(findTime.bind(owner, timer.timeMillis(), timer.entity(), timer.name(), timer.revision()));
    }

    /** May also find deleted rows. */
    Statement<?> findTimes(String owner, Place from, long untilMillis, int pageSize) {
        return quorum(Tombstones.uncounted(
                        findTimes.bind(owner, from.millis(), from.entity(), from.name(), untilMillis)))
                .setPageSize(pageSize);
    }

    Statement<?> findDone(String owner) {
        return quorum(findDone.bind(owner));
    }

    Statement<?> moveDone(String owner, Limit limit) {
        return quorum(moveDone.bind(owner, limit.millis(), limit.timestamp()));
    }

    private BoundStatement quorum(BoundStatement statement) {
        return statement.setConsistencyLevel(scope.quorum()).setIdempotent(true);
    }
}
