package dev.parvi.runtime.consumers;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.japi.pf.FI;

/** Exchanges messages with the inboxes of the same name on other nodes. A message may be lost. Thread-safe. */
final class Inbox<M extends Message> implements AutoCloseable {
    private final ActorSystem system;
    private final Address self;
    private final Consumer<M> receiver;
    private final ActorRef actor;

    /** @param receiver gets the messages for this node, on any thread */
    Inbox(ActorSystem system, String name, Parser<M> parser, Consumer<M> receiver) {
        this.system = system;
        this.self = Cluster.get(system).selfAddress();
        this.receiver = receiver;
        this.actor = system.actorOf(
                Props.create(Receiver.class, () -> new Receiver(bytes -> receiver.accept(parser.parseFrom(bytes)))),
                name);
    }

    void send(Address node, M message) {
        if (self.equals(node)) receiver.accept(message);
        else
            system.actorSelection(new RootActorPath(node, "/")
                            .child("user")
                            .child(actor.path().name()))
                    .tell(message.toByteArray(), ActorRef.noSender());
    }

    @Override
    public void close() {
        actor.tell(PoisonPill.getInstance(), ActorRef.noSender());
    }

    private static final class Receiver extends AbstractActor {
        private final FI.UnitApply<byte[]> onMessage;

        Receiver(FI.UnitApply<byte[]> onMessage) {
            this.onMessage = onMessage;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().match(byte[].class, onMessage).build();
        }
    }
}
