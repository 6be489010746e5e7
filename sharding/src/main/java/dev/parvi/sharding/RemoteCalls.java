package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.sharding.threads.NodeThreads;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands straight to the node that last answered for their shard, many in one message, and serves those of other nodes. What is
 * known about a shard is only a guess: the receiver treats a command like one of its own callers. This class is thread-safe.
 */
final class RemoteCalls {
    private static final String INBOX = "parvi-calls";

    private final ActorSystem system;
    private final EntityMessages places;
    private final Local local;
    private final Map<String, AtomicReferenceArray<@Nullable NodeLink>> owners = new ConcurrentHashMap<>();
    private final Map<Long, Attempt> open = new ConcurrentHashMap<>();

    /** Starts at random, so that a reply to an earlier process with the same address matches no command. */
    private final AtomicLong numbers = new AtomicLong(new SecureRandom().nextLong());

    /** The other nodes that are up and reachable, by address. */
    private final Map<String, NodeLink> links = new ConcurrentHashMap<>();

    /** The part of this node that runs commands and completes attempts. Its methods must be quick. */
    interface Local {
        /** Runs a command of another node. The receiver may never be called. */
        void serve(EntityCommand command, Receiver receiver);

        void onReply(Attempt attempt, EntityReply reply);
    }

    interface Receiver {
        void accept(EntityReply reply, boolean isElsewhere);
    }

    RemoteCalls(ActorSystem system, EntityMessages places, Local local) {
        this.system = system;
        this.places = places;
        this.local = local;
    }

    /** Starts to follow the members of the cluster and to accept their batches. */
    void listen() {
        system.actorOf(Props.create(Inbox.class, Inbox::new), INBOX);
    }

    /** Records the node that has answered a command through the shard region. */
    void learn(EntityCommand command, EntityReply reply) {
        if (isFailure(reply.outcome())) return;
        var link = links.get(reply.node());
        if (link != null) ownersOf(command.type().name()).set(places.shardNumber(command.id()), link);
    }

    /** Returns a name that does not reveal the address. */
    static String nameOf(Address node) {
        return Integer.toHexString(node.toString().hashCode());
    }

    /** Returns the name of the other node that has last answered for the shard of this entity, or an empty string. */
    String ownerOf(String type, String id) {
        var link = ownersOf(type).get(places.shardNumber(id));
        return link == null || link.isClosed() ? "" : link.node();
    }

    /** Returns false if the owner is not known. The command must then go through the shard region. */
    boolean send(Attempt attempt) {
        var command = attempt.command();
        var link = ownersOf(command.type().name()).get(places.shardNumber(command.id()));
        if (link == null || link.isClosed()) return false;
        Long number = numbers.incrementAndGet();
        open.put(number, attempt);
        var unused = attempt.answer().whenComplete((outcome, failure) -> {
            if (open.remove(number) != null) forget(command);
        });
        link.send(new CallBatch.Item(number, command));
        return true;
    }

    private void onReply(CallBatch.Item item, EntityReply reply) {
        var attempt = open.remove(item.number());
        if (attempt == null) return;
        if (item.isElsewhere() || isFailure(reply.outcome())) forget(attempt.command());
        local.onReply(attempt, reply);
    }

    private void forget(EntityCommand command) {
        ownersOf(command.type().name()).set(places.shardNumber(command.id()), null);
    }

    private AtomicReferenceArray<@Nullable NodeLink> ownersOf(String type) {
        var known = owners.get(type);
        return known != null
                ? known
                : owners.computeIfAbsent(type, first -> new AtomicReferenceArray<>(places.shards()));
    }

    private static boolean isFailure(CommandOutcome outcome) {
        return outcome instanceof NotServing || outcome instanceof OutcomeUnknown;
    }

    private final class Inbox extends AbstractActor {
        private final Cluster cluster = Cluster.get(system);
        private final Set<Address> unreachable = new HashSet<>();

        @Override
        public void preStart() {
            cluster.subscribe(
                    getSelf(),
                    ClusterEvent.initialStateAsEvents(),
                    ClusterEvent.MemberEvent.class,
                    ClusterEvent.ReachabilityEvent.class);
        }

        @Override
        public void postStop() {
            cluster.unsubscribe(getSelf());
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(CallBatch.class, this::onBatch)
                    .match(ClusterEvent.MemberEvent.class, event -> onMember(event.member()))
                    .match(ClusterEvent.ReachabilityEvent.class, this::onReachability)
                    .build();
        }

        private void onReachability(ClusterEvent.ReachabilityEvent event) {
            var address = event.member().address();
            if (event instanceof ClusterEvent.UnreachableMember) unreachable.add(address);
            else unreachable.remove(address);
            onMember(event.member());
        }

        private void onMember(Member member) {
            var address = member.address();
            if (member.status().equals(MemberStatus.removed())) unreachable.remove(address);
            if (address.equals(cluster.selfAddress())) return;
            if (member.status().equals(MemberStatus.up()) && !unreachable.contains(address)) {
                var path = getSelf().path().toStringWithAddress(address);
                links.computeIfAbsent(
                        address.toString(),
                        any -> link(((ExtendedActorSystem) system).provider().resolveActorRef(path)));
            } else {
                var link = links.remove(address.toString());
                if (link != null) link.close();
            }
        }

        private NodeLink link(ActorRef inbox) {
            var self = getSelf();
            return new NodeLink(
                    nameOf(inbox.path().address()),
                    task -> NodeThreads.executeLast(system.dispatcher(), task),
                    batch -> inbox.tell(batch, self));
        }

        private void onBatch(CallBatch batch) {
            var known = links.get(getSender().path().address().toString());
            var back = known == null ? link(getSender()) : known;
            for (var item : batch.items()) {
                Receiver receiver =
                        (reply, isElsewhere) -> back.send(new CallBatch.Item(item.number(), reply, isElsewhere));
                if (item.message() instanceof EntityReply reply) onReply(item, reply);
                else if (item.message() instanceof EntityCommand command) local.serve(command, receiver);
                // Only the owner can tell whether the method exists, and this node may not be the owner.
                else if (item.message() instanceof UnreadableCommand command)
                    receiver.accept(
                            new EntityReply(command.type(), command.id(), command.method(), EntityMoves.REFUSAL), true);
            }
        }
    }
}
