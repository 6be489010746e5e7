package dev.parvi.persistence.cassandra.feed;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.Mark;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the announcements of closed epochs. Every consumer asks for the same announcements, and a closed epoch gets no further announcement that a
 * reader needs. The readers of a node therefore share each result. Thread-safe.
 */
final class ClosedEpochs {
    static final int PAGE = 100;

    /** The page size for a reader that copies the store, such as a backup. Such pages are not shared, because they would take much memory. */
    static final int LARGE_PAGE = 2_048;

    private static final int PAGES_MAX = 1_024;

    /**
     * The first read of an epoch covers all slices of the feed, and returns up to this many announcements of each slice. Under light load a slice has
     * fewer, so this one read is enough for the whole epoch.
     */
    private static final int FIRST_MARKS = 10;

    /** A restored keyspace uses the numbers of its epochs again, for other announcements. A shared result therefore expires after this time. */
    private static final Duration SHARED_FOR = Duration.ofSeconds(10);

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final Map<Start, Read<List<Mark>>> pages = BoundedMaps.lastAdded(PAGES_MAX);
    private final Map<Long, Read<Map<Integer, List<Mark>>>> slices = BoundedMaps.lastAdded(PAGES_MAX);

    /**
     * The shared result of {@link #epochAfterReads}. That result must be newer than all finished reads of announcements, so it is reset to null
     * whenever such a read ends.
     */
    private @Nullable CompletableFuture<Epochs.Seen> afterReads;

    private record Start(long epoch, int slice, String entity) {}

    private record Read<T>(Moment begun, CompletableFuture<T> result) {}

    ClosedEpochs(Requests requests, FeedCql cql, Epochs epochs) {
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
    }

    /** Returns a page of the announcements from this entity on. The caller must have seen the epoch closed. */
    CompletableFuture<List<Mark>> read(long epoch, int slice, String entity, int size) {
        return shared(slices, epoch, () -> firstMarks(epoch)).thenCompose(bySlice -> {
            var first = bySlice.getOrDefault(slice, List.of());
            if (first.isEmpty() || entity.isEmpty() && first.size() < FIRST_MARKS)
                return CompletableFuture.completedFuture(first);
            return size == PAGE
                    ? shared(pages, new Start(epoch, slice, entity), () -> marks(epoch, slice, entity, size))
                    : marks(epoch, slice, entity, size).thenApply(this::onRead);
        });
    }

    /**
     * Returns the epoch numbers from a read that began after all finished reads of announcements. Old announcements are deleted, so a read may have
     * missed some. The caller rules that out by checking that its epoch is not before {@link Epochs.Seen#first}.
     */
    synchronized CompletableFuture<Epochs.Seen> epochAfterReads() {
        if (afterReads == null || afterReads.isCompletedExceptionally()) afterReads = epochs.read();
        return afterReads;
    }

    private synchronized <T> T onRead(T announcements) {
        afterReads = null;
        return announcements;
    }

    private synchronized <K, T> CompletableFuture<T> shared(
            Map<K, Read<T>> reads, K key, Supplier<CompletableFuture<T>> read) {
        var now = requests.host().clocks().now();
        var known = reads.get(key);
        if (known == null || !known.begun.isWithin(SHARED_FOR, now) || known.result.isCompletedExceptionally()) {
            known = new Read<>(now, read.get().thenApply(this::onRead));
            reads.put(key, known);
        }
        return known.result;
    }

    private CompletableFuture<Map<Integer, List<Mark>>> firstMarks(long epoch) {
        return cql.findFirstMarks(epoch, FIRST_MARKS)
                .send(requests)
                .thenApply(rows -> rows.stream()
                        .collect(Collectors.groupingBy(
                                row -> row.getInt("slice"), Collectors.mapping(Mark::of, Collectors.toList()))));
    }

    /**
     * Reads a page of announcements. An entity can have several announcements, and a full page may end among them. All announcements of the last
     * entity of a full page are therefore read too.
     */
    private CompletableFuture<List<Mark>> marks(long epoch, int slice, String entity, int size) {
        return requests.sendForAll(cql.findMarks(epoch, slice, entity, size)).thenCompose(page -> {
            var rest = page.size() < size
                    ? CompletableFuture.completedFuture(List.<Row>of())
                    : cql.findMarksOf(Mark.of(page.get(size - 1)).entity(), List.of(epoch))
                            .send(requests);
            return rest.thenApply(ofLast ->
                    Stream.concat(page.stream(), ofLast.stream()).map(Mark::of).toList());
        });
    }
}
