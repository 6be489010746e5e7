package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.google.protobuf.ByteString;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads events in order and without gaps, and reports missing or damaged ones. */
public final class Histories {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int PAGE_EVENTS_MAX = 1_000;

    private final String store;
    private final Requests requests;
    private final Cql cql;
    private final Partitions partitions;
    private final ConditionalWrites conditionalWrites;
    private final Executor readers;

    /**
     * @param store the name of the store in a {@link DamagedRecord}
     * @param readers the executor that passes events to consumers
     */
    public Histories(
            String store,
            Requests requests,
            Cql cql,
            Partitions partitions,
            ConditionalWrites conditionalWrites,
            Executor readers) {
        this.store = store;
        this.requests = requests;
        this.cql = cql;
        this.partitions = partitions;
        this.conditionalWrites = conditionalWrites;
        this.readers = readers;
    }

    public CompletableFuture<Void> replay(String entity, long from, long to, long max, Consumer<StoredEvent> onEvent) {
        return conditionalWrites.read(entity, to).thenCompose(tail -> {
            var first = Math.max(from, tail.deleted() + 1);
            var last = Math.min(to, tail.head());
            if (max <= 0 || first > last) return CompletableFuture.completedFuture(null);
            return read(new Reading(entity, first, last, max, onEvent), first, tail);
        });
    }

    /** Reads the events of this range, all of which must exist. */
    CompletableFuture<Void> read(
            String entity, long from, long to, PartitionState tail, Consumer<StoredEvent> onEvent) {
        return read(new Reading(entity, from, to, Long.MAX_VALUE, onEvent), from, tail);
    }

    private CompletableFuture<Void> read(Reading reading, long from, PartitionState tail) {
        return partitions.holding(reading.entity, from, tail).thenCompose(partition -> read(reading, partition));
    }

    private CompletableFuture<Void> read(Reading reading, PartitionState partition) {
        var to = Math.min(reading.to(), partition.head());
        var page = pageSize(partition);
        var statement = reading.readsSerially
                ? cql.findCommittedEvents(reading.entity, partition.bucket(), reading.next, to, page)
                : cql.findEvents(reading.entity, partition.bucket(), reading.next, to, page);
        return requests.send(statement)
                .thenComposeAsync(rows -> drain(rows, reading::accept), readers)
                .thenCompose(drained -> {
                    if (reading.next <= to) return missing(reading);
                    if (reading.next > reading.to()) return CompletableFuture.completedFuture(null);
                    return partitions
                            .at(reading.entity, partition.bucket() + 1)
                            .thenCompose(next -> next.exists() ? read(reading, next) : missing(reading));
                });
    }

    /** Handles a missing event. It may have been deleted during the read, or be committed but not yet written at a quorum. */
    private CompletableFuture<Void> missing(Reading reading) {
        return partitions.fresh(reading.entity).thenCompose(tail -> {
            if (tail.deleted() < reading.next && reading.readsSerially)
                throw new DamagedRecord(store, reading.entity, reading.next, DamagedRecord.MISSING);
            reading.readsSerially = true;
            reading.next = Math.max(reading.next, tail.deleted() + 1);
            if (reading.next > reading.to()) return CompletableFuture.completedFuture(null);
            return read(reading, reading.next, tail);
        });
    }

    /** Returns whether the same append is already stored. This happens if the response to an earlier attempt was lost. */
    CompletableFuture<Boolean> holds(Append append, PartitionState tail) {
        if (append.writer().isEmpty()
                || tail.head() < append.lastRevision()
                || append.expectedRevision() < tail.deleted()) return CompletableFuture.completedFuture(false);
        var expected = append.records().iterator();
        var differs = new ArrayList<Long>(1);
        return read(append.entity(), append.expectedRevision() + 1, append.lastRevision(), tail, event -> {
                    var same = event.writer().equals(append.writer())
                            && event.record().equals(expected.next().bytes());
                    if (!same) differs.add(event.revision());
                })
                .thenApply(done -> differs.isEmpty() && !expected.hasNext());
    }

    /**
     * Returns the events whose key has one of these hashes, newest first. A takeover may still discard the last append. So, like any read, this
     * method returns an event of that append only when the append is certain to be kept.
     */
    public CompletableFuture<List<StoredEvent>> find(String entity, List<Long> keyHashes) {
        return partitions
                .reaching(entity, 0)
                .thenCompose(tail -> find(entity, keyHashes, tail)
                        .thenCompose(found -> found.isEmpty()
                                        || found.get(0).revision() < tail.from()
                                        || conditionalWrites.hasAcknowledged(entity, tail)
                                ? CompletableFuture.completedFuture(found)
                                : conditionalWrites
                                        .read(entity, Long.MAX_VALUE)
                                        .thenCompose(settled -> find(entity, keyHashes, settled))));
    }

    private CompletableFuture<List<StoredEvent>> find(String entity, List<Long> keyHashes, PartitionState tail) {
        var first = tail.deleted() == 0
                ? CompletableFuture.completedFuture(0L)
                : partitions.firstKept(entity, tail).thenApply(PartitionState::bucket);
        return first.thenCompose(
                bucket -> findFrom(entity, keyHashes, tail, bucket, tail.bucket(), new ArrayList<>(1)));
    }

    private CompletableFuture<List<StoredEvent>> findFrom(
            String entity,
            List<Long> keyHashes,
            PartitionState tail,
            long first,
            long bucket,
            List<StoredEvent> found) {
        if (bucket < first) return CompletableFuture.completedFuture(found);
        var revisions = new ArrayList<Long>(1);
        return requests.send(cql.findKeys(entity, bucket, keyHashes))
                .thenCompose(rows -> drain(rows, row -> revisions.add(row.getLong("revision"))))
                .thenCompose(drained -> revisions.isEmpty() || bucket == tail.bucket()
                        ? CompletableFuture.completedFuture(tail)
                        : partitions.at(entity, bucket))
                .thenCompose(partition -> {
                    // Keys after the head of a partition may belong to discarded events.
                    revisions.removeIf(revision -> revision <= tail.deleted() || revision > partition.head());
                    revisions.sort(Comparator.reverseOrder());
                    return fetch(entity, bucket, revisions, found);
                })
                .thenCompose(fetched -> findFrom(entity, keyHashes, tail, first, bucket - 1, found));
    }

    private CompletableFuture<Void> fetch(String entity, long bucket, List<Long> revisions, List<StoredEvent> found) {
        var all = CompletableFuture.<Void>completedFuture(null);
        for (var revision : revisions) {
            var statement = cql.findEvents(entity, bucket, revision, revision, 1);
            all = all.thenCompose(done -> requests.send(statement))
                    .thenCompose(rows -> drain(rows, row -> found.add(event(entity, row))));
        }
        return all;
    }

    private CompletableFuture<Void> drain(AsyncResultSet rows, Consumer<Row> onRow) {
        for (var row : rows.currentPage()) onRow.accept(row);
        if (!rows.hasMorePages()) return CompletableFuture.completedFuture(null);
        return requests.nextPage(rows).thenComposeAsync(next -> drain(next, onRow), readers);
    }

    /** Returns the event in a row. Throws {@link DamagedRecord} if its checksum does not match. */
    public StoredEvent event(String entity, Row row) {
        var revision = row.getLong("number");
        var record = bytes(row.getByteBuffer("record"));
        if (RecordChecksum.of(RecordChecksum.entityBytes(entity), revision, record.toByteArray())
                != row.getLong("checksum"))
            throw new DamagedRecord(store, entity, revision, "is damaged: its checksum does not match");
        var writer = row.getString("writer");
        return new StoredEvent(entity, revision, writer == null ? "" : writer, record);
    }

    public static ByteString bytes(@Nullable ByteBuffer column) {
        return column == null ? ByteString.EMPTY : ByteString.copyFrom(column);
    }

    private static int pageSize(PartitionState partition) {
        var events = Math.max(1, partition.head() - partition.first() + 1);
        var average = Math.max(1, partition.bytes() / events);
        return (int) Math.max(2, Math.min(PAGE_EVENTS_MAX, PAGE_BYTES / average));
    }

    /** The progress of a read. */
    private final class Reading {
        private final String entity;
        private final long end;
        private final Consumer<StoredEvent> onEvent;
        private long next;
        private long left;
        private boolean readsSerially;

        Reading(String entity, long from, long end, long max, Consumer<StoredEvent> onEvent) {
            this.entity = entity;
            this.next = from;
            this.end = end;
            this.left = max;
            this.onEvent = onEvent;
        }

        /** Returns the last revision to read. Events that turn out to be deleted do not count against the maximum. */
        long to() {
            return next - 1 + Math.min(left, end - next + 1);
        }

        void accept(Row row) {
            if (row.getLong("number") != next) return;
            onEvent.accept(event(entity, row));
            next++;
            left--;
        }
    }
}
