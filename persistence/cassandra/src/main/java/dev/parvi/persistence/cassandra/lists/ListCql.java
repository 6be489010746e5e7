package dev.parvi.persistence.cassandra.lists;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.persistence.ListMerge.Position;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Tombstones;
import dev.parvi.persistence.cassandra.history.Histories;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prepares the statements for entries in indexes. All of them use a quorum and can be repeated. */
public final class ListCql {
    /** The number of partitions with which an index {@linkplain ListSlices begins}. Stored data depends on it. */
    public static final int SLICES = 16;

    private static final String WIDTH = "index-width ";

    private final CassandraSettings.Scope scope;
    private final PreparedStatement add;
    private final PreparedStatement remove;
    private final PreparedStatement find;
    private final PreparedStatement scan;
    private final PreparedStatement read;
    private final PreparedStatement readBackwards;
    private final PreparedStatement addVersion;
    private final PreparedStatement removeVersion;
    private final PreparedStatement emptyVersion;
    private final PreparedStatement findVersions;
    private final PreparedStatement findVersionsIn;
    private final PreparedStatement findWidth;
    private final PreparedStatement setWidth;

    public ListCql(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.scope = scope;
        var entry = keyspace + ".list_entry";
        var version = keyspace + ".list_version";
        add = session.prepare(
                "INSERT INTO " + entry + "(list, slice, key, entity) VALUES (?, ?, ?, ?) USING TIMESTAMP ?");
        remove = session.prepare(
                "DELETE FROM " + entry + " USING TIMESTAMP ? WHERE list = ? AND slice = ? AND key = ? AND entity = ?");
        var range = "SELECT key, entity FROM " + entry + " WHERE list = ? AND slice = ?";
        scan = session.prepare(range);
        find = session.prepare(range + " AND key = ? AND entity = ?");
        read = session.prepare(range + " AND (key, entity) > (?, ?) AND (key, entity) < (?, ?) LIMIT ?");
        readBackwards = session.prepare(range + " AND (key, entity) < (?, ?) AND (key, entity) > (?, ?)"
                + " ORDER BY key DESC, entity DESC LIMIT ?");
        addVersion = session.prepare("INSERT INTO " + version
                + "(entity, revision, writer, time, positions) VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?");
        removeVersion = session.prepare(
                "DELETE FROM " + version + " USING TIMESTAMP ? WHERE entity = ? AND revision = ? AND writer = ?");
        emptyVersion = session.prepare("DELETE positions FROM " + version
                + " USING TIMESTAMP ? WHERE entity = ? AND revision = ? AND writer = ?");
        var versions = "SELECT revision, writer, time, positions FROM " + version + " WHERE entity = ?";
        findVersions = session.prepare(versions + " LIMIT ?");
        findVersionsIn = session.prepare(versions + " AND revision >= ? AND revision < ?");
        findWidth = session.prepare("SELECT value FROM " + keyspace + ".meta WHERE name = ?");
        setWidth = session.prepare("INSERT INTO " + keyspace + ".meta(name, value) VALUES (?, ?) USING TIMESTAMP ?");
    }

    Statement<?> findWidth(long index) {
        return quorum(findWidth.bind(WIDTH + index));
    }

    /** The timestamp grows with the numbers, so a late write never narrows an index. */
    Statement<?> setWidth(long index, int used, int announced) {
        return quorum(setWidth.bind(WIDTH + index, used + " " + announced, (long) used + announced));
    }

    /** Returns the used width and the announced width. */
    static List<Integer> widthsOf(Row row) {
        return Stream.of(String.valueOf(row.getString("value")).split(" "))
                .map(Integer::valueOf)
                .toList();
    }

    public Statement<?> add(String entity, ListEntry entry, int slice, long time) {
        return quorum(add.bind(entry.index(), slice, entry.key().asReadOnlyByteBuffer(), entity, time));
    }

    BoundStatement remove(String entity, ListEntry entry, int slice, long time) {
        return quorum(Tombstones.shortLived(
                remove.bind(time, entry.index(), slice, entry.key().asReadOnlyByteBuffer(), entity)));
    }

    Statement<?> scan(long index, int slice) {
        return quorum(Tombstones.uncounted(scan.bind(index, slice)));
    }

    Statement<?> find(String entity, ListEntry entry, int slice) {
        return quorum(find.bind(entry.index(), slice, entry.key().asReadOnlyByteBuffer(), entity));
    }

    Statement<?> read(long index, int slice, boolean isDescending, Position start, Position end, int max) {
        return quorum(Tombstones.uncounted((isDescending ? readBackwards : read)
                .bind(
                        index,
                        slice,
                        start.key().asReadOnlyByteBuffer(),
                        start.entity().toStringUtf8(),
                        end.key().asReadOnlyByteBuffer(),
                        end.entity().toStringUtf8(),
                        max)));
    }

    Statement<?> addVersion(String entity, Version version) {
        var entries = version.entries.stream().map(ListCql::toBytes).collect(Collectors.toSet());
        return quorum(addVersion.bind(entity, version.revision, version.writer, version.time, entries, version.time));
    }

    /** Deletes these versions. Of the one that is kept, only the entries are deleted. */
    Statement<?> removeVersions(String entity, List<Version> versions, Optional<Version> kept) {
        var batch = BatchStatement.builder(BatchType.UNLOGGED);
        for (var version : versions)
            batch.addStatement((kept.equals(Optional.of(version)) ? emptyVersion : removeVersion)
                    .bind(version.time, entity, version.revision, version.writer));
        return batch.setConsistencyLevel(scope.quorum()).setIdempotence(true).build();
    }

    /** Finds the newest versions of an entity, newest first. */
    Statement<?> findVersions(String entity, int max) {
        return quorum(Tombstones.uncounted(findVersions.bind(entity, max)));
    }

    Statement<?> findVersions(String entity, long from, long before) {
        return quorum(Tombstones.uncounted(findVersionsIn.bind(entity, from, before)));
    }

    static Position positionOf(Row row) {
        return new Position(
                Histories.bytes(row.getByteBuffer("key")),
                ByteString.copyFromUtf8(String.valueOf(row.getString("entity"))));
    }

    private BoundStatement quorum(BoundStatement statement) {
        return statement.setConsistencyLevel(scope.quorum()).setIdempotent(true);
    }

    private static ByteBuffer toBytes(ListEntry entry) {
        var bytes = ByteBuffer.allocate(Long.BYTES + entry.key().size()).putLong(entry.index());
        entry.key().copyTo(bytes);
        return bytes.flip();
    }

    private static ListEntry toEntry(ByteBuffer bytes) {
        var rest = bytes.duplicate();
        return new ListEntry(rest.getLong(), ByteString.copyFrom(rest));
    }

    /**
     * The entries of an entity after an append.
     *
     * @param revision the last revision of the append
     * @param time the timestamp with which the entries were written, in microseconds
     */
    record Version(long revision, String writer, long time, Set<ListEntry> entries) {
        /** Returns whether this is the row of this event. */
        boolean isOf(long eventRevision, String eventWriter) {
            return revision == eventRevision && writer.equals(eventWriter);
        }

        static Version of(Row row) {
            var entries = row.getSet("positions", ByteBuffer.class);
            return new Version(
                    row.getLong("revision"),
                    String.valueOf(row.getString("writer")),
                    row.getLong("time"),
                    entries == null
                            ? Set.of()
                            : entries.stream().map(ListCql::toEntry).collect(Collectors.toSet()));
        }
    }
}
