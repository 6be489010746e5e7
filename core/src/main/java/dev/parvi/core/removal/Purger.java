package dev.parvi.core.removal;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import java.util.concurrent.CompletableFuture;

/**
 * The built-in consumer that removes the data of deleted and expired entities of one type, and what they have erased. It holds the event, like one that has failed, until no other
 * consumer needs the data. So operators see what delays a purge, and can force it.
 */
public final class Purger<E extends Message> extends EventConsumer<E> {
    private final EntityType<?, E> type;
    private final DeliveryStore store;

    public Purger(EntityType<?, E> type, DeliveryStore store) {
        this.type = type;
        this.store = store;
    }

    /** Returns whether the type needs a purger. */
    public static boolean isNeededFor(EntityType<?, ?> type) {
        return type.deletion().isPresent() || type.retention().isDeclared();
    }

    /** Returns the name of the purger of a type. Other consumers cannot have it. */
    public static String nameOf(EntityType<?, ?> type) {
        return ".purge-" + type.name();
    }

    /** Returns whether the owner of an entity with a stored tombstone can remove its events at once, because no consumer has to do with it. */
    public static CompletableFuture<Boolean> isUnused(
            DeliveryStore store, String entityType, String entity, long tombstone) {
        return new Purge(store, entityType, entity, tombstone).isUnused();
    }

    /** A purger receives only the events that make it remove something, so that no other event can hold it up. */
    public static boolean concerns(EventConsumer<?> consumer, Logs.Entry event) {
        return !(consumer instanceof Purger)
                || CommandPipeline.isTombstone(event.event())
                || OwnEvents.forgets(event.event(), event.revision());
    }

    @Override
    public EntityType<?, E> type() {
        return type;
    }

    @Override
    public String name() {
        return nameOf(type);
    }

    @Override
    protected void accept(E event, EventContext context) {
        entityExpired(context);
    }

    /** While an event is held, the later ones of its entity are read from the history, so this may be any event. */
    @Override
    protected void entityExpired(EventContext context) {
        var delivery = (DeliveryContext) context;
        var event = delivery.stored();
        if (OwnEvents.forgets(event.event(), event.revision()))
            context.await(new Erasure(store, event.log(), event.revision(), delivery.isForced()).run());
    }

    @Override
    protected void deleted(EventContext context) {
        var isForced = context instanceof DeliveryContext delivery && delivery.isForced();
        context.await(
                new Purge(store, type.name(), new EntityName(type.name(), context.id()).text(), context.revision())
                        .run(isForced));
    }
}
