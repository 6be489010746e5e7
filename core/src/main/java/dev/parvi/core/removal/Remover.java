package dev.parvi.core.removal;

import dev.parvi.core.delivery.ActionLog;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Executes removals of any reason, for a page of entities at a time. The page shares the reads of consumers and copies, and the store can group its
 * writes. A failure concerns only its own removal. Each step can be repeated, and is fenced or only adds. So a removal may stop at any point, and two
 * may run at the same time.
 */
final class Remover {
    /** The number of removals at a time. It bounds the load on the store. */
    static final int PARALLEL = 32;

    private final DeliveryStore store;
    private final long nowMillis;
    private final ConsumerProgress progress;

    Remover(DeliveryStore store, long nowMillis) {
        this.store = store;
        this.nowMillis = nowMillis;
        this.progress = new ConsumerProgress(store, store::awaitFeed);
    }

    ConsumerProgress progress() {
        return progress;
    }

    /** Returns the job for all logs that may hold data of the entity, whichever release has written them. */
    CompletableFuture<RemovalJob> jobOf(Removal removal) {
        var logs = new ArrayList<DeliveryStore.Extent>();
        return progress.writersOf(removal.entity())
                .thenApply(writers -> Stream.of(DataKind.values())
                        .filter(kind -> kind.on(removal.reason()) != DataKind.Rule.KEPT)
                        .flatMap(kind -> kind.logsOf(removal.entity(), writers).stream())
                        .toList())
                .thenCompose(names -> Futures.inTurn(
                        names,
                        log -> store.head(log).thenAccept(head -> {
                            if (head > 0) logs.add(new DeliveryStore.Extent(log, head, 0));
                        })))
                .thenApply(read -> new RemovalJob(removal, logs));
    }

    /** The heads of the jobs' logs must be read before. Afterwards, each job says what has become of it. */
    CompletableFuture<Void> run(List<RemovalJob> jobs) {
        if (jobs.isEmpty()) return Futures.done();
        return copies().thenCompose(known -> each(jobs, job -> plan(job, known))
                .thenCompose(planned ->
                        jobs.stream().anyMatch(job -> job.removal.reason().isPurge() && job.failure == null)
                                ? copies().thenAccept(later -> jobs.forEach(job -> awaitCopies(job, later)))
                                : Futures.done())
                .thenCompose(cleared ->
                        execute(jobs.stream().filter(Remover::isReady).toList(), known)));
    }

    private static boolean isReady(RemovalJob job) {
        return job.failure == null
                && job.copy.isEmpty()
                && (job.removal.reason().isPurge() || !job.effective().isEmpty());
    }

    /** A copy may begin, and an operator may reset a consumer or deploy a new one, at any time. So both are read again before anything goes. */
    private CompletableFuture<Void> execute(List<RemovalJob> jobs, Copies known) {
        if (jobs.isEmpty()) return Futures.done();
        var current = new ConsumerProgress(store, Futures::done);
        return each(
                        jobs,
                        job -> requireNoRepetition(job).thenCompose(none -> new Remains(store, progress, job).store()))
                .thenCompose(stored -> copies())
                .thenCompose(copies -> each(jobs, job -> {
                    if (job.removal.reason().isPurge()) awaitCopies(job, copies);
                    else job.copy = copies.newerThan(known).orElse("");
                    return job.copy.isEmpty() ? erase(job, current, copies) : Futures.done();
                }));
    }

    /**
     * Taking over a log, as a removal does, can make a delayed feed repeat the last append. If that has the first remaining event, a consumer
     * would start from its state again. The second read of the consumers finds a repetition whose delay has passed.
     */
    private CompletableFuture<Void> requireNoRepetition(RemovalJob job) {
        var events = job.awaitingReceivers();
        if (store.isFeedPrompt() || job.removal.isDeleted() || events.isEmpty()) return Futures.done();
        var entity = job.removal.entity();
        return progress.declaredFor(entity)
                .thenCompose(consumers -> consumers.isEmpty()
                        ? Futures.done()
                        : store.recover(entity)
                                .thenCompose(head -> store.nextDelayed(entity))
                                .thenAccept(next -> {
                                    if (next > 0 && next <= events.get().last() + 1)
                                        throw job.removal.waitsFor("its consumers, which get the last event again");
                                }));
    }

    CompletableFuture<Copies> copies() {
        return Copies.readAt(store, nowMillis);
    }

    private static CompletableFuture<Void> each(
            List<RemovalJob> jobs, Function<RemovalJob, CompletableFuture<Void>> step) {
        return Futures.atOnce(
                jobs,
                PARALLEL,
                job -> job.failure != null
                        ? Futures.done()
                        : Futures.done().thenCompose(begun -> step.apply(job)).handle((done, failure) -> {
                            if (failure != null) job.failure = Failures.cause(failure);
                            return null;
                        }));
    }

    private CompletableFuture<Void> plan(RemovalJob job, Copies copies) {
        return Futures.inTurn(job.logs, log -> {
            var plan = new AtomicReference<>(RemovalPlan.of(job.removal, log));
            return job.pages(store, log, log.head(), page -> {
                        var before = Objects.requireNonNull(plan.get());
                        for (var entry : page)
                            if (before.kind() == DataKind.STEPS && ActionLog.followsOnlyFences(entry))
                                job.onlyFences.put(entry.log(), entry.revision());
                        return progress.read(
                                        job.removal.entity(), before.needsReceivers(page), before.readers(page), copies)
                                .thenApply(others -> plan.updateAndGet(same -> before.with(page, others, nowMillis))
                                                .stage()
                                        != RemovalPlan.Stage.DECIDED);
                    })
                    .thenRun(() -> {
                        job.plans.add(Objects.requireNonNull(plan.get()).completed());
                        if (job.removal.reason().isPurge() && job.obstacle().isPresent())
                            throw job.obstacle().get();
                    });
        });
    }

    /**
     * A cut has the positions of consumers from before its events. One that has begun before they were done may therefore still need what the purge
     * removes, and may not have read it yet.
     */
    private static void awaitCopies(RemovalJob job, Copies copies) {
        if (!job.removal.reason().isPurge() || job.failure != null) return;
        if (job.mark == RemovalJob.UNMARKED) job.mark = copies.revision();
        job.copy = copies.runningWithout(job.mark).orElse("");
    }

    private CompletableFuture<Void> erase(RemovalJob job, ConsumerProgress current, Copies copies) {
        var entity = job.removal.entity();
        var plans = job.effective();
        var events = job.awaitingReceivers();
        return current.read(entity, events.isPresent(), List.of(), copies)
                .thenCompose(others -> {
                    var receiver = events.map(plan -> others.receiverOf(entity, plan.last() + 1))
                            .orElse("");
                    if (!receiver.isEmpty()) throw job.removal.waitsFor(receiver);
                    return Futures.inTurn(plans, plan -> store.erase(plan.log().log(), plan.last()));
                })
                .thenCompose(erased -> job.removal.reason().isPurge() ? requireNoLaterSteps(job) : Futures.done())
                .thenCompose(erased -> DataKind.TIMERS.on(job.removal.reason()) == DataKind.Rule.NEVER_SENT
                        ? removeTimers(job.removal)
                        : Futures.done());
    }

    /** A consumer may have stored steps after the heads were read, and have been done by the time that its progress was. */
    private CompletableFuture<Void> requireNoLaterSteps(RemovalJob job) {
        var removal = job.removal;
        return progress.writersOf(removal.entity())
                .thenCompose(writers -> Futures.inTurn(DataKind.STEPS.logsOf(removal.entity(), writers), log -> {
                    var known = job.logs.stream()
                            .filter(each -> each.log().equals(log))
                            .mapToLong(DeliveryStore.Extent::head)
                            .sum();
                    return store.head(log)
                            .thenCompose(head -> LogPages.scan(store, log, known + 1, head, entry -> {
                                        if (ActionLog.placeOf(entry) < removal.place()) throw removal.interrupted();
                                        return true;
                                    })
                                    .thenCompose(read ->
                                            removal.isForced() || head > 0 ? fence(job, log, head) : Futures.done()));
                }));
    }

    /** A worker that was replaced, or for which a forced purge has not waited, may still deliver a removed event, and could store steps for it. */
    private CompletableFuture<Void> fence(RemovalJob job, String log, long head) {
        var removal = job.removal;
        var followsOnlyFences = job.onlyFences.getOrDefault(log, 0L) == head;
        var isAlone = !followsOnlyFences
                && job.plans.stream().anyMatch(plan -> plan.log().log().equals(log) && plan.last() == head);
        return LogPages.first(store, removal.entity(), removal.place(), Long.MAX_VALUE)
                .thenCompose(first -> store.append(
                        log,
                        head,
                        List.of(ActionLog.fenceBefore(first.orElseThrow(), followsOnlyFences ? head + 1 : 0))))
                .thenCompose(isStored -> {
                    if (!isStored) throw removal.interrupted();
                    return isAlone ? store.erase(log, head + 1) : Futures.done();
                });
    }

    /** A declared consumer cancels its timers when it gets the tombstone. After a forced purge, it may never do so. */
    private CompletableFuture<Void> removeTimers(Removal removal) {
        var entity = removal.entity();
        return progress.writersOf(entity)
                .thenCombine(
                        removal.isDeleted() && removal.isForced()
                                ? CompletableFuture.completedFuture(List.<String>of())
                                : progress.declaredFor(entity),
                        (all, active) -> all.stream()
                                .filter(consumer -> !active.contains(consumer))
                                .toList())
                .thenCompose(gone -> Futures.inTurn(
                        gone,
                        consumer -> progress.timersOf(new Dependents.Reader(consumer, entity))
                                .thenCompose(timers -> Futures.inTurn(
                                        timers.entrySet(),
                                        owned -> store.schedule()
                                                .remove(
                                                        owned.getKey(),
                                                        owned.getValue().stream()
                                                                .filter(timer -> timer.revision() < removal.place())
                                                                .toList())))));
    }
}
