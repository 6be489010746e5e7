package dev.parvi.core.workers;

import dev.parvi.core.alarms.AlarmPass;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ConsumerPosition.Stage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The position from which a worker continues, with the session of its consumer. {@link TransactionalConsumer} explains the order of the steps.
 *
 * @param serverChanges the value of {@link dev.parvi.core.positions.DeliveryStore#serverChanges} before the position was read
 */
record WorkerStart(
        PositionLog log, TransactionalConsumer.Session session, ConsumerPosition position, long serverChanges) {
    static CompletableFuture<WorkerStart> of(EventConsumer<?> consumer, int number, WorkerHost host) {
        var serverChanges = host.store().serverChanges();
        var log = new PositionLog(host.store(), consumer.name(), number);
        return new Positions(host.store())
                .stopAfterImport(consumer.type().name(), host.consumers())
                .thenCompose(done ->
                        call(consumer, host, () -> TransactionalConsumer.begin(consumer, PositionLog.slicesOf(number))))
                .thenCompose(session -> log.recover()
                        .thenCompose(stored -> {
                            if (stored.isEmpty() && Workers.isPart(number))
                                throw new IllegalStateException(
                                        "the store has lost the division of the workers; restart all nodes");
                            return resume(consumer, host, log, session, stored);
                        })
                        .thenCompose(position -> isToBeDivided(number, host, position)
                                ? new Division(host, consumer, number, log).complete(position)
                                : CompletableFuture.completedFuture(position))
                        .thenCompose(position -> withAlarmPass(consumer, number, host, log, position))
                        .thenApply(position -> new WorkerStart(log, session, position, serverChanges))
                        .whenComplete((start, failure) -> {
                            if (failure != null) host.run(session::close);
                        }));
    }

    boolean isDivided() {
        return position.getStage() == Stage.DIVIDED;
    }

    private static boolean isToBeDivided(int number, WorkerHost host, ConsumerPosition position) {
        return position.getStage() != Stage.UNDIVIDED || host.divides() && !Workers.isPart(number);
    }

    private static CompletableFuture<ConsumerPosition> resume(
            EventConsumer<?> consumer,
            WorkerHost host,
            PositionLog log,
            TransactionalConsumer.Session session,
            Optional<ConsumerPosition> stored) {
        host.store().schedule().recover(log.name());
        if (stored.isPresent()
                && (!(consumer instanceof TransactionalConsumer)
                        || stored.get().getStage() == Stage.DIVIDED
                        || !stored.get().getStopped().isEmpty()))
            return CompletableFuture.completedFuture(stored.get());
        // A new consumer may start at the current end of the feed. Its first position is stored at once, so that a
        // restart does not choose a later end and skip events. For a transactional consumer, the new session may abort
        // events that an earlier worker counts as handled, so that worker must not store its position any more. Storing
        // the existing position again makes the earlier worker's next write fail.
        var begun = stored.isPresent() ? write(log, stored.get()) : first(consumer, host);
        return begun.thenCompose(position -> call(consumer, host, () -> session.resume(position.getMark()))
                .thenCompose(
                        mark -> write(log, position.toBuilder().setMark(mark).build())));
    }

    /**
     * Stores the start of a new <i>pass</i>, which computes the alarms of all entities again. A pass is needed if the code of the alarms has changed,
     * or if the store was restored or promoted. The start must be stored before the worker moves any timer. Otherwise the position would still show a
     * pass of the earlier code, and a worker with that code would not compute the moved timers again.
     */
    private static CompletableFuture<ConsumerPosition> withAlarmPass(
            EventConsumer<?> consumer, int number, WorkerHost host, PositionLog log, ConsumerPosition position) {
        if (!AlarmWorker.is(consumer)
                || position.getStage() == Stage.DIVIDED
                || !position.getStopped().isEmpty()) return CompletableFuture.completedFuture(position);
        var stored = position.getAlarms();
        return AlarmPass.first(
                        host.store(), AlarmPass.of(host, consumer, number).entity())
                .thenCompose(first -> first.getCode() == stored.getCode() && first.getRole() == stored.getRole()
                        ? CompletableFuture.completedFuture(position)
                        : write(log, position.toBuilder().setAlarms(first).build()));
    }

    private static CompletableFuture<ConsumerPosition> first(EventConsumer<?> consumer, WorkerHost host) {
        var cursor = consumer.receivesOldEvents()
                ? CompletableFuture.completedFuture("")
                : host.store().feedEnd();
        return cursor.thenApply(
                first -> ConsumerPosition.newBuilder().setCursor(first).build());
    }

    private static CompletableFuture<ConsumerPosition> write(PositionLog log, ConsumerPosition position) {
        return log.write(position).thenApply(isStored -> {
            if (!isStored) throw new IllegalStateException("another worker has started");
            return position;
        });
    }

    /** Calls a method of a session. Only the session of a transactional consumer may block, so only its methods run on another thread. */
    static <T> CompletableFuture<T> call(EventConsumer<?> consumer, WorkerHost host, Supplier<T> method) {
        return consumer instanceof TransactionalConsumer
                ? CompletableFuture.supplyAsync(method, host::run)
                : CompletableFuture.completedFuture(method.get());
    }
}
