package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes events from the start of a history. The deletion is first recorded in the last partition, so that readers do not report the events as
 * missing. The earlier partitions are then emptied, the oldest first. If a crash interrupts this work, the next deletion completes it: emptied
 * partitions precede all others, so it continues after the last emptied partition. Each step is conditional on an unchanged partition, so a step that
 * is executed late has no effect.
 */
public final class Deletions {
    private static final int TRIES_MAX = 5;

    private final Cql cql;
    private final Partitions partitions;
    private final ConditionalWrites conditionalWrites;
    private final Fences fences;

    public Deletions(Cql cql, Partitions partitions, ConditionalWrites conditionalWrites, Fences fences) {
        this.cql = cql;
        this.partitions = partitions;
        this.conditionalWrites = conditionalWrites;
        this.fences = fences;
    }

    public CompletableFuture<Void> deleteTo(String entity, long revision) {
        return mark(entity, revision, 1).whenComplete((done, failure) -> partitions.forget(entity));
    }

    /**
     * Moves the head forward to this revision, as if the events up to it had been stored and deleted. It first deletes all events, which seals the
     * last partition. It then adds a sealed partition without events, whose head is the revision.
     */
    public CompletableFuture<Void> skipTo(String entity, long revision) {
        return conditionalWrites
                .recover(entity)
                .thenCompose(before -> before.head() >= revision
                        ? Futures.done()
                        : deleteTo(entity, revision)
                                .thenCompose(deleted -> conditionalWrites.recover(entity))
                                .thenCompose(tail -> {
                                    var next = tail.isSealed() ? tail.next() : tail;
                                    fences.release(entity);
                                    return conditionalWrites.agree(
                                            entity,
                                            next,
                                            cql.agree(entity, next, next.skippedTo(revision, fences.self())));
                                })
                                .thenAccept(isSkipped -> {
                                    if (!isSkipped) throw new NotServing("another node writes to " + entity);
                                }))
                .whenComplete((done, failure) -> partitions.forget(entity));
    }

    private CompletableFuture<Void> mark(String entity, long revision, int tries) {
        if (tries > TRIES_MAX)
            return CompletableFuture.failedFuture(new NotServing("other nodes write to " + entity + " continuously"));
        return conditionalWrites.recover(entity).thenCompose(tail -> {
            // The deletion is a conditional write, which ends the term in which this store may append plainly.
            fences.release(entity);
            var last = Math.min(revision, tail.head());
            if (last == 0) return CompletableFuture.completedFuture(null);
            if (last <= tail.deleted()) return emptyBefore(entity, tail, tail.deleted());
            // If the tail is sealed, another store may be creating the next partition right now. The new partition
            // copies from the tail up to which revision events are deleted, so it would miss a deletion that is
            // recorded in the tail afterwards. The next partition is therefore created first, and the deletion is
            // recorded there.
            if (tail.isSealed())
                return begin(entity, tail.next()).thenCompose(begun -> mark(entity, revision, tries + 1));
            return delete(entity, tail, last)
                    .thenCompose(isDeleted ->
                            isDeleted ? emptyBefore(entity, tail, last) : mark(entity, revision, tries + 1));
        });
    }

    /** Creates a partition without events. */
    private CompletableFuture<Boolean> begin(String entity, PartitionState next) {
        return conditionalWrites.agree(
                entity,
                next,
                cql.agree(entity, next, next.afterConditionalWrite(false, next.deleted(), fences.self())));
    }

    /**
     * Deletes events of one partition. The rows of its idempotency keys can only be deleted all at once, which happens when no event is left. That
     * deletion would also hide the keys of events that are appended later, so an emptied partition is sealed.
     */
    private CompletableFuture<Boolean> delete(String entity, PartitionState partition, long revision) {
        var isSealed = partition.isSealed() || revision >= partition.head();
        var after = partition.afterConditionalWrite(isSealed, revision, fences.self());
        return conditionalWrites.agree(entity, partition, cql.delete(entity, partition, after));
    }

    private CompletableFuture<Void> emptyBefore(String entity, PartitionState tail, long revision) {
        return firstWithEvents(entity, tail.bucket())
                .thenCompose(first -> empty(entity, first, tail.bucket(), revision));
    }

    /** Searches backwards from {@code before} for an emptied partition. Returns the number of the partition after it, or 0 if there is none. */
    private CompletableFuture<Long> firstWithEvents(String entity, long before) {
        if (before == 0) return CompletableFuture.completedFuture(0L);
        return partitions
                .at(entity, before - 1)
                .thenCompose(partition -> partition.deleted() >= partition.head()
                        ? CompletableFuture.completedFuture(before)
                        : firstWithEvents(entity, before - 1));
    }

    private CompletableFuture<Void> empty(String entity, long bucket, long end, long revision) {
        if (bucket >= end) return CompletableFuture.completedFuture(null);
        return partitions.at(entity, bucket).thenCompose(partition -> {
            if (partition.first() > revision) return CompletableFuture.completedFuture(null);
            var last = Math.min(revision, partition.head());
            var emptied = last <= partition.deleted()
                    ? CompletableFuture.completedFuture(true)
                    : delete(entity, partition, last);
            return emptied.thenCompose(done -> empty(entity, bucket + 1, end, revision));
        });
    }
}
