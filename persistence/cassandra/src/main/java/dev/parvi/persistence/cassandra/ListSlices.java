package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.cassandra.Clocks.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides over how many partitions an index is spread. An entry is written to the hash of its entity modulo that width, and stays there when the
 * index grows. Lists therefore read all slices, and deletions go to the slice of each width so far.
 *
 * <p>A width is announced long before it is used, so writes and deletions can rely on a recent read. Lists rely on no clock, and read it each
 * time. It is stored in a partition of the index, so that it is restored with the entries.
 */
final class ListSlices {
    private static final Logger LOG = LoggerFactory.getLogger(ListSlices.class);

    /** Stored data depends on these numbers. */
    static final List<Integer> WIDTHS = List.of(ListCql.SLICES, 64, 256, 1024);

    private static final int OF_WIDTHS = -1;
    private static final ByteString ANNOUNCED = ByteString.copyFromUtf8("announced");
    private static final ByteString USED = ByteString.copyFromUtf8("used");
    private static final Duration KNOWN_FOR = Duration.ofMinutes(1);
    private static final Duration ANNOUNCED_FOR = Duration.ofMinutes(10);

    private final Requests requests;
    private final ListCql cql;
    private final Clocks clocks;
    private final Runnable excludeEarlierReleases;
    private final Map<Long, Width> known = new ConcurrentHashMap<>();

    /** When this store has first seen the announcement of a width that is not used yet. */
    private final Map<Long, Width> announcements = new HashMap<>();

    ListSlices(Requests requests, ListCql cql, Clocks clocks, Runnable excludeEarlierReleases) {
        this.requests = requests;
        this.cql = cql;
        this.clocks = clocks;
        this.excludeEarlierReleases = excludeEarlierReleases;
    }

    /** @param read when the read of these numbers began */
    record Width(int used, int announced, Moment read) {
        int sliceOf(String entity) {
            return Math.floorMod(entity.hashCode(), used);
        }

        Stream<Integer> possibleSlicesOf(String entity) {
            return WIDTHS.stream()
                    .filter(width -> width <= announced)
                    .map(width -> Math.floorMod(entity.hashCode(), width))
                    .distinct();
        }
    }

    CompletableFuture<Width> recent(long index) {
        var width = known.get(index);
        return width != null && width.read.isWithin(KNOWN_FOR, clocks.now())
                ? CompletableFuture.completedFuture(width)
                : read(index);
    }

    CompletableFuture<Width> read(long index) {
        var begun = clocks.now();
        return requests.sendForAll(cql.scan(index, OF_WIDTHS)).thenApply(rows -> {
            var width = new Width(largest(rows, USED), Math.max(largest(rows, USED), largest(rows, ANNOUNCED)), begun);
            known.put(index, width);
            return width;
        });
    }

    private static int largest(List<Row> rows, ByteString stage) {
        return rows.stream()
                .map(ListCql::positionOf)
                .filter(row -> row.key().equals(stage))
                .mapToInt(row -> Integer.parseInt(row.entity().toStringUtf8()))
                .max()
                .orElse(ListCql.SLICES);
    }

    /** Takes the next step of {@link dev.parvi.persistence.ListStore#grow}. */
    synchronized void grow(long index, int entriesMax) {
        var width = Failures.await(read(index));
        var next = WIDTHS.stream().filter(each -> each > width.used).findFirst().orElse(0);
        // Only the last slices have no entries from the time of a smaller width.
        if (next == 0 || width.announced < next && !hasMore(index, width.used - 1, entriesMax)) return;
        excludeEarlierReleases.run();
        var seen = announcements.get(index);
        if (width.announced < next || seen == null || seen.announced != next) {
            store(index, ANNOUNCED, next);
            announcements.put(index, new Width(width.used, next, clocks.now()));
        } else if (clocks.now().nanos() - seen.read.nanos() >= ANNOUNCED_FOR.toNanos()) {
            store(index, USED, next);
            LOG.info("the index {} has grown, and is now spread over {} partitions", index, next);
        }
    }

    /** Counts page by page, because {@code count(*)} would exceed the server's time limit. */
    private boolean hasMore(long index, int slice, int max) {
        var page = Failures.await(requests.send(cql.scan(index, slice)));
        var count = page.remaining();
        for (; count <= max && page.hasMorePages(); count += page.remaining())
            page = Failures.await(requests.nextPage(page));
        return count > max;
    }

    private void store(long index, ByteString stage, int width) {
        var time = TimeUnit.MILLISECONDS.toMicros(clocks.millis().getAsLong());
        Failures.await(requests.send(cql.add(String.valueOf(width), new ListEntry(index, stage), OF_WIDTHS, time)));
    }
}
