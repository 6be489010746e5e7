package dev.parvi.persistence.pekkojournal;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import dev.parvi.persistence.UnusableStore;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the snapshot store of the Cassandra plugin. */
final class CqlSnapshots implements SnapshotTable {
    private final CqlSession session;
    private final @Nullable String name;
    private final @Nullable PreparedStatement oldest;
    private final @Nullable PreparedStatement newest;

    /** @param setting {@code keyspace.table}, or empty for the usual places */
    CqlSnapshots(CqlSession session, KeyspaceMetadata journal, String setting) {
        this.session = session;
        var keyspace = journal.getName().asInternal();
        var usual = Stream.of(keyspace + "_snapshot", keyspace)
                .map(each -> CqlIdentifier.fromInternal(each).asCql(true) + ".snapshots");
        var found = (setting.isEmpty() ? usual : Stream.of(setting))
                .filter(table -> isReadable(session, table))
                .toList();
        if (found.isEmpty() && !setting.isEmpty())
            throw new UnusableStore("parvi.pekko-journal.snapshot-table is " + setting
                    + ", which is no table of snapshots that this user may read");
        // If both usual tables exist, it is not known which of them the application uses, so neither is read.
        this.name = found.size() == 1 ? found.get(0) : null;
        var select = "SELECT * FROM " + name + " WHERE persistence_id = ? AND sequence_nr ";
        this.oldest = name == null ? null : session.prepare(select + ">= ? ORDER BY sequence_nr ASC LIMIT 1");
        this.newest = name == null ? null : session.prepare(select + "<= ? ORDER BY sequence_nr DESC LIMIT 1");
    }

    private static boolean isReadable(CqlSession session, String table) {
        try {
            session.execute("SELECT snapshot_data FROM " + table + " WHERE persistence_id = '-' LIMIT 1");
            return true;
        } catch (InvalidQueryException | UnauthorizedException absent) {
            return false;
        }
    }

    @Override
    public Optional<String> name() {
        return Optional.ofNullable(name);
    }

    @Override
    public Optional<JournalSnapshot> oldestFrom(String persistenceId, long sequenceNr) {
        return find(oldest, persistenceId, sequenceNr);
    }

    @Override
    public Optional<JournalSnapshot> newestUpTo(String persistenceId, long sequenceNr) {
        return find(newest, persistenceId, sequenceNr);
    }

    private Optional<JournalSnapshot> find(
            @Nullable PreparedStatement statement, String persistenceId, long sequenceNr) {
        return Optional.ofNullable(statement)
                .map(select -> session.execute(
                                select.bind(persistenceId, sequenceNr).setIdempotent(true))
                        .one())
                .map(row -> new JournalSnapshot(
                        persistenceId,
                        row.getLong("sequence_nr"),
                        Instant.ofEpochMilli(row.getLong("timestamp")),
                        row.getInt("ser_id"),
                        CqlJournal.text(row, "ser_manifest"),
                        CqlJournal.bytes(row.getByteBuffer("snapshot_data")),
                        CqlJournal.metadata(row)));
    }
}
