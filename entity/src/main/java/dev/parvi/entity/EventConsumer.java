package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.protobuf.ConsumerNames;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.protobuf.threads.ThreadRole;

/**
 * The base class of all generated consumer classes. A consumer receives each stored event of one entity type, in order for each entity, and
 * reacts to it: it sends commands to other entities, or calls other systems.
 *
 * <p>Each event is delivered at least once. Commands that are sent through the {@link EventContext} take effect exactly once. One instance
 * handles the events of many entities on many threads, so it must not keep any state.
 *
 * <p>Extend the generated class, not this one. The build lists your class in {@code META-INF/services/dev.parvi.entity.EventConsumer}.
 *
 * <p>An event usually arrives within milliseconds. If a message between nodes is lost, it takes up to a second, or about five seconds on Cassandra.
 *
 * <p>When a node joins or stops, the workers of a consumer can move to other nodes. A worker first finishes its running deliveries, so one slow
 * delivery delays all its events and scheduled commands. A delivery that is still running after 15 seconds is repeated on the new node.
 *
 * <p>A worker can have held events for about 20,000 entities. Beyond that, all its other entities wait too.
 *
 * @param <E> the event message
 */
public abstract class EventConsumer<E extends Message> {
    /** Returns the definition of the entity type from the {@code .proto} file. */
    public abstract EntityType<?, E> type();

    /**
     * Returns the name under which the store keeps the position of this consumer. The default is the name of the class in kebab-case. A
     * consumer with a new name starts from the beginning, so return the old name after you rename the class.
     *
     * <p>The scheduled commands of a removed consumer are not sent, but stay in the store with its position. A node therefore refuses a later release
     * that has a consumer of that name again. To let the consumer continue and send those commands, add its entity type to
     * {@code parvi.node.accepted-changes} for one start.
     *
     * <p>The build misses a renamed consumer if its name is computed, or if its entity is in another project. A starting node still detects it.
     */
    public String name() {
        return ConsumerNames.ofClass(getClass().getSimpleName());
    }

    /**
     * Returns whether a new consumer also receives the events that were stored before it started for the first time. In any case, it receives
     * every event that is acknowledged after the first node that has it is ready.
     */
    public boolean receivesOldEvents() {
        return true;
    }

    /** Calls the consumer's method for this event. Throws if this release does not know the event. */
    protected abstract void accept(E event, EventContext context) throws Exception;

    /** Reacts to the permanent deletion of an entity. */
    protected void deleted(EventContext context) throws Exception {}

    /** Reacts to the expiry of an idle entity. Its state is the initial one again, and its id may get further events. */
    protected void entityExpired(EventContext context) throws Exception {}

    /**
     * Stands for the events of an entity up to {@link EventContext#revision}, because the first of them were removed before this consumer was
     * added or reset. {@link EventContext#state} is their result. Commands, timers and steps take effect only if the consumer has had none for
     * this entity before.
     *
     * <p>If a consumer does not override this method, such an entity is held. Override it with an empty body if the events do not matter.
     *
     * <p>After a reset, the consumer may already have done such work for this entity. Parvi then ends this method at its first command or step that
     * was not recorded before, so write to a read model first.
     */
    protected void startedFromState(EventContext context) throws Exception {}

    /**
     * Delivers an event of {@link #type}, or one of Parvi's own, such as the {@link Tombstone} of a deleted entity. Called by Parvi.
     *
     * @hidden
     */
    public final void deliver(Message event, EventContext context) throws Exception {
        try (var ignored = ContextLoader.of(getClass());
                var marked = ThreadRole.CONSUMER.enter()) {
            if (event instanceof Tombstone) deleted(context);
            else if (event instanceof Expiry) entityExpired(context);
            else if (event instanceof EventsRemoved) startedFromState(context);
            else if (!(event instanceof IdleEntity)) accept(cast(event), context);
        }
    }

    @SuppressWarnings("unchecked")
    private E cast(Message event) {
        return (E) type().event().getClass().cast(event);
    }
}
