package dev.parvi.core.workers;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.Observer.Part;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ConsumerPosition.Stage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Permanently replaces a worker that reads a <i>quarter</i> of the feed (four of its 16 slices) with four workers that read one slice each. These
 * workers are the {@linkplain Workers parts} of the quarter. The worker of the quarter performs the division at its start, before any delivery.
 *
 * <ol>
 *   <li>It reads the heads of the parts' logs, and then stores its position as {@code DIVIDING}. From then on, no worker of the quarter handles
 *       events. After a crash, the next worker of the quarter begins the division again.
 *   <li>It stores the timers and the position of each part. The quarter's cursor is valid for any of its slices.
 *   <li>It stores its position as {@code DIVIDED}. Only from now on do the parts run. Operators, purges and backups also switch to the logs of the
 *       parts.
 *   <li>It removes its own timers. Each later start of the quarter repeats this step only.
 * </ol>
 *
 * <p>Two workers of the same quarter may attempt the division at once, but the slower worker cannot damage a running part. It has read the head of
 * the part's log in step 1. The faster worker has written to that log since, so the store refuses the write of the slower worker. If an operator
 * changes the quarter's position during the division, the store refuses step 3, and the next attempt copies the change to the parts.
 */
final class Division {
    private static final int PAGE = 500;

    private final WorkerHost host;
    private final EventConsumer<?> consumer;
    private final int quarter;
    private final DeliveryStore store;
    private final PositionLog log;
    private final List<Integer> parts;
    private final List<PositionLog> partLogs;

    /** @param log the position log of the quarter, whose head must already be read */
    Division(WorkerHost host, EventConsumer<?> consumer, int quarter, PositionLog log) {
        this.consumer = consumer;
        this.quarter = quarter;
        this.host = host;
        this.store = host.store();
        this.log = log;
        this.parts = Workers.partsOf(quarter);
        this.partLogs = parts.stream()
                .map(part -> new PositionLog(store, consumer.name(), part))
                .toList();
    }

    /** Returns the last position of the quarter. Fails if another writer interferes. */
    CompletableFuture<ConsumerPosition> complete(ConsumerPosition position) {
        var divided = position.getStage() == Stage.DIVIDED
                ? CompletableFuture.<Void>completedFuture(null)
                : copy(position)
                        .thenCompose(copied -> alone(log.write(Positions.DIVIDED)))
                        .thenRun(host.observer()::onDivided);
        return divided.thenCompose(done -> timers(null, page -> store.schedule().remove(log.name(), page)))
                .thenApply(removed -> {
                    host.onReplaced();
                    return Positions.DIVIDED;
                });
    }

    private CompletableFuture<Void> copy(ConsumerPosition position) {
        var dividing = position.toBuilder().setStage(Stage.DIVIDING).build();
        return eachPart(n -> partLogs.get(n).recoverHead())
                .thenCompose(recovered -> alone(log.write(dividing)))
                .thenRun(() -> partLogs.forEach(part -> store.schedule().recover(part.name())))
                .thenCompose(begun -> timers(null, page -> eachPart(n -> copy(page, n))))
                .thenCompose(copied -> WorkerStart.call(consumer, host, () -> withLastMark(position)))
                .thenCompose(last -> eachPart(n -> alone(partLogs.get(n).write(share(last, entitiesOf(n))))));
    }

    /**
     * For a {@link TransactionalConsumer}, ends all sessions of the quarter, and returns the position with a mark of what they have handled. Another
     * worker of the quarter may have begun a session after this worker did. The sessions of the parts would neither end that session nor see its
     * events, so it must be ended here.
     */
    private ConsumerPosition withLastMark(ConsumerPosition position) {
        if (!(consumer instanceof TransactionalConsumer transactional)
                || !position.getStopped().isEmpty()) return position;
        try (var session = transactional.begin(PositionLog.slicesOf(quarter))) {
            return position.toBuilder()
                    .setMark(session.resume(position.getMark()))
                    .build();
        }
    }

    private CompletableFuture<Void> copy(List<Timer> page, int n) {
        var isOwn = entitiesOf(n);
        var own = page.stream().filter(timer -> isOwn.test(timer.entity()));
        return alone(partLogs.get(n).change(own.map(Change::set).toList()));
    }

    private Predicate<String> entitiesOf(int n) {
        return entity -> Workers.reads(parts.get(n), store.sliceOf(entity));
    }

    private static ConsumerPosition share(ConsumerPosition all, Predicate<String> isOwn) {
        var own = all.toBuilder().clearStage().clearHeld().clearRefused().clearAhead();
        for (var held : all.getHeldList()) if (isOwn.test(held.getEntity())) own.addHeld(held);
        for (var refused : all.getRefusedList()) if (isOwn.test(refused.getEntity())) own.addRefused(refused);
        all.getAheadMap().forEach((entity, revision) -> {
            if (isOwn.test(entity)) own.putAhead(entity, revision);
        });
        for (var entity : all.getMark().getRevisionsMap().keySet())
            if (!isOwn.test(entity)) own.getMarkBuilder().removeRevisions(entity);
        return own.build();
    }

    /** Passes the timers of the quarter page by page. Each page is a task of its own, so that the stack does not grow. */
    private CompletableFuture<Void> timers(
            @Nullable Timer after, Function<List<Timer>, CompletableFuture<Void>> onPage) {
        host.observer().onProgress(Part.EVENTS);
        return store.schedule().page(log.name(), after, PAGE).thenCompose(page -> {
            if (page.isEmpty()) return CompletableFuture.completedFuture(null);
            var passed = onPage.apply(page);
            return page.size() < PAGE
                    ? passed
                    : passed.thenComposeAsync(done -> timers(page.get(PAGE - 1), onPage), host::run);
        });
    }

    private CompletableFuture<Void> eachPart(IntFunction<CompletableFuture<Void>> step) {
        var steps = new CompletableFuture<?>[parts.size()];
        for (var n = 0; n < steps.length; n++) steps[n] = step.apply(n);
        return CompletableFuture.allOf(steps);
    }

    private static CompletableFuture<Void> alone(CompletableFuture<Boolean> write) {
        return write.thenAccept(isStored -> {
            if (!isStored) throw new IllegalStateException("another writer has interrupted its division");
        });
    }
}
