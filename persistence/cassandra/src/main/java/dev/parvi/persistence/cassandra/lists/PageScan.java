package dev.parvi.persistence.cassandra.lists;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.persistence.ListMerge;
import dev.parvi.persistence.ListMerge.Position;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Finds the rows for one page of a list in all slices of its index. */
final class PageScan {
    /** A slice of a wide index is first asked for this many times its share of the page, and for so many rows more. */
    private static final int MARGIN = 4;

    private final Requests requests;
    private final ListCql cql;
    private final long index;
    private final List<ListRange> ranges;
    private final boolean isDescending;
    private final int max;
    private final ListMerge<Candidate> merge;

    /** A row of an index, which may be obsolete. */
    record Candidate(String entity, ListEntry entry) {}

    /** The part of a range that is in one partition. */
    private record Part(ListRange range, int slice) {}

    /** A part that may have more rows after the last one that was read. */
    private record Rest(Part part, Position last) {}

    /** Throws {@code LostCursor} for an invalid cursor. */
    PageScan(
            Requests requests,
            ListCql cql,
            long index,
            List<ListRange> ranges,
            boolean isDescending,
            String cursor,
            int max) {
        this.requests = requests;
        this.cql = cql;
        this.index = index;
        this.isDescending = isDescending;
        this.max = max;
        this.merge = new ListMerge<>(isDescending, cursor, max);
        this.ranges = ranges.stream().filter(range -> !merge.isDone(range)).toList();
    }

    /** Reads the first slices while the width is still unknown, so that a small index does not wait for it. */
    CompletableFuture<ListMerge<Candidate>> run(CompletableFuture<ListSlices.Width> width) {
        return read(parts(0, ListCql.SLICES), max)
                .thenCompose(first -> width)
                .thenCompose(known -> read(
                        parts(ListCql.SLICES, known.announced()),
                        Math.min(max, MARGIN + MARGIN * max / known.announced())))
                .thenCompose(rests -> read(
                        rests.stream().filter(this::reachesPage).map(Rest::part).toList(), max))
                .thenApply(all -> merge);
    }

    private List<Part> parts(int from, int to) {
        return ranges.stream()
                .flatMap(range -> IntStream.range(from, to).mapToObj(slice -> new Part(range, slice)))
                .toList();
    }

    private CompletableFuture<List<Rest>> read(List<Part> parts, int limit) {
        return Requests.forEach(
                        parts,
                        part -> requests.sendForAll(cql.read(
                                        index,
                                        part.slice,
                                        isDescending,
                                        merge.start(part.range),
                                        merge.end(part.range),
                                        limit))
                                .thenApply(rows -> add(part, rows, limit)))
                .thenApply(rests -> rests.stream().flatMap(Optional::stream).toList());
    }

    private synchronized Optional<Rest> add(Part part, List<Row> rows, int limit) {
        var positions = rows.stream().map(ListCql::positionOf).toList();
        for (var row : positions)
            merge.add(part.range, row, new Candidate(row.entity().toStringUtf8(), new ListEntry(index, row.key())));
        return rows.size() < limit ? Optional.empty() : Optional.of(new Rest(part, positions.get(limit - 1)));
    }

    private boolean reachesPage(Rest rest) {
        return merge.page()
                .containsKey(new Position(
                        rest.last.key().substring(rest.part.range.prefix().size()), rest.last.entity()));
    }
}
