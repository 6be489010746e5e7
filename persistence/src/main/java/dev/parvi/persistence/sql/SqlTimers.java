package dev.parvi.persistence.sql;

import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** The statements that change timers, inside a transaction of a SQL store's writer. Not thread-safe. */
public final class SqlTimers {
    private final PreparedStatement set;
    private final PreparedStatement cancel;
    private final PreparedStatement cancelAll;
    private final PreparedStatement remove;
    private final PreparedStatement postpone;

    public SqlTimers(Connection connection) throws SQLException {
        set = connection.prepareStatement("INSERT INTO timer(owner, entity, name, revision, time, command)"
                + " VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (owner, entity, name) DO UPDATE"
                + " SET revision = excluded.revision, time = excluded.time, command = excluded.command"
                + " WHERE timer.revision <= excluded.revision");
        cancel = connection.prepareStatement(
                "DELETE FROM timer WHERE owner = ? AND entity = ? AND name = ? AND revision <= ?");
        cancelAll = connection.prepareStatement("DELETE FROM timer WHERE owner = ? AND entity = ? AND revision < ?");
        remove = connection.prepareStatement(
                "DELETE FROM timer WHERE owner = ? AND entity = ? AND name = ? AND revision = ?");
        postpone = connection.prepareStatement(
                "UPDATE timer SET time = ? WHERE owner = ? AND entity = ? AND name = ? AND revision = ?");
    }

    /**
     * Makes the changes in their order.
     *
     * @param owner the number of the owner's row
     */
    public void change(long owner, List<Change> changes) throws SQLException {
        for (var change : changes) {
            if (change.isCancellation()) cancel(owner, change);
            else set(owner, change);
        }
    }

    private void set(long owner, Change change) throws SQLException {
        set.setLong(1, owner);
        set.setString(2, change.entity());
        set.setString(3, change.name());
        set.setLong(4, change.revision());
        set.setLong(5, change.timeMillis());
        set.setBytes(6, change.command().toByteArray());
        set.executeUpdate();
    }

    private void cancel(long owner, Change change) throws SQLException {
        if (change.name().equals(Change.ALL)) {
            cancelAll.setLong(1, owner);
            cancelAll.setString(2, change.entity());
            cancelAll.setLong(3, change.revision());
            cancelAll.executeUpdate();
        } else {
            identify(cancel, 1, owner, change.entity(), change.name(), change.revision());
            cancel.executeUpdate();
        }
    }

    public void remove(long owner, List<Timer> done) throws SQLException {
        for (var timer : done) {
            identify(remove, 1, owner, timer.entity(), timer.name(), timer.revision());
            remove.addBatch();
        }
        remove.executeBatch();
    }

    public void postpone(long owner, List<Postponement> later) throws SQLException {
        for (var each : later) {
            var timer = each.timer();
            postpone.setLong(1, each.untilMillis());
            identify(postpone, 2, owner, timer.entity(), timer.name(), timer.revision());
            postpone.addBatch();
        }
        postpone.executeBatch();
    }

    private static void identify(
            PreparedStatement statement, int first, long owner, String entity, String name, long revision)
            throws SQLException {
        statement.setLong(first, owner);
        statement.setString(first + 1, entity);
        statement.setString(first + 2, name);
        statement.setLong(first + 3, revision);
    }
}
