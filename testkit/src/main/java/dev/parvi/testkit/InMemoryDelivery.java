package dev.parvi.testkit;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryClient;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.delivery.DurableStep;
import dev.parvi.core.delivery.EntityIds;
import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.delivery.StepWaits;
import dev.parvi.core.lists.ListPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.StepResult;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The deliveries of one event to a consumer within a {@link ConsumerScenario}, with the context that nodes use. Attempts of steps have no pauses and no time limits. */
final class InMemoryDelivery implements DeliveryClient {
    private final EventConsumer<?> consumer;
    private final Logs.Entry stored;
    private final EntityClient client;
    private final Supplier<Message> state;
    private final ListPages pages = new ListPages();
    private final Map<String, StepResult> results = new ConcurrentHashMap<>();

    InMemoryDelivery(
            EventConsumer<?> consumer,
            String id,
            long revision,
            EventRecord event,
            EntityClient client,
            Supplier<Message> state) {
        this.consumer = consumer;
        this.stored = new Logs.Entry(new EntityName(consumer.type().name(), id).text(), revision, event);
        this.client = client;
        this.state = state;
    }

    /** Returns the context of the handled event. Throws the exception of the consumer's method, or a {@link CompletionException} with that of an awaited stage. */
    DeliveryContext run() {
        var context = new DeliveryContext(consumer, stored, this, EntityIds.BYTES_MAX);

        try {
            context.deliver();
        } catch (Exception failure) {
            throw unchecked(failure);
        }
        context.end().join();
        return context;
    }

    private RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException unchecked
                ? unchecked
                : new IllegalStateException(consumer.name() + " failed", failure);
    }

    /** Returns the names of the steps that have results. */
    List<String> steps() {
        return results.keySet().stream().map(name -> name.substring(1)).sorted().toList();
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        return client.ask(command);
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        return pages.read(client, request);
    }

    /** In a test, only an event that stands for the removed ones follows them. */
    @Override
    public boolean followsRemovedEvents() {
        return stored.has(EventsRemoved.getDefaultInstance());
    }

    @Override
    public Message state() {
        return state.get();
    }

    @Override
    public StepResult resultOf(DurableStep<?> step) {
        try {
            for (var number = 1; !results.containsKey(step.storedName()); number++) {
                var attempt = attempt(step, number);
                var failure = attempt.failure();
                if (failure == null) results.put(step.storedName(), attempt.result());
                else if (!(failure instanceof NextAttempt)) throw unchecked(failure);
            }
        } catch (InterruptedException interrupted) {
            throw unchecked(interrupted);
        }
        return Objects.requireNonNull(results.get(step.storedName()));
    }

    /** A scenario has no time, so the pause that a step asks for is over at once. */
    private static DurableStep.Attempt attempt(DurableStep<?> step, int number) throws InterruptedException {
        for (var pauses = 1; ; pauses++)
            try {
                return step.run(number);
            } catch (StepWaits waits) {
                if (pauses == 1_000) throw new AssertionError(step + " has asked for 1,000 pauses", waits);
            }
    }
}
