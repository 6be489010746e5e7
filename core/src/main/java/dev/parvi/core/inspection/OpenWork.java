package dev.parvi.core.inspection;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.WorkerPool;
import dev.parvi.core.delivery.Consequence;
import dev.parvi.core.delivery.PastStates;
import dev.parvi.core.inspection.Verification.Finding;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.process.TurnRunner;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Replays the processes and deliveries that are under way with the code of a release that is not deployed yet, and reports those that it would hold. */
public final class OpenWork {
    private static final int PAGE = 500;

    private final DeliveryStore store;
    private final Map<String, Entity<?, ?>> entities = new HashMap<>();
    private final UnaryOperator<EventConsumer<?>> creator;
    private final Consumer<Finding> onFinding;
    private final Map<String, Set<String>> advice = new ConcurrentSkipListMap<>();

    /** @param creator returns the instance of a consumer whose code can run. It is only called if that is necessary */
    public OpenWork(
            EventStore store,
            Collection<Entity<?, ?>> entities,
            UnaryOperator<EventConsumer<?>> creator,
            Consumer<Finding> onFinding) {
        this.store = new StoreAdapter(store);
        entities.forEach(entity -> this.entities.put(entity.type().name(), entity));
        this.creator = creator;
        this.onFinding = onFinding;
    }

    /** Returns what the replayed code should change, although it is not held. Each sentence has the processes or entities that it concerns. */
    public Map<String, Set<String>> advice() {
        return advice;
    }

    /** Replays the events that the consumer has begun and not finished. For a process, it also rehearses the cancellation of each open one. */
    public void replay(EventConsumer<?> consumer) {
        try (var threads = new WorkerPool("parvi-rehearsal")) {
            for (var workers = new ArrayDeque<>(Workers.quarters()); !workers.isEmpty(); ) {
                int worker = workers.remove();
                var position = StoreRetries.get(() -> new PositionLog(store, consumer.name(), worker).read());
                if (Positions.isDivided(position)) workers.addAll(Workers.partsOf(worker));
                else if (position.isPresent()) replay(consumer, worker, position.get(), threads);
            }
            if (consumer instanceof DurableProcess) rehearse(consumer, threads);
        }
    }

    private void replay(EventConsumer<?> consumer, int worker, ConsumerPosition position, WorkerPool threads) {
        threads.forEach(
                position.getHeldList(),
                held -> StoreRetries.get(
                                () -> LogPages.first(store, held.getEntity(), held.getRevision(), held.getRevision()))
                        .ifPresent(event -> deliver(consumer, event, held)));
        var cursor = position.getCursor();
        for (var isLast = !position.getStopped().isEmpty(); !isLast; ) {
            var from = cursor;
            var page = StoreRetries.get(() -> store.feed(worker, consumer.type().name(), from, PAGE));
            threads.forEach(page.events(), event -> deliver(consumer, event, HeldEntity.getDefaultInstance()));
            cursor = page.next();
            isLast = page.isLast();
        }
    }

    /**
     * A consumer's own exception may come from the surroundings of this command, so only a difference counts. A process is repeatable.
     *
     * @param held how the release in use holds the event, if it does
     */
    private void deliver(EventConsumer<?> consumer, Logs.Entry event, HeldEntity held) {
        var isProcess = consumer instanceof DurableProcess;
        var stored = StoredCalls.eventIn(event);
        if (isProcess && (ProcessEvents.beginsTurn(stored) || !stored.hasStarted() && !stored.hasResumed())) return;
        if (Withheld.reasonOf(held) == HoldReason.CODE_DIFFERS
                || !isProcess
                        && StoreRetries.get(() -> Consequence.of(store, consumer.name(), event))
                                .isEmpty()) return;
        try {
            hostFor(consumer, event.log())
                    .deliver(creator.apply(consumer), event)
                    .filter(thrown -> Withheld.reasonOf(thrown) == HoldReason.CODE_DIFFERS
                            || isProcess && held.getAttempts() == 0)
                    .ifPresent(thrown -> report(consumer, event, thrown));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the rehearsal was interrupted", interrupted);
        }
    }

    private void rehearse(EventConsumer<?> process, WorkerPool threads) {
        var cursor = "";
        do {
            var from = cursor;
            var page = StoreRetries.get(
                    () -> store.list(EntityName.prefixOf(process.type().name()), from, PAGE));
            threads.forEach(
                    page.logs(),
                    each -> StoreRetries.get(() -> LogPages.first(store, each.log(), each.head(), each.head()))
                            .filter(last -> last.has(ProcessEvent.getDefaultInstance())
                                    && !last.payload(ProcessEvent.getDefaultInstance())
                                            .hasEnded())
                            .ifPresent(last -> rehearse(process, last)));
            cursor = page.next();
        } while (!cursor.isEmpty());
    }

    /** A process that is held for the same reason already is no finding about the new release. */
    private void rehearse(EventConsumer<?> process, Logs.Entry last) {
        var host = hostFor(process, last.log());
        var state = (ProcessState) new PastStates(host).after(last);
        if (state.getStatus() != ProcessInfo.Status.RUNNING
                || !state.hasWait() && ProcessEngine.of(state).isEarlier()) return;
        try {
            TurnRunner.rehearse(host, (DurableProcess<?, ?>) creator.apply(process), last, state)
                    .join();
        } catch (CompletionException failed) {
            var cause = Failures.cause(failed);
            if (!state.hasHold() || state.getHold().getReason() != Withheld.reasonOf(cause))
                report(process, last, cause);
            else advice.put(last.log() + " is held, and would stay so: " + cause, Set.of());
        }
    }

    private DryDelivery hostFor(EventConsumer<?> consumer, String entity) {
        var code = consumer instanceof DurableProcess
                ? "process " + consumer.type().name()
                : "consumer " + consumer.name();
        return new DryDelivery(
                store,
                entities,
                sentence -> advice.computeIfAbsent(
                                "In the " + code + ", " + sentence + ".", first -> new ConcurrentSkipListSet<>())
                        .add(entity));
    }

    private synchronized void report(EventConsumer<?> consumer, Logs.Entry event, Throwable reason) {
        onFinding.accept(
                new Finding(event.log(), event.shownRevision(), "would be held by " + consumer.name() + ": " + reason));
    }
}
