package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import com.google.protobuf.ByteString;
import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.ListMerge.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Computes one result of totals. The index only names the entities. Each then counts with its current entries, so it does not matter whether it
 * has changed since it was found.
 *
 * <p>The ranges are read twice, because an entity may move to a part that was already read. Its new entry is written before the old one is
 * deleted, so the second read finds an entity that the first has missed, unless it moves again.
 */
final class TotalsScan {
    /** Each entity needs three reads. */
    private static final int ENTRIES_MAX = 5_000;

    /** Leaves room for obsolete entries. */
    private static final int FOUND_MAX = 2 * ENTRIES_MAX;

    private final Requests requests;
    private final ListCql cql;
    private final long index;
    private final TotalsPlan plan;
    private final IndexTotals totals;
    private final Map<String, Set<ListEntry>> found = new HashMap<>();

    private boolean isIncomplete;

    TotalsScan(Requests requests, ListCql cql, long index, TotalsPlan plan) {
        this.requests = requests;
        this.cql = cql;
        this.index = index;
        this.plan = plan;
        this.totals = new IndexTotals(plan, ENTRIES_MAX);
    }

    /** @param current returns the entries of an entity, and deletes the obsolete ones among those with which it was found */
    CompletableFuture<IndexTotals> run(BiFunction<String, Set<ListEntry>, CompletableFuture<Set<ListEntry>>> current) {
        var ranges = plan.list().ranges();
        return Futures.inTurn(ranges, this::find)
                .thenCompose(once -> Futures.inTurn(ranges, this::find))
                .thenCompose(twice -> Requests.forEach(
                        found.entrySet().stream().limit(FOUND_MAX).toList(),
                        each -> current.apply(each.getKey(), each.getValue())
                                .thenAccept(entries -> count(each.getKey(), entries))))
                .thenApply(counted -> {
                    if (isIncomplete)
                        throw new NotServing("the index has too many obsolete entries, which are being deleted");
                    return totals;
                });
    }

    private CompletableFuture<Void> find(ListRange range) {
        if (isIncomplete) return Futures.done();
        var from = new Position(range.from(), ByteString.EMPTY);
        var to = new Position(range.to(), ByteString.EMPTY);
        return Requests.forEach(
                        IntStream.range(0, ListCql.SLICES).boxed().toList(),
                        slice -> requests.sendForAll(cql.read(index, slice, false, from, to, FOUND_MAX)))
                .thenAccept(slices -> slices.forEach(this::remember));
    }

    private void remember(List<Row> rows) {
        for (var row : rows)
            found.computeIfAbsent(String.valueOf(row.getString("entity")), first -> new HashSet<>())
                    .add(new ListEntry(index, Histories.bytes(row.getByteBuffer("key"))));
        isIncomplete |= Math.max(rows.size(), found.size()) >= FOUND_MAX;
    }

    private synchronized void count(String entity, Set<ListEntry> entries) {
        for (var entry : entries)
            if (entry.index() == index && plan.contains(entry.key())) totals.add(entity, entry.key());
    }
}
