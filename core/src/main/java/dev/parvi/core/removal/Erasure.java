package dev.parvi.core.removal;

import dev.parvi.core.delivery.StepLog;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.positions.ConsumerProgress;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * One attempt to remove what an entity has stored before it forgot its past, by erasure or expiry. Any step can be repeated. It waits for the same
 * consumers as a {@link Purge}. The outcomes remain without their content in the {@link RemovalLog}, so that no retry is executed again.
 */
final class Erasure {
    private final DeliveryStore store;
    private final ConsumerProgress progress;
    private final String entity;
    private final long place;
    private final boolean isForced;

    /** @param place that of the first event that remains */
    Erasure(DeliveryStore store, String entity, long place, boolean isForced) {
        this.store = store;
        this.progress = new ConsumerProgress(store, "the erasure", Futures::done);
        this.entity = entity;
        this.place = place;
        this.isForced = isForced;
    }

    /** Fails with {@link Withheld} if a consumer still needs the data, unless it is forced. */
    CompletableFuture<Void> run() {
        return progress.consumersOf(EntityName.parse(entity).type())
                .thenCompose(receivers -> progress.requireHandled(isForced ? List.of() : receivers, entity, place)
                        .thenCompose(handled -> lastOutcome())
                        .thenCompose(this::erase)
                        .thenCompose(done -> Futures.inTurn(
                                receivers, consumer -> StepRemoval.all(store, StepLog.name(consumer, entity), place))));
    }

    private CompletableFuture<Void> erase(long lastOutcome) {
        var outcomes = OutcomeLog.PREFIX + entity;
        return (isForced
                        ? Futures.done()
                        : outcomes(lastOutcome, (page, areShared) -> Futures.inTurn(page, progress::requireSender)))
                .thenCompose(done -> outcomes(lastOutcome, this::keep))
                .thenCompose(done -> lastOutcome == 0 ? Futures.done() : store.erase(outcomes, lastOutcome))
                .thenCompose(done -> store.erase(entity, place - 1));
    }

    /** Returns the last entry of the log of outcomes that was decided on an earlier state. The end of the log must remain, so one may be added. */
    private CompletableFuture<Long> lastOutcome() {
        return OutcomeLog.read(store, entity).thenCompose(log -> {
            if (log.head() == 0) return CompletableFuture.completedFuture(0L);
            if (log.last().getRevision() < place)
                return log.append(place, List.of(), List.of())
                        .thenApply(after -> required(after.isPresent(), log.head()));
            var last = new AtomicLong();
            return LogPages.scan(store, log.name(), 1, log.head(), entry -> {
                        if (!entry.has(log.last()) || entry.payload(log.last()).getRevision() < place)
                            last.set(entry.revision());
                        return last.get() == entry.revision();
                    })
                    .thenApply(done -> last.get());
        });
    }

    /** Passes the outcomes of both logs page by page, and whether they are stored with events. */
    private CompletableFuture<Void> outcomes(
            long lastOutcome, BiFunction<List<OutcomeRecord>, Boolean, CompletableFuture<Void>> onPage) {
        return LogPages.all(
                        store,
                        OutcomeLog.PREFIX + entity,
                        1,
                        lastOutcome,
                        page -> onPage.apply(Logs.outcomesOf(page), false))
                .thenCompose(done ->
                        LogPages.all(store, entity, 1, place - 1, page -> onPage.apply(Logs.outcomesOf(page), true)));
    }

    private CompletableFuture<Void> keep(List<OutcomeRecord> outcomes, boolean areShared) {
        if (outcomes.isEmpty()) return Futures.done();
        return RemovalLog.read(store, entity)
                .thenCompose(log -> log.keep(outcomes, areShared, !isForced))
                .thenAccept(isStored -> required(isStored, 0));
    }

    private long required(boolean isStored, long result) {
        if (!isStored) throw new Withheld("the erasure was interrupted by another write for " + entity);
        return result;
    }
}
