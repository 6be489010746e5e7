package dev.parvi.persistence.cassandra.lists;

import com.datastax.oss.driver.api.core.cql.Row;
import com.google.protobuf.ByteString;
import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.LongTotals;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.ListMerge.Position;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.history.Histories;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Computes one result of totals. The index only names the entities. Each then counts with its current entries, so it does not matter whether it
 * has changed since it was found.
 *
 * <p>The ranges are read twice, because an entity may move to a part that was already read. Its new entry is written before the old one is
 * deleted, so the second read finds an entity that the first has missed, unless it moves again.
 */
final class TotalsScan {
    /** Each entity needs three reads, and stays in memory. */
    private static final int ENTRIES_MAX = 100_000;

    private final Requests requests;
    private final ListCql cql;
    private final long index;
    private final TotalsPlan plan;
    private final IndexTotals totals;
    private final Map<String, Set<ListEntry>> found = new HashMap<>();

    private final boolean isShort;
    private final int foundMax;
    private volatile boolean isIncomplete;

    /** @param max that of {@link LongTotals#read} */
    TotalsScan(Requests requests, ListCql cql, long index, TotalsPlan plan, int max) {
        this.isShort = max < ENTRIES_MAX;
        // A tenth is left for obsolete entries.
        this.foundMax = isShort ? max : ENTRIES_MAX + ENTRIES_MAX / 10;
        this.requests = requests;
        this.cql = cql;
        this.index = index;
        this.plan = plan;
        this.totals = new IndexTotals(plan, ENTRIES_MAX);
    }

    /** @param current returns the entries of an entity, and deletes the obsolete ones among those with which it was found */
    CompletableFuture<Optional<IndexTotals>> run(
            CompletableFuture<ListSlices.Width> width,
            BiFunction<String, Set<ListEntry>, CompletableFuture<Set<ListEntry>>> current) {
        var ranges = plan.list().ranges();
        Function<ListRange, CompletableFuture<Void>> find =
                range -> width.thenCompose(known -> find(range, known.announced()));
        return Futures.inTurn(ranges, find::apply)
                .thenCompose(once -> Futures.inTurn(ranges, find::apply))
                .thenCompose(twice ->
                        isIncomplete && isShort ? CompletableFuture.completedFuture(Optional.empty()) : count(current));
    }

    /** If there are too many entities, a sample shows whether that is because of obsolete entries. */
    private CompletableFuture<Optional<IndexTotals>> count(
            BiFunction<String, Set<ListEntry>, CompletableFuture<Set<ListEntry>>> current) {
        var all = new ArrayList<>(found.entrySet());
        if (isIncomplete) Collections.shuffle(all);
        var checked = isIncomplete ? all.subList(0, Math.min(all.size(), LongTotals.SHORT_ENTRIES_MAX)) : all;
        return Requests.forEach(
                        checked,
                        each -> current.apply(each.getKey(), each.getValue())
                                .thenAccept(entries -> count(each.getKey(), entries)))
                .thenApply(counted -> {
                    if (!isIncomplete) return Optional.of(totals);
                    if (totals.all().count() > checked.size() * (long) ENTRIES_MAX / foundMax) throw totals.tooMany();
                    throw new NotServing("the index has too many obsolete entries, which are being deleted");
                });
    }

    /** A long scan reads a sixteenth of the partitions at a time, and at most eight, which limits its memory. */
    private CompletableFuture<Void> find(ListRange range, int width) {
        var from = new Position(range.from(), ByteString.EMPTY);
        var to = new Position(range.to(), ByteString.EMPTY);
        var slices = IntStream.range(0, width).boxed().toList();
        Function<Integer, CompletableFuture<Void>> read = slice -> isIncomplete
                ? Futures.done()
                : requests.sendForAll(cql.read(index, slice, false, from, to, foundMax + 1))
                        .thenAccept(this::remember);
        return isShort
                ? Requests.forEach(slices, read).thenAccept(done -> {})
                : Futures.atOnce(slices, Math.min(8, width / ListCql.SLICES), read::apply);
    }

    private synchronized void remember(List<Row> rows) {
        for (var row : rows)
            found.computeIfAbsent(String.valueOf(row.getString("entity")), first -> new HashSet<>())
                    .add(new ListEntry(index, Histories.bytes(row.getByteBuffer("key"))));
        isIncomplete |= Math.max(rows.size(), found.size()) > foundMax;
    }

    private synchronized void count(String entity, Set<ListEntry> entries) {
        for (var entry : entries)
            if (entry.index() == index && plan.contains(entry.key())) totals.add(entity, entry.key());
    }
}
