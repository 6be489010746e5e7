package dev.parvi.persistence.sql;

import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.entity.NotServing;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Reads totals, each in one transaction. Long ones take turns, so that the other readers can load entities. Thread-safe. */
final class SqlTotals {
    private static final int SHORT_ENTRIES_MAX = 5_000;
    private static final int WAITING_MAX = 16;

    private final Semaphore places = new Semaphore(WAITING_MAX);
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    CompletableFuture<IndexTotals> read(ReaderPool<? extends SqlReads> readers, long index, TotalsPlan plan) {
        return readers.read(reads -> reads.totals(index, plan, SHORT_ENTRIES_MAX))
                .thenCompose(totals -> totals.isPresent()
                        ? CompletableFuture.completedFuture(totals)
                        : inTurn(() -> readers.read(reads -> reads.totals(index, plan, Integer.MAX_VALUE))))
                .thenApply(Optional::orElseThrow);
    }

    private synchronized <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> read) {
        if (!places.tryAcquire()) throw new NotServing("too many long totals wait for the store");
        var result = last.thenCompose(done -> read.get()).whenComplete((totals, failure) -> places.release());
        last = result.handle((totals, failure) -> true);
        return result;
    }
}
