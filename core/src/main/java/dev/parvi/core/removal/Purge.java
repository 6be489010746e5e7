package dev.parvi.core.removal;

import dev.parvi.core.delivery.StepLog;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.positions.ConsumerProgress;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.Generations;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to remove the data of a deleted entity. Any step can be repeated.
 *
 * <p>Two kinds of consumers must be done first: those that receive the entity's events, and those that have sent it commands and may still need the
 * replies. The outcomes of these commands remain without their content, because a reset would otherwise turn a completed command into a rejected one.
 */
final class Purge {
    private final DeliveryStore store;
    private final String type;
    private final String entity;
    private final long tombstone;
    private final long shownTombstone;

    private final ConsumerProgress progress;

    private volatile @Nullable OutcomeLog log;

    Purge(DeliveryStore store, String type, String entity, long shownTombstone) {
        this.store = store;
        this.type = type;
        this.progress = new ConsumerProgress(store, "the purge", Futures::done);
        this.entity = entity;
        this.tombstone = Generations.stored(shownTombstone);
        this.shownTombstone = shownTombstone;
    }

    /** Fails with {@link Withheld} if a consumer still needs the data, unless it is forced. */
    CompletableFuture<Void> run(boolean isForced) {
        return progress.consumersOf(type)
                .thenCompose(receivers -> progress.requireHandled(isForced ? List.of() : receivers, entity, tombstone)
                        .thenCompose(handled -> OutcomeLog.read(store, entity))
                        .thenCompose(read -> {
                            log = read;
                            return (isForced
                                            ? Futures.done()
                                            : outcomes(
                                                    read,
                                                    page -> Futures.inTurn(
                                                            Logs.outcomesOf(page), progress::requireSender)))
                                    .thenCompose(done -> outcomes(read, page -> keep(page, isForced)))
                                    .thenCompose(done -> eraseOutcomes(read));
                        })
                        .thenCompose(done -> store.erase(entity, tombstone - 1))
                        .thenCompose(done -> Futures.inTurn(
                                receivers, consumer -> StepLog.erase(store, consumer, entity, shownTombstone))));
    }

    /** Earlier releases have stored the outcomes of consumers' commands only with the events. */
    CompletableFuture<Boolean> isUnused() {
        return progress.consumersOf(type)
                .thenCombine(
                        store.head(OutcomeLog.PREFIX + entity),
                        (declared, outcomes) -> declared.isEmpty() && outcomes == 0)
                .thenCompose(mayBe -> {
                    var isUnused = new AtomicBoolean(mayBe);
                    return pages(entity, 1, mayBe ? tombstone - 1 : 0, outcomes -> {
                                if (!outcomes.isEmpty()) isUnused.set(false);
                                return Futures.done();
                            })
                            .thenApply(done -> isUnused.get());
                });
    }

    /** Passes the entries of both logs that have outcomes of consumers' commands, page by page. */
    private CompletableFuture<Void> outcomes(
            OutcomeLog read, Function<List<Logs.Entry>, CompletableFuture<Void>> onPage) {
        return pages(read.name(), 1, read.head(), onPage).thenCompose(done -> pages(entity, 1, tombstone - 1, onPage));
    }

    private CompletableFuture<Void> pages(
            String name, long from, long to, Function<List<Logs.Entry>, CompletableFuture<Void>> onPage) {
        return LogPages.all(
                store,
                name,
                from,
                to,
                page -> onPage.apply(page.stream().filter(this::isKept).toList()));
    }

    private boolean isKept(Logs.Entry entry) {
        return entry.event().hasOutcome()
                && (!entry.log().equals(entity)
                        || Origin.of(entry.event().getOutcome()).hasFinalOutcomes());
    }

    private CompletableFuture<Void> keep(List<Logs.Entry> entries, boolean isForced) {
        return entries.isEmpty()
                ? Futures.done()
                : append(entries.stream().map(entry -> erased(entry, isForced)).toList());
    }

    /** All commands with the key of an accepted one find it, so it has no origin. That of a webhook belongs to one caller. */
    private OutcomeRecord erased(Logs.Entry entry, boolean isForced) {
        var erased = OutcomeRecords.erased(entry.event().getOutcome()).toBuilder();
        if (!isForced) erased.setSenderDone(true);
        if (entry.log().equals(entity) && !Origin.of(entry.event().getOutcome()).isWebhook()) erased.clearOrigin();
        return erased.build();
    }

    private CompletableFuture<Void> append(List<OutcomeRecord> outcomes) {
        return Objects.requireNonNull(log)
                .append(tombstone, outcomes, List.of())
                .thenAccept(after -> log =
                        after.orElseThrow(() -> new Withheld("the purge was interrupted by a command for " + entity)));
    }

    /** The last entry of the log must remain. */
    private CompletableFuture<Void> eraseOutcomes(OutcomeLog read) {
        if (read.head() == 0) return Futures.done();
        return (log == read ? append(List.of()) : Futures.done())
                .thenCompose(done -> store.erase(read.name(), read.head()));
    }
}
