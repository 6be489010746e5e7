package dev.parvi.persistence.cassandra;

import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.persistence.cassandra.Clocks.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Reads the announcements of closed epochs. Every consumer asks for the same ones, and a closed epoch already has all that a reader needs, so the
 * readers of a node share each result. Thread-safe.
 */
final class ClosedEpochs {
    static final int PAGE = 100;
    private static final int PAGES_MAX = 1_024;

    /** A keyspace that is restored uses its epochs again. */
    private static final Duration SHARED_FOR = Duration.ofSeconds(10);

    private final Requests requests;
    private final FeedCql cql;
    private final Map<Start, Read<List<Mark>>> pages = BoundedMaps.lastAdded(PAGES_MAX);
    private final Map<Long, Read<Set<Integer>>> slices = BoundedMaps.lastAdded(PAGES_MAX);

    record Mark(String entity, long revision, long bucket) {}

    private record Start(long epoch, int slice, String entity) {}

    private record Read<T>(Moment begun, CompletableFuture<T> result) {}

    ClosedEpochs(Requests requests, FeedCql cql) {
        this.requests = requests;
        this.cql = cql;
    }

    /** Returns a page of the announcements from this entity on. The caller must have seen the epoch closed. */
    CompletableFuture<List<Mark>> read(long epoch, int slice, String entity) {
        return shared(slices, epoch, () -> markedSlices(epoch))
                .thenCompose(marked -> marked.contains(slice)
                        ? shared(pages, new Start(epoch, slice, entity), () -> marks(epoch, slice, entity))
                        : CompletableFuture.completedFuture(List.of()));
    }

    private synchronized <K, T> CompletableFuture<T> shared(
            Map<K, Read<T>> reads, K key, Supplier<CompletableFuture<T>> read) {
        var now = Clocks.SYSTEM.now();
        var known = reads.get(key);
        if (known == null || !known.begun.isWithin(SHARED_FOR, now) || known.result.isCompletedExceptionally()) {
            known = new Read<>(now, read.get());
            reads.put(key, known);
        }
        return known.result;
    }

    /** Under light load, most slices of an epoch are empty. */
    private CompletableFuture<Set<Integer>> markedSlices(long epoch) {
        return requests.sendForAll(cql.findMarkedEpochs(List.of(epoch)))
                .thenApply(rows -> rows.stream().map(row -> row.getInt("slice")).collect(Collectors.toSet()));
    }

    private CompletableFuture<List<Mark>> marks(long epoch, int slice, String entity) {
        return requests.send(cql.findMarks(epoch, slice, entity, PAGE))
                .thenApply(rows -> StreamSupport.stream(rows.currentPage().spliterator(), false)
                        .map(row -> new Mark(
                                String.valueOf(row.getString("entity")),
                                row.getLong("revision"),
                                row.getLong("bucket")))
                        .toList());
    }
}
