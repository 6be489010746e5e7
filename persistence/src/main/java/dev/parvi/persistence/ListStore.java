package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import dev.parvi.entity.lists.IndexTotals;
import dev.parvi.entity.lists.ListEntry;
import dev.parvi.entity.lists.ListRange;
import dev.parvi.entity.lists.TotalsPlan;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore.LostCursor;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Stores the entries of entities in {@linkplain dev.parvi.entity.lists indexes}. An append replaces the entries of its entity in the same
 * transaction, see {@link EventStore.Record}.
 */
public interface ListStore {
    /**
     * Replaces all entries of an entity if its head is this revision. Returns whether it was: otherwise another append has stored current
     * entries, or has to be taken into account.
     */
    CompletableFuture<Boolean> replace(String entity, long revision, Set<ListEntry> entries);

    /** Returns the entries of an entity. */
    CompletableFuture<Set<ListEntry>> of(String entity);

    /**
     * Returns entities from ranges of an index, sorted by what follows the prefixes of the ranges.
     *
     * @param cursor empty for the first page, then {@link ListPage#next}. An invalid one fails with {@link LostCursor}
     * @param max the maximum number of entities, at least 1
     */
    CompletableFuture<ListPage> read(long index, List<ListRange> ranges, boolean isDescending, String cursor, int max);

    /** Returns the number of entries that totals may read in pages, which takes up to about a second. */
    default int totalsMax() {
        return IndexTotals.REMEMBERED_MAX;
    }

    /** Adds up the entries of a plan. Each entity that does not change meanwhile counts exactly. Fails like {@link IndexTotals#add}. */
    default CompletableFuture<IndexTotals> totals(long index, TotalsPlan plan) {
        var totals = new IndexTotals(plan, totalsMax());
        return Futures.inTurn(plan.list().ranges(), range -> {
                    var whole = List.of(new ListRange(ByteString.EMPTY, range.from(), range.to()));
                    var cursor = new AtomicReference<>("");
                    return Futures.repeat(() -> read(
                                    index, whole, false, Objects.requireNonNull(cursor.get()), totalsMax() / 20)
                            .thenApply(page -> {
                                for (var n = 0; n < page.keys.size(); n++)
                                    totals.add(page.entities.get(n).entity(), page.keys.get(n));
                                cursor.set(page.next);
                                return !page.next.isEmpty();
                            }));
                })
                .thenApply(done -> totals);
    }

    /**
     * A page of a list.
     *
     * @param next the cursor of the next page; empty after the last one
     * @param keys those of the entities, without the prefixes of their ranges
     */
    record ListPage(List<EntityExtent> entities, String next, List<ByteString> keys) {
        public static ListPage of(SortedMap<ListMerge.Position, EntityExtent> page, String next) {
            return new ListPage(
                    List.copyOf(page.values()),
                    next,
                    page.keySet().stream().map(ListMerge.Position::key).toList());
        }
    }
}
