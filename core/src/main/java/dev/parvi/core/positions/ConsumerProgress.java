package dev.parvi.core.positions;

import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.Generations;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether consumers may still need data that is about to be removed. Its methods fail with {@link Withheld} if they may. It reads each
 * position once, so it only knows of events that were in the feed by then. Thread-safe.
 */
public final class ConsumerProgress {
    private final DeliveryStore store;
    private final String subject;
    private final Supplier<CompletableFuture<Void>> awaitFeed;
    private final Map<String, CompletableFuture<Backlog>> backlogs = new HashMap<>();
    private final Map<String, CompletableFuture<List<String>>> consumers = new HashMap<>();
    private @Nullable CompletableFuture<Void> fed;

    /**
     * @param subject what waits, such as "the purge"
     * @param awaitFeed completes when the feed has all events that will be asked about
     */
    public ConsumerProgress(DeliveryStore store, String subject, Supplier<CompletableFuture<Void>> awaitFeed) {
        this.store = store;
        this.subject = subject;
        this.awaitFeed = awaitFeed;
    }

    public synchronized void forgetPositions() {
        backlogs.clear();
    }

    public synchronized CompletableFuture<List<String>> consumersOf(String type) {
        return consumers.computeIfAbsent(type, store::consumersOf);
    }

    /** Requires that these consumers have handled the events of an entity up to this place. */
    public CompletableFuture<Void> requireHandled(List<String> receivers, String entity, long place) {
        return Futures.inTurn(receivers, consumer -> requireHandled(consumer, entity, place));
    }

    private CompletableFuture<Void> requireHandled(String consumer, String entity, long place) {
        var type = EntityName.parse(entity).type();
        return backlog(consumer, type, store.workerOf(entity))
                .thenCompose(backlog -> backlog.equals(Backlog.DIVIDED)
                        ? backlog(consumer, type, Workers.partOf(store.sliceOf(entity)))
                        : CompletableFuture.completedFuture(backlog))
                .thenCompose(backlog -> backlog.waitsFor(store, entity, place))
                .thenAccept(reason -> {
                    if (!reason.isEmpty()) throw waitsFor(consumer, reason);
                });
    }

    private synchronized CompletableFuture<Backlog> backlog(String consumer, String type, int worker) {
        if (fed == null) fed = awaitFeed.get();
        var isFed = fed;
        return backlogs.computeIfAbsent(
                consumer + "/" + worker,
                first -> isFed.thenCompose(done -> Backlog.read(store, consumer, type, worker)));
    }

    /** Requires that the event is handled from which the command with this outcome has followed, if there is one. */
    public CompletableFuture<Void> requireSender(OutcomeRecord outcome) {
        var event = Origin.of(outcome).event();
        // A sender that has only learned of a deletion loses nothing, and must not be able to delay it.
        var isOfDeleted = outcome.getRejection().getCode().equals(Rejection.Code.DELETED.name());
        return event.isEmpty() || isOfDeleted
                ? Futures.done()
                : ifDeclared(event.get(), () -> requireHandled(event.get()));
    }

    /** Requires that the event and all before it are handled, and that the entity has no timers for times up to this one. */
    CompletableFuture<Void> requireFinished(Origin.Event event, long timeMillis) {
        return ifDeclared(
                event,
                () -> requireHandled(event)
                        .thenCompose(handled -> timersOf(event.consumer(), event.entity()))
                        .thenAccept(timers -> {
                            if (timers.stream()
                                    .anyMatch(timer -> CommandEnvelopes.scheduledMillis(timer) <= timeMillis))
                                throw waitsFor(
                                        event.consumer(),
                                        "has a late command that " + event.entity() + " has scheduled");
                        }));
    }

    private CompletableFuture<Void> requireHandled(Origin.Event event) {
        return requireHandled(event.consumer(), event.entity(), Generations.stored(event.revision()));
    }

    private CompletableFuture<Void> ifDeclared(Origin.Event event, Supplier<CompletableFuture<Void>> check) {
        return consumersOf(EntityName.parse(event.entity()).type())
                .thenCompose(declared -> declared.contains(event.consumer()) ? check.get() : Futures.done());
    }

    /** A division copies timers to the part before it removes them from the quarter, so they are read in the other order. */
    public CompletableFuture<List<Schedule.Timer>> timersOf(String consumer, String entity) {
        return timersOf(consumer, store.workerOf(entity), entity)
                .thenCompose(ofQuarter -> timersOf(consumer, Workers.partOf(store.sliceOf(entity)), entity)
                        .thenApply(ofPart -> Stream.concat(ofQuarter.stream(), ofPart.stream())
                                .toList()));
    }

    private CompletableFuture<List<Schedule.Timer>> timersOf(String consumer, int worker, String entity) {
        return store.schedule().of(new PositionLog(store, consumer, worker).name(), entity);
    }

    private Withheld waitsFor(String consumer, String reason) {
        return new Withheld(subject + " waits for the consumer " + consumer + ", which " + reason);
    }
}
