package dev.parvi.persistence.cassandra.feed;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Mark;
import dev.parvi.persistence.cassandra.history.ConditionalWrites;
import dev.parvi.persistence.cassandra.history.Cql;
import dev.parvi.persistence.cassandra.history.Histories;
import dev.parvi.persistence.cassandra.history.LateAppends;
import dev.parvi.persistence.cassandra.history.PartitionState;
import dev.parvi.persistence.cassandra.history.Partitions;
import dev.parvi.persistence.cassandra.history.Term;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Reads the feed's events of one entity. A damaged event is delivered as damaged, and the feed continues after it. */
public final class EntityFeedReader {
    private static final int TRIES_MAX = 10;
    private static final int ROWS_MIN = 10;
    private static final int ROWS_MAX = 200;
    /** If the rows of a response exceed this size, the next request asks for fewer rows. */
    private static final long ROWS_BYTES = 256 << 10;

    private final String store;
    private final Requests requests;
    private final Cql cql;
    private final Partitions partitions;
    private final Histories histories;
    private final ConditionalWrites conditionalWrites;
    private final LateAppends lateAppends;
    private final Executor readers;

    /** @param store the name of the store in a {@link DamagedRecord} */
    public EntityFeedReader(
            String store,
            Requests requests,
            Cql cql,
            Partitions partitions,
            Histories histories,
            ConditionalWrites conditionalWrites,
            LateAppends lateAppends) {
        this.store = store;
        this.requests = requests;
        this.cql = cql;
        this.partitions = partitions;
        this.histories = histories;
        this.conditionalWrites = conditionalWrites;
        this.lateAppends = lateAppends;
        this.readers = requests.host().readers();
    }

    /** Reads at most this many events, and stops when their total size exceeds {@link FeedPage#BYTES_MAX}. */
    CompletableFuture<FeedChunk> readChunk(Part part, int max) {
        return readChunk(part, max, 1);
    }

    private CompletableFuture<FeedChunk> readChunk(Part part, int max, int tries) {
        if (tries > TRIES_MAX)
            return CompletableFuture.failedFuture(
                    new NotServing("other nodes take over " + part.entity + " continuously"));
        var reading = new Reading(part, max);
        return read(reading)
                .thenCompose(done -> isCertain(reading))
                .thenCompose(isCertain -> isCertain
                        ? Futures.inTurn(reading.tails.values(), tail -> lateAppends.beforeRead(part.entity, tail))
                                .thenApply(inFeed -> reading.toChunk())
                        : readChunk(part, max, tries + 1));
    }

    private CompletableFuture<Boolean> isCertain(Reading reading) {
        var all = CompletableFuture.completedFuture(true);
        for (var added : reading.added)
            all = all.thenCombine(
                    conditionalWrites.keeps(reading.part.entity, added.bucket, added.term, reading.next - 1),
                    Boolean::logicalAnd);
        return all;
    }

    private CompletableFuture<Void> read(Reading reading) {
        if (reading.isOver || reading.isFull()) return CompletableFuture.completedFuture(null);
        var max = Math.min(reading.wanted, reading.max - reading.events.size() + 1);
        return requests.send(cql.findFeedEvents(reading.part.entity, reading.bucket, reading.next, max))
                .thenComposeAsync(rows -> reading.acceptAll(rows, max) ? read(reading) : proceed(reading), readers);
    }

    /**
     * Called when the rows do not show how to continue: they have run out, or a takeover may discard the next event. Reads the state of the partition
     * to determine how to continue.
     */
    private CompletableFuture<Void> proceed(Reading reading) {
        return partitions.at(reading.part.entity, reading.bucket).thenCompose(partition -> {
            reading.noteAnswered(partition);
            if (partition.isUncertain(reading.next)
                    && reading.certain < partition.term().timestamp(partition.head()))
                return makeCertain(reading, partition);
            if (!reading.isBehind(partition)) return CompletableFuture.completedFuture(null);
            var isEmptied = reading.bucket > partition.bucket() && partition.deleted() >= partition.head();
            return isEmptied ? skipEmptied(reading) : read(reading);
        });
    }

    /** Continues at the first partition that still has events. Retention can leave any number of emptied partitions, too many to read one by one. */
    private CompletableFuture<Void> skipEmptied(Reading reading) {
        var entity = reading.part.entity;
        return partitions
                .last(entity)
                .thenCompose(last -> partitions.firstKept(entity, last))
                .thenCompose(first -> {
                    if (first.bucket() > reading.bucket) {
                        reading.bucket = first.bucket();
                        reading.next = Math.max(reading.next, first.first());
                    }
                    return read(reading);
                });
    }

    /**
     * Ensures that the last plain append is delivered completely or not at all. If a quorum has all its events, the read continues with them.
     * Otherwise, either the append is incomplete, or a takeover has just written its events again with other timestamps. A takeover starts a new
     * term. So if the term is unchanged, the append is incomplete, and the read ends before it. If the term has changed, the rows are read again.
     */
    private CompletableFuture<Void> makeCertain(Reading reading, PartitionState partition) {
        return conditionalWrites.findAdded(reading.part.entity, partition).thenCompose(added -> {
            if (!added.isEmpty()) {
                reading.certain = partition.term().timestamp(partition.head());
                return read(reading);
            }
            return partitions.at(reading.part.entity, reading.bucket).thenCompose(now -> {
                reading.isOver = now.term().equals(partition.term());
                return read(reading);
            });
        });
    }

    /**
     * The part of an entity's history to read.
     *
     * @param bucket the first partition
     * @param from the first revision
     * @param repeatedFrom the first revision that was announced again. Events from this revision on are delivered even if their epoch is before
     *     {@code firstEpoch}; other events of such epochs are skipped
     * @param lastEpoch the last epoch to read; events that were announced later are delivered with their own epochs
     */
    record Part(String entity, long bucket, long from, long repeatedFrom, long firstEpoch, long lastEpoch) {
        static Part upTo(long lastEpoch, String entity) {
            return new Part(entity, 0, 1, 1, 0, lastEpoch);
        }

        /** Returns the part of the history that these announcements cover. They must all belong to one entity. */
        static Part of(List<Mark> marks, long readerStart) {
            var first = Collections.min(marks, Comparator.comparingLong(Mark::revision));
            var repeated = marks.stream()
                    .filter(mark -> mark.repeatsFor(readerStart))
                    .mapToLong(Mark::revision)
                    .min();
            var epochs = marks.stream().mapToLong(Mark::epoch).summaryStatistics();
            return new Part(
                    first.entity(),
                    first.bucket(),
                    first.revision(),
                    repeated.orElse(Long.MAX_VALUE),
                    epochs.getMin(),
                    epochs.getMax());
        }

        Part startingAt(long laterBucket, long revision) {
            return new Part(entity, Math.max(bucket, laterBucket), revision, repeatedFrom, firstEpoch, lastEpoch);
        }
    }

    /**
     * The result of a read.
     *
     * @param bucket the partition at which to continue
     * @param next the revision at which to continue
     * @param isWhole whether the part was read completely
     * @param hasLater whether events of later epochs follow
     */
    record FeedChunk(
            List<StoredEvent> events,
            List<DamagedRecord> damaged,
            long bucket,
            long next,
            boolean isWhole,
            boolean hasLater) {}

    /**
     * Records that a read has included the last plain append of this partition and term. A takeover may still discard that append, so it must be
     * checked before the events are returned.
     */
    private record Added(long bucket, Term term) {}

    private final class Reading {
        private final Part part;
        private final int max;
        private final List<StoredEvent> events = new ArrayList<>();
        private final List<DamagedRecord> damaged = new ArrayList<>();
        private final Set<Added> added = new HashSet<>();

        /**
         * The partitions whose last append was read, by number. Faster readers of the feed may have passed the epoch of such an append before the
         * append was stored, and so have missed it. {@link LateAppends} therefore checks each of these partitions before the events are returned.
         */
        private final Map<Long, PartitionState> tails = new HashMap<>();

        private int wanted = ROWS_MIN;
        private long bytes;
        private long bucket;
        private long next;
        private long certain;
        private boolean isOver;
        private boolean hasLater;
        private boolean readsAgain;

        Reading(Part part, int max) {
            this.part = part;
            this.max = max;
            this.bucket = part.bucket;
            this.next = part.from;
        }

        boolean isFull() {
            return events.size() + damaged.size() >= max || bytes > FeedPage.BYTES_MAX;
        }

        FeedChunk toChunk() {
            return new FeedChunk(events, damaged, bucket, next, isOver, hasLater);
        }

        /**
         * Records that no takeover can discard the appends before the partition's last append. An owner appends only after its previous append was
         * acknowledged, and acknowledged appends are always kept.
         */
        void noteAnswered(PartitionState partition) {
            if (partition.cas().isPlain())
                certain = Math.max(certain, partition.term().timestamp(partition.from() - 1));
        }

        /**
         * Adds the events in these rows to the result. Returns false if the rows do not show whether more events follow, or whether the next event is
         * kept. The caller must then read the state of the partition.
         */
        boolean acceptAll(AsyncResultSet rows, int limit) {
            var count = 0;
            var before = bytes;
            for (var row : rows.currentPage()) {
                if (isFull()) return true;
                var head = Cql.head(row);
                // Events after the head were discarded, and never acknowledged.
                if (row.getLong("number") > head || isUncertain(row, head)) return false;
                if (row.getLong("epoch") > part.lastEpoch) {
                    isOver = true;
                    hasLater = true;
                    return true;
                }
                accept(row);
                count++;
                readsAgain = false;
                // All values of one response belong to one moment. If this row was the head of an unsealed partition,
                // no further event existed at that moment, so the read is complete.
                if (head == row.getLong("number") && !row.getBoolean("sealed")) {
                    isOver = true;
                    return true;
                }
            }
            wanted = bytes - before > ROWS_BYTES ? Math.max(2, wanted / 2) : Math.min(ROWS_MAX, wanted * 2);
            return count == limit;
        }

        /**
         * Returns whether the row belongs to the partition's last plain append, and a quorum may lack some events of that append. If the append has
         * only one event, reading its row proves that the append is complete. But the row could also be a discarded event with the same revision, so
         * the proof counts only if the row has a timestamp of the current term.
         */
        private boolean isUncertain(Row row, long head) {
            var plain = Cql.plain(row);
            var revision = row.getLong("number");
            if (plain == null || revision < plain.from()) return false;
            var isThere =
                    plain.from() == head && row.getLong("time") == Cql.term(row).timestamp(revision);
            return !isThere && certain < Cql.term(row).timestamp(head);
        }

        private void accept(Row row) {
            var revision = row.getLong("number");
            if (revision > next && revision - 1 > row.getLong("deleted")) damaged.add(missing());
            next = revision + 1;
            var plain = Cql.plain(row);
            if (plain != null && plain.from() <= revision) added.add(new Added(bucket, Cql.term(row)));
            if (revision < part.repeatedFrom && row.getLong("epoch") < part.firstEpoch) return;
            if (Cql.isLast(row)) tails.put(bucket, Cql.tail(bucket, row));
            try {
                var event = histories.event(part.entity, row);
                events.add(event);
                bytes += event.record().size();
            } catch (DamagedRecord found) {
                damaged.add(found);
            }
        }

        /**
         * Returns whether more events can follow, given a state of the partition that was read after the rows. If its head is beyond the rows,
         * events may have been stored between the two reads, so the rows are read once more. Events that are still absent then, and not deleted,
         * are reported as missing. After that, the read continues with the next partition if this partition is sealed.
         */
        boolean isBehind(PartitionState partition) {
            if (partition.head() >= next && !readsAgain) {
                readsAgain = true;
                return true;
            }
            if (partition.head() >= next) {
                if (partition.head() > partition.deleted()) damaged.add(missing());
                next = partition.head() + 1;
            }
            isOver = !partition.isSealed();
            readsAgain = false;
            bucket++;
            certain = 0;
            return !isOver;
        }

        private DamagedRecord missing() {
            return new DamagedRecord(store, part.entity, next, "is missing");
        }
    }
}
