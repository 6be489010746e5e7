package dev.parvi.testkit.simulation.nodes;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.testkit.simulation.checks.Delivered;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.memory.WrappedConsumer;
import java.util.concurrent.CompletableFuture;

/** Reports the deliveries of a consumer to the checks, and lets some of them fail before or during their commands. */
final class ObservedConsumer<E extends Message> extends WrappedConsumer<E> {
    private final SimulatedNode node;
    private final Cluster cluster;

    ObservedConsumer(EventConsumer<E> consumer, SimulatedNode node, Cluster cluster) {
        super(consumer, consumer.name());
        this.node = node;
        this.cluster = cluster;
    }

    @Override
    public void handle(Message event, DeliveryContext context) throws Exception {
        var loop = cluster.loop();
        var delivered = new Delivered(
                name(),
                new EntityName(type().name(), context.id()).text(),
                new ShownRevision(context.revision()).place());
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
        var unused = context.end().thenRun(() -> cluster.checks().onHandled(delivered, context, cluster.mayDiffer()));
        super.handle(event, context);
    }
}
