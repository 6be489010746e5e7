package dev.parvi.core.removal;

import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.ShownRevision;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads how far consumers are. It reads each position once, so it only knows of events that were in the feed by then. Thread-safe. */
public final class ConsumerProgress implements HandledEventMarks.Senders {
    private final DeliveryStore store;
    private final Supplier<CompletableFuture<Void>> awaitFeed;
    private final Map<String, CompletableFuture<Backlog>> backlogs = new HashMap<>();
    private final Map<String, CompletableFuture<List<String>>> consumers = new HashMap<>();
    private final Map<String, CompletableFuture<List<String>>> writers = new HashMap<>();
    private @Nullable CompletableFuture<Void> fed;

    /** @param awaitFeed completes when the feed has all events that will be asked about */
    public ConsumerProgress(DeliveryStore store, Supplier<CompletableFuture<Void>> awaitFeed) {
        this.store = store;
        this.awaitFeed = awaitFeed;
    }

    synchronized CompletableFuture<List<String>> declaredFor(String entity) {
        return consumers.computeIfAbsent(EntityName.parse(entity).type(), store::consumersOf);
    }

    synchronized CompletableFuture<List<String>> writersOf(String entity) {
        return writers.computeIfAbsent(EntityName.parse(entity).type(), store::writersOf);
    }

    /** Reads the progress of the entity's receivers, if they matter, and that of other readers. */
    CompletableFuture<Dependents> read(
            String entity, boolean hasReceivers, Collection<Dependents.Reader> others, Copies copies) {
        var found = new HashMap<Dependents.Reader, Dependents.Unhandled>();
        return (hasReceivers ? declaredFor(entity) : CompletableFuture.completedFuture(List.<String>of()))
                .thenCompose(receivers -> {
                    var readers = new LinkedHashSet<>(others);
                    receivers.forEach(consumer -> readers.add(new Dependents.Reader(consumer, entity)));
                    return Futures.inTurn(
                                    readers, reader -> unhandled(reader).thenAccept(read -> found.put(reader, read)))
                            .thenApply(done -> new Dependents(receivers, found, copies));
                });
    }

    private CompletableFuture<Dependents.Unhandled> unhandled(Dependents.Reader reader) {
        var entity = reader.entity();
        return declaredFor(entity)
                .thenCompose(declared -> !declared.contains(reader.consumer())
                        ? CompletableFuture.completedFuture(new Dependents.Unhandled(null, ""))
                        : backlog(reader, store.workerOf(entity))
                                .thenCompose(backlog -> backlog.equals(Backlog.DIVIDED)
                                        ? backlog(reader, Workers.partOf(store.sliceOf(entity)))
                                        : CompletableFuture.completedFuture(backlog))
                                .thenCompose(backlog -> backlog.firstOf(store, entity)
                                        .thenApply(first ->
                                                new Dependents.Unhandled(first.orElse(null), backlog.unknown()))));
    }

    private synchronized CompletableFuture<Backlog> backlog(Dependents.Reader reader, int worker) {
        if (fed == null) fed = awaitFeed.get();
        var isFed = fed;
        return backlogs.computeIfAbsent(
                reader.consumer() + "/" + worker,
                first -> isFed.thenCompose(done -> Backlog.read(
                        store,
                        reader.consumer(),
                        EntityName.parse(reader.entity()).type(),
                        worker)));
    }

    @Override
    public CompletableFuture<Void> requireFinished(Origin.Event event, long timeMillis) {
        return declaredFor(event.entity())
                .thenCompose(declared -> declared.contains(event.consumer())
                        ? requireEnded(
                                RemovalReason.AGE.subject(),
                                Dependents.readerOf(event),
                                new ShownRevision(event.revision()).place(),
                                timeMillis)
                        : Futures.done());
    }

    /** Fails with {@link Withheld} unless all consumers have handled the entity's events, and sent what they have scheduled up to this time. */
    public CompletableFuture<Void> requireEnded(String entity, long timeMillis) {
        return declaredFor(entity)
                .thenCompose(receivers -> Futures.inTurn(
                        receivers,
                        consumer -> requireEnded(
                                "it", new Dependents.Reader(consumer, entity), Long.MAX_VALUE, timeMillis)));
    }

    private CompletableFuture<Void> requireEnded(
            String subject, Dependents.Reader reader, long place, long timeMillis) {
        return unhandled(reader)
                .thenAccept(unhandled -> require(subject, Dependents.obstacle(reader, unhandled, place)))
                .thenCompose(handled -> timersOf(reader))
                .thenAccept(timers -> {
                    if (timers.values().stream()
                            .flatMap(List::stream)
                            .anyMatch(timer -> CommandEnvelopes.scheduledMillis(timer) <= timeMillis))
                        require(
                                subject,
                                "the consumer " + reader.consumer() + ", which has a late command that "
                                        + reader.entity() + " has scheduled");
                });
    }

    private static void require(String subject, String obstacle) {
        if (!obstacle.isEmpty()) throw new Withheld(subject + " waits for " + obstacle);
    }

    /** Returns the timers by their owners. A division copies them to the part before it removes them from the quarter, so they are read in the other order. */
    CompletableFuture<Map<String, List<Schedule.Timer>>> timersOf(Dependents.Reader reader) {
        var timers = new LinkedHashMap<String, List<Schedule.Timer>>();
        var entity = reader.entity();
        return Futures.inTurn(List.of(store.workerOf(entity), Workers.partOf(store.sliceOf(entity))), worker -> {
                    var owner = new PositionLog(store, reader.consumer(), worker).name();
                    return store.schedule().of(owner, entity).thenAccept(found -> {
                        if (!found.isEmpty()) timers.put(owner, found);
                    });
                })
                .thenApply(done -> timers);
    }
}
