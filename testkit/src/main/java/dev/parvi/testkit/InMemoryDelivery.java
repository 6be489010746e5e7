package dev.parvi.testkit;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.delivery.DeliveryContext;
import dev.parvi.entity.delivery.EntityIds;
import dev.parvi.entity.outcomes.Logs;
import dev.parvi.protobuf.EventRecord;
import java.util.concurrent.CompletionException;

/** Delivers one event to a consumer within a test, with the context that nodes use. */
final class InMemoryDelivery {
    private InMemoryDelivery() {}

    /** Throws the exception of the consumer's method, or a {@link CompletionException} with that of an awaited stage. */
    static void run(
            EventConsumer<?> consumer,
            EntityClient client,
            InMemoryTimers timers,
            String id,
            long revision,
            EventRecord event) {
        var stored = new Logs.Entry(consumer.type().name() + "/" + id, revision, event);
        var context = new DeliveryContext(consumer, stored, client, EntityIds.BYTES_MAX);
        try {
            context.deliver();
        } catch (RuntimeException failure) {
            throw failure;
        } catch (Exception failure) {
            throw new IllegalStateException(consumer.name() + " failed", failure);
        }
        context.end().join();
        timers.change(consumer.name(), context);
    }
}
