package dev.parvi.testkit.simulation.memory;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.Tombstone;

/** Passes everything that a consumer gets through one method. */
public abstract class WrappedConsumer<E extends Message> extends EventConsumer<E> {
    private final EventConsumer<E> consumer;
    private final EventConsumer<?> receiver;
    private final String name;

    public WrappedConsumer(EventConsumer<E> consumer, String name) {
        this.consumer = consumer;
        this.receiver = ProcessWorker.of(consumer);
        this.name = name;
    }

    public void handle(Message event, DeliveryContext context) throws Exception {
        context.deliverTo(receiver, event);
    }

    @Override
    public final EntityType<?, E> type() {
        return consumer.type();
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final boolean receivesOldEvents() {
        return consumer.receivesOldEvents();
    }

    @Override
    protected final void accept(E event, EventContext context) throws Exception {
        handle(event, (DeliveryContext) context);
    }

    @Override
    protected final void deleted(EventContext context) throws Exception {
        handle(Tombstone.getDefaultInstance(), (DeliveryContext) context);
    }

    @Override
    protected final void entityExpired(EventContext context) throws Exception {
        handle(Expiry.getDefaultInstance(), (DeliveryContext) context);
    }

    @Override
    protected final void startedFromState(EventContext context) throws Exception {
        handle(EventsRemoved.getDefaultInstance(), (DeliveryContext) context);
    }
}
