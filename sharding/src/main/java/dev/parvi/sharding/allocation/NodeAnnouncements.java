package dev.parvi.sharding.allocation;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardCoordinator;

/**
 * Tracks the nodes that have announced that they will leave, or that they warm up. A node repeats its announcement to all current members. An
 * announcement expires if it is not repeated, because another node may have taken the address.
 */
public final class NodeAnnouncements implements Extension {
    private static final AbstractExtensionId<NodeAnnouncements> ID = new AbstractExtensionId<>() {
        @Override
        public NodeAnnouncements createExtension(ExtendedActorSystem system) {
            return new NodeAnnouncements(system);
        }
    };

    private static final String ACTOR = "parvi-leaving";
    private static final String LEAVING = "leaving";
    private static final String WARMING_UP = "warming-up";
    private static final Duration ANNOUNCE_EVERY = Duration.ofMillis(250);
    private static final Move MOVE = new Move();
    private static final Duration MOVE_EVERY = Duration.ofMillis(50);
    private static final String COORDINATOR = "Coordinator/singleton/coordinator";
    private static final String COORDINATORS = "/system/sharding/*" + COORDINATOR;
    private static final Object REBALANCE = rebalanceTick();
    private static final long EXPIRY_NANOS = Duration.ofSeconds(3).toNanos();

    private final Cluster cluster;
    private final Map<Address, Long> announcedNanos = new ConcurrentHashMap<>();
    private final ActorRef actor;
    private volatile long warmUpNanos = System.nanoTime() - EXPIRY_NANOS;

    private NodeAnnouncements(ActorSystem system) {
        this.cluster = Cluster.get(system);
        this.actor = system.actorOf(Props.create(Announcer.class, () -> new Announcer(this)), ACTOR);
    }

    /** Pekko has no public way to start a round of rebalancing. This is the message of its timer. */
    private static Object rebalanceTick() {
        try {
            var type = Class.forName(ShardCoordinator.class.getName() + "$RebalanceTick$");
            return Objects.requireNonNull(type.getField("MODULE$").get(null));
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of Pekko Cluster Sharding is not supported", changed);
        }
    }

    /** Pekko has no public way to ask for the locations of all shards. A coordinator sends them in reply to each registration of a region. */
    private static Object registration(ActorRef region) {
        try {
            return Class.forName(ShardCoordinator.class.getName() + "$Internal$Register")
                    .getConstructor(ActorRef.class)
                    .newInstance(region);
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of Pekko Cluster Sharding is not supported", changed);
        }
    }

    /** Returns the instance of this actor system. It receives announcements from the first call on. */
    public static NodeAnnouncements of(ActorSystem system) {
        return ID.get(system);
    }

    /** Starts to announce that this node will leave. */
    public void announceLeaving() {
        actor.tell(new Announce(LEAVING, () -> true), ActorRef.noSender());
    }

    /** Announces that this node warms up, for as long as the condition holds. */
    public void announceWarmUp(BooleanSupplier goesOn) {
        actor.tell(new Announce(WARMING_UP, goesOn), ActorRef.noSender());
    }

    boolean isAnyoneWarmingUp() {
        return System.nanoTime() - warmUpNanos < EXPIRY_NANOS;
    }

    /** Returns whether this actor runs on a node that will leave. */
    boolean isLeaving(ActorRef region) {
        return isLeaving(region.path().address());
    }

    /**
     * Returns the member on which this actor runs. Returns empty if its node is not a member, or if this node does not know the member yet.
     */
    Optional<Member> member(ActorRef region) {
        var address = whole(region.path().address());
        for (var member : cluster.state().getMembers())
            if (member.address().equals(address)) return Optional.of(member);
        return Optional.empty();
    }

    /** Returns whether any node will leave, even if its regions have already stopped. */
    boolean isAnyoneLeaving() {
        return announcedNanos.keySet().stream().anyMatch(this::isLeaving);
    }

    /** Returns whether another node can take shards. */
    boolean isAnyoneStaying() {
        for (var member : cluster.state().getMembers())
            if (member.status().equals(MemberStatus.up())
                    && !member.address().equals(cluster.selfAddress())
                    && !isLeaving(member.address())) return true;
        return false;
    }

    private boolean isLeaving(Address address) {
        var announced = announcedNanos.get(whole(address));
        return announced != null && System.nanoTime() - announced < EXPIRY_NANOS;
    }

    private void onAnnounced(Address address) {
        announcedNanos.put(whole(address), System.nanoTime());
    }

    /** Returns the full address. Local actors have an address without a host. */
    private Address whole(Address address) {
        return address.hasLocalScope() ? cluster.selfAddress() : address;
    }

    private record Announce(String word, BooleanSupplier goesOn) {}

    private record Move() {}

    /** Sends and receives the announcements. */
    private static final class Announcer extends AbstractActorWithTimers {
        private final NodeAnnouncements nodes;

        Announcer(NodeAnnouncements nodes) {
            this.nodes = nodes;
        }

        @Override
        public void preStart() {
            nodes.cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberLeft.class);
        }

        @Override
        public void postStop() {
            nodes.cluster.unsubscribe(getSelf());
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Announce.class, this::announceToAll)
                    .matchEquals(WARMING_UP, word -> nodes.warmUpNanos = System.nanoTime())
                    .matchEquals(LEAVING, word -> onAnnounced(getSender().path().address()))
                    .match(Move.class, move -> moveShards())
                    .match(ClusterEvent.MemberLeft.class, left -> locateShards(left.member()))
                    .build();
        }

        /** Coordinators on the leaving node still answer, because they stop only after all members have seen its new status. */
        private void locateShards(Member leaving) {
            if (nodes.isLeaving(nodes.cluster.selfAddress())) return;
            var sharding = ClusterSharding.get(getContext().getSystem());
            for (var type : sharding.getShardTypeNames()) {
                var region = sharding.shardRegion(type);
                getContext()
                        .actorSelection(region.path().toStringWithAddress(leaving.address()) + COORDINATOR)
                        .tell(registration(region), region);
            }
        }

        private void onAnnounced(Address node) {
            nodes.onAnnounced(node);
            if (!getTimers().isTimerActive(MOVE)) moveShards();
        }

        /** The coordinators of this node would call their strategies only every ten seconds. */
        private void moveShards() {
            nodes.announcedNanos.keySet().removeIf(node -> !nodes.isLeaving(node));
            if (nodes.announcedNanos.isEmpty()) return;
            getContext().actorSelection(COORDINATORS).tell(REBALANCE, ActorRef.noSender());
            getTimers().startSingleTimer(MOVE, MOVE, MOVE_EVERY);
        }

        private void announceToAll(Announce announce) {
            if (!announce.goesOn().getAsBoolean()) return;
            nodes.cluster.state().getMembers().forEach(member -> announce(member, announce.word()));
            getTimers().startSingleTimer(announce.word(), announce, ANNOUNCE_EVERY);
        }

        private void announce(Member member, String word) {
            var path = new RootActorPath(member.address(), "/").child("user").child(ACTOR);
            getContext().actorSelection(path).tell(word, getSelf());
        }
    }
}
