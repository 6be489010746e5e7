package dev.parvi.core.removal;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.RemovalEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Stores what must remain of the entries that a removal is about to take. Readers look for it after they have not found the entry. */
final class Remains {
    private final DeliveryStore store;
    private final ConsumerProgress progress;
    private final RemovalJob job;
    private final Removal removal;

    /** The log of the entity's outcomes, once it is read. */
    private volatile @Nullable OutcomeLog decisions;

    Remains(DeliveryStore store, ConsumerProgress progress, RemovalJob job) {
        this.store = store;
        this.progress = progress;
        this.job = job;
        this.removal = job.removal;
    }

    CompletableFuture<Void> store() {
        var plans = new ArrayList<>(job.effective());
        // A command finds its own outcome before one that it shares with others.
        Collections.reverse(plans);
        var outcomes =
                plans.stream().filter(plan -> plan.kind() == DataKind.OUTCOMES).findFirst();
        return Futures.inTurn(plans, this::store)
                .thenCompose(done -> outcomes.map(this::close).orElseGet(Futures::done));
    }

    private CompletableFuture<Void> store(RemovalPlan plan) {
        return switch (plan.rule()) {
            case BEFORE_STATE, DECISIONS, OLD_ENTRIES ->
                switch (removal.reason()) {
                    case DELETION -> pages(plan, page -> keepForEver(page, plan.kind() == DataKind.EVENTS));
                    case ERASURE ->
                        pages(plan, page -> keepUntilOld(Logs.outcomesOf(page), plan.kind() == DataKind.EVENTS));
                    case AGE, NEW_OPTION -> keepKeys(plan);
                };
            case OF_EVENTS, REPLIES -> plan.stage() == RemovalPlan.Stage.REWRITING ? rewrite(plan) : Futures.done();
            case KEPT, WITH_EVENTS, BY_THE_EVENT, OF_CLIENTS, NEVER_SENT -> Futures.done();
        };
    }

    private CompletableFuture<Void> pages(
            RemovalPlan plan, Function<List<Logs.Entry>, CompletableFuture<Void>> onPage) {
        return job.pages(
                store, plan.log(), plan.last(), page -> onPage.apply(page).thenApply(done -> true));
    }

    /** The outcomes of consumers' commands remain without their content, because a reset would otherwise turn a completed command into a rejected one. */
    private CompletableFuture<Void> keepForEver(List<Logs.Entry> page, boolean areShared) {
        var kept = new ArrayList<OutcomeRecord>();
        for (var outcome : Logs.outcomesOf(page)) {
            var origin = Origin.of(outcome);
            if (areShared && !origin.hasFinalOutcomes()) continue;
            var erased = OutcomeRecords.erased(outcome).toBuilder();
            if (!removal.isForced()) erased.setSenderDone(true);
            // All commands with the key of an accepted one find it. That of a webhook belongs to one caller.
            if (areShared && !origin.isWebhook()) erased.clearOrigin();
            kept.add(erased.build());
        }
        return kept.isEmpty() ? Futures.done() : decisions().thenCompose(log -> append(log, removal.place(), kept));
    }

    private CompletableFuture<Void> keepUntilOld(List<OutcomeRecord> outcomes, boolean areShared) {
        if (outcomes.isEmpty()) return Futures.done();
        return RemovalLog.read(store, removal.entity())
                .thenCompose(log -> log.keep(outcomes, areShared, !removal.isForced()))
                .thenAccept(this::require);
    }

    /** Stores the marks of the senders, then the digests of keys without a time, and then the latest time of the other keys. */
    private CompletableFuture<Void> keepKeys(RemovalPlan plan) {
        var times = RemovalEntry.newBuilder();
        var needsSuccessor = plan.kind() == DataKind.REMOVED_OUTCOMES
                && plan.last() == plan.log().head();
        return pages(plan, page -> {
                    var outcomes = Logs.outcomesOf(page);
                    outcomes.forEach(outcome -> RemovalLog.include(outcome, times));
                    return HandledEventMarks.mark(store, progress, outcomes)
                            .thenCompose(marked -> RemovedKeys.keep(store, removal.entity(), page));
                })
                .thenCompose(kept -> !needsSuccessor && times.build().equals(RemovalEntry.getDefaultInstance())
                        ? Futures.done()
                        : Futures.repeat(() -> removals()
                                .thenCompose(log -> log.advance(times.build()))
                                .thenApply(isStored -> !isStored)));
    }

    private CompletableFuture<RemovalLog> removals() {
        var known = job.lastRemoval;
        job.lastRemoval = null;
        return known == null
                ? RemovalLog.read(store, removal.entity())
                : CompletableFuture.completedFuture(RemovalLog.of(store, known));
    }

    /** The last entry of the log of outcomes must remain. An entry at the revision of a purge also fences owners that have an earlier state. */
    private CompletableFuture<Void> close(RemovalPlan plan) {
        if (plan.last() < plan.log().head()) return Futures.done();
        var isPurge = removal.reason().isPurge();
        return decisions().thenCompose(log -> {
            if (log.head() == plan.last())
                return append(log, isPurge ? removal.place() : log.last().getRevision(), List.of());
            return LogPages.first(store, log.name(), plan.last() + 1, log.head())
                    .thenAccept(next -> require(!isPurge
                            || next.filter(entry -> entry.has(log.last())
                                            && entry.payload(log.last()).getRevision() < removal.place())
                                    .isEmpty()));
        });
    }

    private CompletableFuture<OutcomeLog> decisions() {
        var known = decisions;
        return known == null ? OutcomeLog.read(store, removal.entity()) : CompletableFuture.completedFuture(known);
    }

    private CompletableFuture<Void> append(OutcomeLog log, long revision, List<OutcomeRecord> outcomes) {
        return log.append(revision, outcomes).thenAccept(after -> {
            require(after.isPresent());
            decisions = after.orElseThrow();
        });
    }

    private CompletableFuture<Void> rewrite(RemovalPlan plan) {
        var end = new AtomicLong(plan.log().head());
        return pages(plan, page -> {
            var kept = page.stream()
                    .filter(entry -> entry.has(PlannedSteps.getDefaultInstance())
                            && (plan.rule() == DataKind.Rule.REPLIES || !plan.isDue(entry)))
                    .map(this::withoutReplies)
                    .toList();
            return kept.isEmpty()
                    ? Futures.done()
                    : store.append(plan.log().log(), end.getAndAdd(kept.size()), kept)
                            .thenAccept(this::require);
        });
    }

    private EventRecord withoutReplies(Logs.Entry entry) {
        var steps = entry.payload(PlannedSteps.getDefaultInstance()).toBuilder();
        for (var result : steps.getResultsBuilderList()) if (removal.takes(result.build())) result.clearReply();
        return entry.event().toBuilder()
                .setPayload(steps.build().toByteString())
                .build();
    }

    private void require(boolean isAlone) {
        if (!isAlone) throw removal.interrupted();
    }
}
