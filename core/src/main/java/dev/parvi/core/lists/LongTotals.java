package dev.parvi.core.lists;

import dev.parvi.entity.NotServing;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Lets long totals take turns, so that the store can still load entities. Equal ones share a scan that has not begun. Thread-safe. */
public final class LongTotals {

    /** Totals of up to this many entries need no turn. */
    public static final int SHORT_ENTRIES_MAX = 5_000;

    private static final int WAITING_MAX = 16;

    private final Map<Wanted, CompletableFuture<IndexTotals>> waiting = new HashMap<>();
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    private record Wanted(long index, TotalsPlan plan) {}

    /** @param scan gets the maximum number of entries, and has an empty result if there are more */
    public CompletableFuture<IndexTotals> read(
            long index, TotalsPlan plan, IntFunction<CompletableFuture<Optional<IndexTotals>>> scan) {
        return scan.apply(SHORT_ENTRIES_MAX)
                .thenCompose(totals -> totals.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> inTurn(new Wanted(index, plan), scan)));
    }

    private CompletableFuture<IndexTotals> inTurn(
            Wanted wanted, IntFunction<CompletableFuture<Optional<IndexTotals>>> scan) {
        var result = new CompletableFuture<IndexTotals>();
        CompletableFuture<?> before;
        synchronized (this) {
            var equal = waiting.get(wanted);
            if (equal != null) return equal;
            if (waiting.size() >= WAITING_MAX) throw new NotServing("too many long totals wait for the store");
            waiting.put(wanted, result);
            before = last;
            last = result.handle((totals, failure) -> true);
        }
        var unused = before.thenCompose(done -> {
                    onBegun(wanted);
                    return scan.apply(IndexTotals.ENTRIES_MAX);
                })
                .thenApply(Optional::orElseThrow)
                .whenComplete((totals, failure) -> {
                    if (failure == null) result.complete(totals);
                    else result.completeExceptionally(failure);
                });
        return result;
    }

    private synchronized void onBegun(Wanted wanted) {
        waiting.remove(wanted);
    }
}
