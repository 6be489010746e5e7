package dev.parvi.persistence.cassandra;

import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.persistence.cassandra.Clocks.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
    private final Map<Start, Read> reads = BoundedMaps.lastAdded(PAGES_MAX);

    record Mark(String entity, long revision, long bucket) {}

    private record Start(long epoch, int slice, String entity) {}

    private record Read(Moment begun, CompletableFuture<List<Mark>> marks) {}

    ClosedEpochs(Requests requests, FeedCql cql) {
        this.requests = requests;
        this.cql = cql;
    }

    /** Returns a page of the announcements from this entity on. The caller must have seen the epoch closed. */
    synchronized CompletableFuture<List<Mark>> read(long epoch, int slice, String entity) {
        var start = new Start(epoch, slice, entity);
        var now = Clocks.SYSTEM.now();
        var known = reads.get(start);
        if (known != null && known.begun.isWithin(SHARED_FOR, now) && !known.marks.isCompletedExceptionally())
            return known.marks;
        var marks = requests.send(cql.findMarks(epoch, slice, entity, PAGE))
                .thenApply(rows -> StreamSupport.stream(rows.currentPage().spliterator(), false)
                        .map(row -> new Mark(
                                String.valueOf(row.getString("entity")),
                                row.getLong("revision"),
                                row.getLong("bucket")))
                        .toList());
        reads.put(start, new Read(now, marks));
        return marks;
    }
}
