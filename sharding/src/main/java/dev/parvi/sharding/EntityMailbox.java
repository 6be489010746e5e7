package dev.parvi.sharding;

import com.typesafe.config.Config;
import dev.parvi.entity.NotServing;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedDequeBasedMailbox;
import org.apache.pekko.dispatch.sysmsg.DeathWatchNotification;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * The mailbox of an entity. It acts for the actor while the code of the author blocks it.
 *
 * <p>It refuses commands at once, so that they occupy neither the heap nor the places of consumers. And it lets the shard move: Pekko waits until all
 * entities of a shard have stopped, serves none of them meanwhile, and cannot stop an actor that is running. So the mailbox reports the actor as
 * terminated. The <i>abandoned</i> actor must then store and answer nothing.
 */
@SuppressWarnings("serial")
final class EntityMailbox extends UnboundedDequeBasedMailbox.MessageQueue {
    static final String ID = "pekko.actor.entity-mailbox";

    private static final String BUSY = "the code of the entity has not returned yet";
    private static final long NEVER = Long.MIN_VALUE;

    private volatile long refusesFromNanos = NEVER;
    private volatile @Nullable ActorRef stopper;
    private volatile @Nullable EntityActor<?, ?> owner;
    private volatile boolean isAbandoned;

    static EntityMailbox attach(EntityActor<?, ?> actor, ActorContext context) {
        var mailbox = (EntityMailbox) ((ActorCell) context).mailbox().messageQueue();
        mailbox.owner = actor;
        return mailbox;
    }

    /** @param patienceNanos how long commands may still queue behind the code */
    void onCodeBegun(long patienceNanos) {
        refusesFromNanos = System.nanoTime() + patienceNanos;
    }

    void onCodeEnded() {
        if (!isAbandoned) refusesFromNanos = NEVER;
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
        if (envelope.message() instanceof TimedCommand timed && refusesAt(timed.atNanos())) {
            var caller = timed.caller();
            if (caller != null) caller.accept(new NotServing(BUSY));
            else envelope.sender().tell(EntityReply.to(timed.command(), new NotServing(BUSY)), receiver);
            return;
        }
        if (envelope.message() instanceof EntityStop) {
            stopper = envelope.sender();
            if (isAbandoned) reportTerminated(receiver, envelope.sender());
        }
        super.enqueue(receiver, envelope);
    }

    private boolean refusesAt(long nanos) {
        var from = refusesFromNanos;
        return from != NEVER && nanos - from >= 0;
    }

    boolean isStopAwaited() {
        return stopper != null;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Call it only while the code runs. */
    void abandon() {
        isAbandoned = true;
        var actor = owner;
        if (actor == null) return;
        actor.onAbandoned();
        reportTerminated(actor.getSelf(), actor.getContext().getParent());
        reportTerminated(actor.getSelf(), stopper);
    }

    private static void reportTerminated(ActorRef actor, @Nullable ActorRef to) {
        if (to instanceof InternalActorRef watcher)
            watcher.sendSystemMessage(new DeathWatchNotification(actor, true, false));
    }

    /** Pekko instantiates this class by its name in the configuration. */
    static final class Type implements MailboxType, ProducesMessageQueue<EntityMailbox> {
        @SuppressWarnings("UnusedVariable")
        Type(ActorSystem.Settings settings, Config config) {}

        @Override
        public org.apache.pekko.dispatch.MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
            return new EntityMailbox();
        }
    }
}
