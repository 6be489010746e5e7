package dev.parvi.persistence.cassandra.history;

import dev.parvi.persistence.cassandra.connection.Requests;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions of an entity. Reads at the serial consistency level, and so sees all committed changes. Caches the tails of recently
 * used entities to save reads. A cached tail may be outdated, so correctness never depends on it.
 */
public final class Partitions {
    private final Cql cql;
    private final Requests requests;
    private final RecentEntities<PartitionState> tails;

    /** @param entitiesMax the number of tails to cache for each entity type */
    public Partitions(Requests requests, Cql cql, int entitiesMax) {
        this.tails = new RecentEntities<>(entitiesMax);
        this.cql = cql;
        this.requests = requests;
    }

    public CompletableFuture<PartitionState> at(String entity, long bucket) {
        return requests.send(cql.findTail(entity, bucket)).thenApply(rows -> {
            var row = rows.one();
            return row == null ? PartitionState.missing(bucket) : Cql.tail(bucket, row);
        });
    }

    /**
     * Returns the last partition. Most entities have only one partition. If there are more, all but the last are sealed, so an exponential search
     * for the first unsealed partition finds it.
     */
    public CompletableFuture<PartitionState> last(String entity) {
        return at(entity, 0).thenCompose(first -> {
            if (!first.exists()) return CompletableFuture.completedFuture(PartitionState.NONE);
            return first.isSealed() ? lastAfter(entity, first, 1) : CompletableFuture.completedFuture(first);
        });
    }

    /** Reads the end of the history, and caches it because the caller usually writes or reads next. */
    CompletableFuture<PartitionState> fresh(String entity) {
        return last(entity).thenApply(tail -> {
            remember(entity, tail);
            return tail;
        });
    }

    /**
     * Returns a tail that locates every event up to this revision. Stored events never move to another partition, so a cached tail is sufficient if
     * it reaches that revision. Otherwise, the tail is read.
     */
    public CompletableFuture<PartitionState> reaching(String entity, long revision) {
        var known = find(entity);
        return known != null && revision <= known.head() ? CompletableFuture.completedFuture(known) : fresh(entity);
    }

    synchronized @Nullable PartitionState find(String entity) {
        return tails.get(entity);
    }

    /** Caches the tail, unless a newer one is cached: responses can overtake each other. */
    synchronized void remember(String entity, PartitionState tail) {
        var known = tails.get(entity);
        if (known == null || !known.isNewerThan(tail)) tails.put(entity, tail);
    }

    synchronized void forget(String entity) {
        tails.remove(entity);
    }

    /** Returns the partition that contains this event of the entity. */
    CompletableFuture<PartitionState> holding(String entity, long revision, PartitionState last) {
        if (revision >= last.first()) return CompletableFuture.completedFuture(last);
        return holding(entity, revision, 0, last.bucket() - 1);
    }

    /** Returns the first partition with events that are not deleted, or the last one. */
    public CompletableFuture<PartitionState> firstKept(String entity, PartitionState last) {
        return holding(entity, last.deleted() + 1, last);
    }

    private CompletableFuture<PartitionState> lastAfter(String entity, PartitionState known, long leap) {
        return at(entity, known.bucket() + leap).thenCompose(next -> {
            if (next.exists())
                return next.isSealed() ? lastAfter(entity, next, leap * 2) : CompletableFuture.completedFuture(next);
            return leap > 1 ? lastAfter(entity, known, leap / 2) : CompletableFuture.completedFuture(known);
        });
    }

    private CompletableFuture<PartitionState> holding(String entity, long revision, long from, long to) {
        return at(entity, (from + to) / 2).thenCompose(middle -> {
            if (from >= to) return CompletableFuture.completedFuture(middle);
            if (revision < middle.first()) return holding(entity, revision, from, middle.bucket() - 1);
            if (revision > middle.head()) return holding(entity, revision, middle.bucket() + 1, to);
            return CompletableFuture.completedFuture(middle);
        });
    }
}
