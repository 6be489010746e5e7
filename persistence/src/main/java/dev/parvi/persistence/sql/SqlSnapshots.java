package dev.parvi.persistence.sql;

import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** The statements that change snapshots, inside a transaction of a SQL store's writer. Not thread-safe. */
public final class SqlSnapshots {
    /** The condition for the snapshots of one entity in a range. {@link #bind} sets its parameters. */
    static final String IN_RANGE = " WHERE entity = ? AND revision BETWEEN ? AND ? AND time BETWEEN ? AND ?";

    private final PreparedStatement add;
    private final PreparedStatement prune;
    private final PreparedStatement delete;

    public SqlSnapshots(Connection connection) throws SQLException {
        add = connection.prepareStatement(
                "INSERT INTO snapshot(entity, revision, writer, time, record, checksum) VALUES (?, ?, ?, ?, ?, ?)"
                        + " ON CONFLICT (entity, revision) DO UPDATE SET writer = excluded.writer, time = excluded.time,"
                        + " record = excluded.record, checksum = excluded.checksum");
        prune = connection.prepareStatement("DELETE FROM snapshot WHERE entity = ? AND revision <="
                + " (SELECT revision FROM snapshot WHERE entity = ? ORDER BY revision DESC LIMIT 1 OFFSET ?)");
        delete = connection.prepareStatement("DELETE FROM snapshot" + IN_RANGE);
    }

    /**
     * Stores the snapshot, and deletes all but the {@code kept} newest ones of its entity.
     *
     * @param entity the number of the entity's row
     */
    public void save(long entity, Snapshot snapshot, int kept) throws SQLException {
        var record = snapshot.record().toByteArray();
        add.setLong(1, entity);
        add.setLong(2, snapshot.revision());
        add.setString(3, snapshot.writer());
        add.setLong(4, snapshot.time().toEpochMilli());
        add.setBytes(5, record);
        add.setLong(6, RecordChecksum.of(RecordChecksum.entityBytes(snapshot.entity()), snapshot.revision(), record));
        add.executeUpdate();
        prune.setLong(1, entity);
        prune.setLong(2, entity);
        prune.setInt(3, kept);
        prune.executeUpdate();
    }

    public void delete(long entity, SnapshotRange range) throws SQLException {
        bind(delete, entity, range);
        delete.executeUpdate();
    }

    static void bind(PreparedStatement statement, long entity, SnapshotRange range) throws SQLException {
        statement.setLong(1, entity);
        statement.setLong(2, range.revisionMin());
        statement.setLong(3, range.revisionMax());
        statement.setLong(4, range.timeMin().toEpochMilli());
        statement.setLong(5, range.timeMax().toEpochMilli());
    }
}
