package dev.parvi.testkit.simulation;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.Tombstone;
import java.util.concurrent.CompletableFuture;

/** Reports the deliveries of a consumer to the checks, and lets some of them fail before or during their commands. */
final class ObservedConsumer<E extends Message> extends EventConsumer<E> {
    private final EventConsumer<E> consumer;
    private final String name;
    private final SimulatedNode node;
    private final Cluster cluster;

    private ObservedConsumer(EventConsumer<E> consumer, SimulatedNode node, Cluster cluster) {
        this.consumer = consumer;
        this.name = consumer.name();
        this.node = node;
        this.cluster = cluster;
    }

    static <E extends Message> EventConsumer<E> of(EventConsumer<E> consumer, SimulatedNode node, Cluster cluster) {
        return new ObservedConsumer<>(consumer, node, cluster);
    }

    @Override
    public EntityType<?, E> type() {
        return consumer.type();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean receivesOldEvents() {
        return consumer.receivesOldEvents();
    }

    @Override
    protected void accept(E event, EventContext context) throws Exception {
        observe(event, (DeliveryContext) context);
    }

    @Override
    protected void deleted(EventContext context) throws Exception {
        observe(Tombstone.getDefaultInstance(), (DeliveryContext) context);
    }

    @Override
    protected void entityExpired(EventContext context) throws Exception {
        observe(Expiry.getDefaultInstance(), (DeliveryContext) context);
    }

    @Override
    protected void startedFromState(EventContext context) throws Exception {
        observe(EventsRemoved.getDefaultInstance(), (DeliveryContext) context);
    }

    private void observe(Message event, DeliveryContext context) throws Exception {
        var loop = cluster.loop();
        var delivered = new Delivered(name, new EntityName(type().name(), context.id()).text(), context.revision());
        loop.trace(() -> node + " delivers " + delivered);
        cluster.operator().onDelivery(delivered);
        if (receivesOldEvents()) cluster.checks().onDelivery(delivered);
        if (cluster.network().hasOutage()) {
            var outage = new Network.Fault("another system is down");
            if (loop.chance(50)) throw outage;
            var call = new CompletableFuture<Void>();
            context.await(call);
            node.after(loop.below(200), () -> cluster.threads().run(() -> call.completeExceptionally(outage)));
        }
        var unused = context.end().thenRun(() -> cluster.checks().onHandled(delivered, context, cluster.isUpdated()));
        consumer.deliver(event, context);
    }
}
