package dev.parvi.core.alarms;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.AlarmProgress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Computes the timers of one worker's entities from their current states, a page at a time. It only reads, and loads no entity. */
public record AlarmPass(WorkerHost host, Entity<?, ?> entity, int worker) {
    private static final int PAGE = 500;
    private static final int PARALLEL = 8;
    private static final long AT_ONCE_MILLIS = 1;

    /** @param next empty after the last page */
    record Page(List<Change> timers, String next) {}

    public static AlarmPass of(WorkerHost host, EventConsumer<?> consumer, int worker) {
        return new AlarmPass(
                host, Objects.requireNonNull(host.entity(consumer.type().name())), worker);
    }

    /** Returns the progress of a pass that has not begun. Each restore and promotion changes the role of the store. */
    public static CompletableFuture<AlarmProgress> first(Logs store, Entity<?, ?> entity) {
        return store.head(DataKind.ROLE.prefix())
                .thenApply(role -> AlarmProgress.newBuilder()
                        .setCode(AlarmWorker.codeOf(entity))
                        .setRole(role)
                        .build());
    }

    /**
     * Counts the alarms that are due at this time.
     *
     * @param goesOn is asked before each page; the count fails if it is false
     */
    public CompletableFuture<Long> countDue(long millis, BooleanSupplier goesOn) {
        var count = new AtomicLong();
        var cursor = new AtomicReference<>("");
        return Futures.repeat(() -> !goesOn.getAsBoolean()
                        ? CompletableFuture.failedFuture(new CancellationException())
                        : read(Objects.requireNonNull(cursor.get())).thenApply(page -> {
                            count.addAndGet(page.timers.stream()
                                    .filter(timer -> !timer.isCancellation() && timer.timeMillis() <= millis)
                                    .count());
                            cursor.set(page.next);
                            return !page.next.isEmpty();
                        }))
                .thenApply(done -> count.get());
    }

    CompletableFuture<Page> read(String cursor) {
        var store = host.store();
        var timers = new ConcurrentLinkedQueue<Change>();
        return store.list(EntityName.prefixOf(entity.type().name()), cursor, PAGE)
                .thenCompose(page -> {
                    var own = page.logs().stream()
                            .filter(each -> Workers.reads(worker, store.sliceOf(each.log())))
                            .toList();
                    // The head in a listing may include events that were never stored.
                    return Futures.atOnce(
                                    own,
                                    PARALLEL,
                                    each -> store.head(each.log())
                                            .thenCompose(head -> timersOf(each.log(), head))
                                            .thenAccept(timers::addAll))
                            .thenApply(done -> new Page(List.copyOf(timers), page.next()));
                });
    }

    /** An entity that cannot be replayed may have any alarm, so its owner is asked. */
    private CompletableFuture<List<Change>> timersOf(String name, long head) {
        var pipeline = CommandPipeline.of(entity, EntityName.parse(name).id(), CommandPipeline.Limits.NO_OUTCOMES);
        return host.snapshot(name, head)
                .thenAcceptAsync(found -> found.ifPresent(pipeline::restore), host::run)
                .thenCompose(restored -> LogPages.all(
                        host.store(),
                        name,
                        pipeline.revision() + 1,
                        head,
                        page -> CompletableFuture.runAsync(
                                () -> page.forEach(each -> pipeline.replay(each.event(), each.revision())), host::run)))
                // Retention may have removed the events up to the head since it was read.
                .thenApply(replayed ->
                        pipeline.revision() < head ? AT_ONCE_MILLIS : Alarms.millisIn(entity.type(), pipeline.state()))
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof CommandPipeline.Unreplayable
                        ? CompletableFuture.completedFuture(AT_ONCE_MILLIS)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(millis -> millis == Alarms.NONE
                        ? leftOver(name, head)
                        : CompletableFuture.completedFuture(List.of(AlarmWorker.timer(name, head, millis))));
    }

    /** A timer without an alarm would delay the expiry of its entity. Most entities have none, and need no write. */
    private CompletableFuture<List<Change>> leftOver(String name, long head) {
        var owner =
                new PositionLog(host.store(), AlarmWorker.nameOf(entity.type().name()), worker).name();
        return host.store()
                .schedule()
                .of(owner, name)
                .thenApply(timers -> timers.isEmpty() ? List.of() : List.of(AlarmWorker.cancellation(name, head)));
    }
}
