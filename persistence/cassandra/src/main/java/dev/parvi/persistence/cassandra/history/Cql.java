package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Prepares the statements for events, fences and snapshots. The configured {@link CassandraSettings.Scope} determines their consistency levels. */
public final class Cql {
    private static final String PARTITION = " WHERE entity = ? AND bucket = ?";
    /**
     * The columns with the state of a partition. Cassandra's read repair covers only the selected columns. These columns must stay consistent with
     * each other, so they are selected together.
     */
    private static final String TAIL =
            "head, first, bytes, sealed, deleted, last_epoch, last_from, turn, owner, plain, taken";

    private static final String EVENT = "number, writer, record, checksum, epoch, key";

    private static final TypeCodec<List<Long>> PLAIN = TypeCodecs.listOf(TypeCodecs.BIGINT);

    private final CassandraSettings.Scope scope;
    private final PreparedStatement change;
    private final PreparedStatement addEvent;
    private final PreparedStatement addKey;
    private final PreparedStatement addEventPlainly;
    private final PreparedStatement addKeyPlainly;
    private final PreparedStatement take;
    private final PreparedStatement findTail;
    private final PreparedStatement findPartitions;
    private final PreparedStatement findEvents;
    private final PreparedStatement findAdded;
    private final PreparedStatement findFeedEvents;
    private final PreparedStatement findKeys;
    private final PreparedStatement deleteEvents;
    private final PreparedStatement deleteKeys;
    private final PreparedStatement raiseFence;
    private final PreparedStatement findFences;
    private final PreparedStatement findFenced;
    private final PreparedStatement addSnapshot;
    private final PreparedStatement findSnapshots;
    private final PreparedStatement findSnapshotRevisions;
    private final PreparedStatement deleteSnapshots;
    private final PreparedStatement deleteSnapshot;

    public Cql(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.scope = scope;
        var event = keyspace + ".event";
        var fence = keyspace + ".fence";
        var snapshot = keyspace + ".snapshot";
        change = session.prepare("UPDATE " + event + " SET head = ?, first = ?, bytes = ?, sealed = ?, deleted = ?,"
                + " last_epoch = ?, last_from = ?, turn = ?, owner = ?" + PARTITION
                + " IF head = ? AND turn = ? AND plain = ?");
        var eventColumns = "(entity, bucket, kind, number, revision, writer, record, checksum, epoch, key";
        var keyColumns = "(entity, bucket, kind, number, revision) VALUES (?, ?, 1, ?, ?)";
        addEvent = session.prepare("INSERT INTO " + event + eventColumns + ") VALUES (?, ?, 0, ?, 0, ?, ?, ?, ?, ?)");
        addKey = session.prepare("INSERT INTO " + event + keyColumns);
        addEventPlainly = session.prepare("INSERT INTO " + event + eventColumns
                + ", plain) VALUES (?, ?, 0, ?, 0, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");
        addKeyPlainly = session.prepare("INSERT INTO " + event + keyColumns + " USING TIMESTAMP ?");
        take = session.prepare("UPDATE " + event + " USING TIMESTAMP ? SET taken = ?" + PARTITION);
        findTail = session.prepare("SELECT DISTINCT " + TAIL + " FROM " + event + PARTITION);
        findPartitions =
                session.prepare("SELECT DISTINCT entity, bucket, " + TAIL + ", token(entity, bucket) AS place FROM "
                        + event + " WHERE token(entity, bucket) > ? AND token(entity, bucket) <= ? LIMIT ?");
        findEvents = session.prepare(
                "SELECT " + EVENT + " FROM " + event + PARTITION + " AND kind = 0 AND number >= ? AND number <= ?");
        findAdded = session.prepare("SELECT " + EVENT + ", plain, WRITETIME(record) AS time FROM " + event + PARTITION
                + " AND kind = 0 AND number >= ? AND number <= ?");
        findFeedEvents = session.prepare("SELECT " + EVENT + ", WRITETIME(record) AS time, " + TAIL + " FROM " + event
                + PARTITION + " AND kind = 0 AND number >= ? LIMIT ?");
        findKeys = session.prepare("SELECT revision FROM " + event + PARTITION + " AND kind = 1 AND number IN ?");
        deleteEvents = session.prepare("DELETE FROM " + event + PARTITION + " AND kind = 0 AND number <= ?");
        deleteKeys = session.prepare("DELETE FROM " + event + PARTITION + " AND kind = 1");
        raiseFence = session.prepare(
                "INSERT INTO " + fence + "(owner, taker, number, entities) VALUES (?, ?, ?, ?) USING TIMESTAMP ?");
        findFences = session.prepare("SELECT taker, number FROM " + fence + " WHERE owner = ?");
        findFenced = session.prepare(
                "SELECT entities, WRITETIME(entities) AS number FROM " + fence + " WHERE owner = ? AND taker = ?");
        addSnapshot = session.prepare("INSERT INTO " + snapshot
                + "(entity, revision, writer, time, record, checksum) VALUES (?, ?, ?, ?, ?, ?)");
        findSnapshots = session.prepare("SELECT revision, writer, time, record, checksum FROM " + snapshot
                + " WHERE entity = ? AND revision >= ? AND revision <= ?");
        findSnapshotRevisions = session.prepare("SELECT revision FROM " + snapshot + " WHERE entity = ? LIMIT ?");
        deleteSnapshots = session.prepare("DELETE FROM " + snapshot + " WHERE entity = ? AND revision < ?");
        deleteSnapshot =
                session.prepare("DELETE FROM " + snapshot + " WHERE entity = ? AND revision = ? AND writer = ?");
    }

    /** Appends all events with a conditional write, if the partition is unchanged. */
    Statement<?> append(Append append, PartitionState tail, PartitionState after) {
        var batch = conditional(change(append.entity(), tail, after));
        rows(append, after, false).forEach(batch::addStatement);
        return batch.build();
    }

    /**
     * Appends the events plainly. The caller must own the partition, and must check for fences before it acknowledges the append. Repeating
     * the statement changes nothing.
     */
    Statement<?> add(Append append, PartitionState after) {
        var rows = rows(append, after, true);
        // The statement is marked as not idempotent, so that the driver does not retry it. If a retry were refused, its
        // error would hide that the first attempt may have been executed.
        return rows.size() == 1
                ? ((BoundStatement) rows.get(0))
                        .setConsistencyLevel(scope.quorum())
                        .setIdempotent(false)
                : BatchStatement.builder(BatchType.UNLOGGED)
                        .addStatements(rows)
                        .setConsistencyLevel(scope.quorum())
                        .setIdempotence(false)
                        .build();
    }

    private List<BatchableStatement<?>> rows(Append append, PartitionState after, boolean isPlain) {
        var entity = append.entity();
        var entityBytes = RecordChecksum.entityBytes(entity);
        var bucket = after.bucket();
        var epoch = after.epoch();
        var writer = append.writer();
        var rows = new ArrayList<BatchableStatement<?>>(append.records().size());
        var revision = append.expectedRevision();
        for (var record : append.records()) {
            revision++;
            var sum = RecordChecksum.of(entityBytes, revision, record.bytes().toByteArray());
            var bytes = record.bytes().asReadOnlyByteBuffer();
            var key = record.key().isEmpty() ? null : RecordChecksum.ofKey(record.key());
            var time = after.term().timestamp(revision);
            if (isPlain) {
                rows.add(event(addEventPlainly, entity, bucket, revision, writer, bytes, sum, epoch, key)
                        .set(8, after.cas().plain().toColumn(), PLAIN)
                        .set(9, time, TypeCodecs.BIGINT)
                        .build());
                if (key != null) rows.add(addKeyPlainly.bind(entity, bucket, key, revision, time));
            } else {
                rows.add(event(addEvent, entity, bucket, revision, writer, bytes, sum, epoch, key)
                        .build());
                if (key != null) rows.add(addKey.bind(entity, bucket, key, revision));
            }
        }
        return rows;
    }

    /** Leaves out the column if there is no key, because a null would write a tombstone in each row. */
    private static BoundStatementBuilder event(
            PreparedStatement insert,
            String entity,
            long bucket,
            long revision,
            @Nullable String writer,
            @Nullable ByteBuffer record,
            long checksum,
            long epoch,
            @Nullable Long key) {
        var row = insert.boundStatementBuilder()
                .set(0, entity, TypeCodecs.TEXT)
                .set(1, bucket, TypeCodecs.BIGINT)
                .set(2, revision, TypeCodecs.BIGINT)
                .set(3, writer, TypeCodecs.TEXT)
                .set(4, record, TypeCodecs.BLOB)
                .set(5, checksum, TypeCodecs.BIGINT)
                .set(6, epoch, TypeCodecs.BIGINT);
        return key == null ? row : row.set(7, key, TypeCodecs.BIGINT);
    }

    /**
     * Commits the current state of a partition with a conditional write, and writes these events of {@link #findAdded} again. Consumers may already
     * have reacted to these events and stored the effects. With a later epoch, the events would follow their effects in the feed, so they keep their
     * epoch.
     */
    Statement<?> repeat(String entity, PartitionState tail, PartitionState after, List<Row> events) {
        var batch = conditional(change(entity, tail, after));
        for (var event : events) {
            var revision = event.getLong("number");
            var key = event.isNull("key") ? null : event.getLong("key");
            batch.addStatement(event(
                            addEvent,
                            entity,
                            tail.bucket(),
                            revision,
                            event.getString("writer"),
                            event.getByteBuffer("record"),
                            event.getLong("checksum"),
                            event.getLong("epoch"),
                            key)
                    .build());
            if (key != null) batch.addStatement(addKey.bind(entity, tail.bucket(), key, revision));
        }
        return batch.build();
    }

    /** Commits the current state of a partition, or its seal, with a conditional write. */
    Statement<?> agree(String entity, PartitionState tail, PartitionState after) {
        return change(entity, tail, after)
                .setConsistencyLevel(scope.quorum())
                .setSerialConsistencyLevel(scope.serial())
                .setIdempotent(false);
    }

    /** Deletes events of one partition if it is unchanged, and records the deletion in it. All keys are deleted when no event is left. */
    Statement<?> delete(String entity, PartitionState partition, PartitionState after) {
        var batch = conditional(change(entity, partition, after));
        batch.addStatement(deleteEvents.bind(entity, partition.bucket(), after.deleted()));
        if (after.deleted() >= partition.head()) batch.addStatement(deleteKeys.bind(entity, partition.bucket()));
        return batch.build();
    }

    private BoundStatement change(String entity, PartitionState tail, PartitionState after) {
        return change.bind(
                after.head(),
                after.first(),
                after.bytes(),
                after.isSealed(),
                after.deleted(),
                after.epoch(),
                after.from(),
                after.term().toColumn(),
                after.cas().owner(),
                entity,
                tail.bucket(),
                tail.cas().head(),
                tail.term().toColumn(),
                tail.cas().plain().toColumn());
    }

    /**
     * Writes a fence with the entities that were taken over from an owner.
     *
     * @param number the number of entities taken over so far, including these
     */
    Statement<?> raiseFence(UUID owner, UUID taker, long number, List<String> entities) {
        return quorum(raiseFence.bind(owner, taker, number, entities, number));
    }

    /** Finds the stores that have taken over entities from this owner, and how many entities each store has taken. */
    Statement<?> findFences(UUID owner) {
        return quorum(findFences.bind(owner));
    }

    /**
     * Finds the last entities that the taker has taken over from this owner, and the total number that it has taken. The number is the write
     * timestamp of the cell with the entities, so both values always belong to the same write.
     */
    Statement<?> findFenced(UUID owner, UUID taker) {
        return quorum(findFenced.bind(owner, taker));
    }

    /**
     * Sets the column {@code taken} of a partition that is about to be taken over. The takeover may discard the last plain append, so readers that
     * see this mark do not return that append until the takeover is decided.
     */
    Statement<?> take(String entity, PartitionState tail) {
        return quorum(take.bind(tail.term().timestamp(0), tail.term().number(), entity, tail.bucket()));
    }

    /** Finds the term of a partition, and whether a store has begun to take the partition over ({@link #take}). */
    Statement<?> findTerm(String entity, long bucket) {
        return quorum(findTail.bind(entity, bucket));
    }

    /** Reads at the serial consistency level. This completes unfinished transactions, and finds every acknowledged append. */
    Statement<?> findTail(String entity, long bucket) {
        return findTail.bind(entity, bucket).setConsistencyLevel(scope.serial()).setIdempotent(true);
    }

    /** Finds partitions of all entities after this token, in the order of their tokens. */
    Statement<?> findPartitions(long place, long end, int max) {
        return quorum(findPartitions.bind(place, end, max)).setPageSize(max);
    }

    Statement<?> findEvents(String entity, long bucket) {
        return quorum(findEvents.bind(entity, bucket, 0L, Long.MAX_VALUE));
    }

    Statement<?> findEvents(String entity, long bucket, long from, long to, int pageSize) {
        return quorum(findEvents.bind(entity, bucket, from, to)).setPageSize(pageSize);
    }

    /** Finds events at the serial consistency level, including those that are committed but not yet written at a quorum. */
    Statement<?> findCommittedEvents(String entity, long bucket, long from, long to, int pageSize) {
        return findEvents
                .bind(entity, bucket, from, to)
                .setConsistencyLevel(scope.serial())
                .setIdempotent(true)
                .setPageSize(pageSize);
    }

    /** Finds the events of the last append, with their write timestamps. */
    Statement<?> findAdded(String entity, PartitionState tail) {
        return quorum(findAdded.bind(entity, tail.lastBucket(), tail.from(), tail.head()));
    }

    /** Finds events of one partition from this revision on, with the state of the partition. */
    public Statement<?> findFeedEvents(String entity, long bucket, long from, int max) {
        return quorum(findFeedEvents.bind(entity, bucket, from, max)).setPageSize(max);
    }

    Statement<?> findKeys(String entity, long bucket, List<Long> keyHashes) {
        return quorum(findKeys.bind(entity, bucket, keyHashes));
    }

    Statement<?> save(Snapshot snapshot) {
        var bytes = snapshot.record();
        var checksum = RecordChecksum.of(
                RecordChecksum.entityBytes(snapshot.entity()), snapshot.revision(), bytes.toByteArray());
        return quorum(addSnapshot.bind(
                snapshot.entity(),
                snapshot.revision(),
                snapshot.writer(),
                snapshot.time().toEpochMilli(),
                bytes.asReadOnlyByteBuffer(),
                checksum));
    }

    Statement<?> findSnapshots(String entity, long from, long to) {
        return quorum(findSnapshots.bind(entity, from, to)).setPageSize(1);
    }

    /** Finds the revisions of the newest snapshots, newest first. */
    Statement<?> findSnapshotRevisions(String entity, int max) {
        return quorum(findSnapshotRevisions.bind(entity, max));
    }

    Statement<?> deleteSnapshotsBefore(String entity, long revision) {
        return quorum(deleteSnapshots.bind(entity, revision));
    }

    Statement<?> deleteSnapshot(Snapshot snapshot) {
        return quorum(deleteSnapshot.bind(snapshot.entity(), snapshot.revision(), snapshot.writer()));
    }

    public static Term term(Row row) {
        return Term.of(row.isNull("turn") ? null : row.getLong("turn"));
    }

    /** Returns the head after the owner's plain appends to the row's partition in this term, or null if there are none. */
    public static @Nullable PlainHead plain(Row row) {
        var plain = new PlainHead(row.getList("plain", Long.class));
        return plain.isOf(term(row)) ? plain : null;
    }

    /** Returns the revision of the last event in the row's partition, including plain appends. */
    public static long head(Row row) {
        var plain = plain(row);
        return plain == null ? row.getLong("head") : plain.head();
    }

    /** Returns whether the event in the row belongs to the last append of its partition. */
    public static boolean isLast(Row row) {
        var plain = plain(row);
        return row.getLong("number") >= (plain == null ? row.getLong("last_from") : plain.from());
    }

    /** Returns the partition that a row of {@link #findTail} describes. */
    public static PartitionState tail(long bucket, Row row) {
        var committed = new PartitionState.Draft();
        committed.bucket = bucket;
        committed.first = row.getLong("first");
        committed.head = row.getLong("head");
        committed.bytes = row.getLong("bytes");
        committed.isSealed = row.getBoolean("sealed");
        committed.deleted = row.getLong("deleted");
        committed.epoch = row.getLong("last_epoch");
        committed.from = row.isNull("last_from") ? committed.head + 1 : row.getLong("last_from");

        committed.cas = new CasState(
                row.isNull("head") ? null : row.getLong("head"),
                term(row),
                new PlainHead(row.getList("plain", Long.class)),
                row.getUuid("owner"));
        return PartitionState.read(committed);
    }

    private BatchStatementBuilder conditional(BatchableStatement<?> condition) {
        return BatchStatement.builder(BatchType.UNLOGGED)
                .addStatement(condition)
                .setConsistencyLevel(scope.quorum())
                .setSerialConsistencyLevel(scope.serial())
                .setIdempotence(false);
    }

    private BoundStatement quorum(BoundStatement statement) {
        return statement.setConsistencyLevel(scope.quorum()).setIdempotent(true);
    }
}
