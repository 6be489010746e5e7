package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.CodeSubject;
import dev.parvi.core.membership.Observations;
import dev.parvi.core.membership.Pauses;
import dev.parvi.core.membership.Quorums;
import dev.parvi.core.membership.SuspectText;
import dev.parvi.core.membership.WorkCheck;
import dev.parvi.core.time.Moment;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.protobuf.Suspect;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the roster with Pekko's cluster. The id of a node is the unique number of its actor system. */
public final class NodeMembership extends MembershipThread {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMembership.class);
    private static final String ACTOR = "parvi-promises";
    private static final String ASK = "ask";
    private static final String GIVE = "give";

    private final ActorSystem system;
    private final Cluster cluster;
    private final Predicate<StoreMember> hasEnded;
    private final ActorRef promises;
    private final NodeWorksite worksite;
    private final WorkCheck work;
    private volatile @Nullable Seen seen;
    private volatile Supplier<Observations> observations = () -> Observations.NONE;
    private volatile Consumer<Eviction> onEvicted = eviction -> {};
    private volatile Supplier<Map<CodeSubject, Suspect.Cause>> dangerousCode = Map::of;
    private volatile Pauses pauses = Pauses.DEFAULT;

    private NodeMembership(
            ActorSystem system,
            EventStore store,
            StoreMember self,
            String name,
            Quorums quorums,
            Predicate<StoreMember> hasEnded) {
        super(store, self, name, quorums);
        this.system = system;
        this.cluster = Cluster.get(system);
        this.hasEnded = hasEnded;
        this.worksite = new NodeWorksite(system.dispatcher(), store);
        this.work = new WorkCheck(worksite, logs(), self.getId());
        this.promises = system.actorOf(
                Props.create(Promises.class, Promises::new)
                        .withDispatcher(cluster.settings().UseDispatcher()),
                ACTOR);
    }

    /** @param name the name of the cluster */
    public static NodeMembership start(
            ActorSystem system, EventStore store, String name, Quorums quorums, DataFolder folder) {
        var address = Cluster.get(system).selfUniqueAddress();
        var self = StoreMember.newBuilder()
                .setId(address.longUid())
                .setAddress(address.address().toString())
                .setFolder(folder.identity())
                .build();
        var started = new NodeMembership(system, store, self, name, quorums, folder::hasEnded);
        started.start();
        return started;
    }

    /** Connects the failure detector. Call it before the node joins. */
    public void watchWith(Supplier<Observations> detector, Consumer<Eviction> removal) {
        onEvicted = removal;
        observations = detector;
    }

    /** Lets loads that fail or hang raise a doubt whether this node can work. */
    public void watchLoads(Supplier<WorkCheck.Totals> loads) {
        worksite.countLoads(loads);
    }

    WorkCheck work() {
        return work;
    }

    /** Connects the code that this node runs. Call it before the node joins. */
    public void watchCode(Supplier<Map<CodeSubject, Suspect.Cause>> dangerous, Pauses ofQuarantines) {
        pauses = ofQuarantines;
        dangerousCode = dangerous;
    }

    @Override
    public Map<CodeSubject, Suspect.Cause> dangerousCode() {
        return dangerousCode.get();
    }

    @Override
    public Pauses quarantineLengths() {
        return pauses;
    }

    @Override
    public void onQuarantined(Suspect suspect) {
        LOG.warn("{}; parvi quarantine TYPE/ID --end ends that", SuspectText.quarantined(suspect, pauses.of(suspect)));
    }

    @Override
    public Observations observations() {
        return observations.get();
    }

    @Override
    public void onEvicted(Eviction eviction) {
        onEvicted.accept(eviction);
    }

    @Override
    public View view() {
        return seen().view;
    }

    private Seen seen() {
        var members = cluster.state().members();
        var last = seen;
        if (last != null && last.isOf(members)) return last;
        var others = new HashMap<Long, Address>();
        // A removed node is not among the members.
        var status = last == null || last.view.status() == Status.OUTSIDE ? Status.OUTSIDE : Status.DOWN;
        for (var each = members.iterator(); each.hasNext(); ) {
            var member = each.next();
            if (member.uniqueAddress().equals(cluster.selfUniqueAddress())) status = statusOf(member);
            else if (!member.status().equals(MemberStatus.down()))
                others.put(member.uniqueAddress().longUid(), member.address());
        }
        var now = new Seen(members, others, new View(status, Set.copyOf(others.keySet())));
        seen = now;
        return now;
    }

    private static Status statusOf(Member self) {
        var status = self.status();
        if (status.equals(MemberStatus.joining()) || status.equals(MemberStatus.weaklyUp())) return Status.OUTSIDE;
        return status.equals(MemberStatus.down()) ? Status.DOWN : Status.UP;
    }

    @Override
    public void askForPromise(long node, Moment time) {
        var address = seen().addresses.get(node);
        if (address != null) system.actorSelection(address + "/user/" + ACTOR).tell(message(ASK, time), promises);
    }

    /** A string needs no serializer. */
    private String message(String kind, Moment time) {
        return kind + " " + cluster.selfUniqueAddress().longUid() + " " + time.millis() + " " + time.uptime();
    }

    private void onMessage(String message, ActorRef sender) {
        var parts = message.split(" ", -1);
        var node = Long.parseLong(parts[1]);
        var time = Moment.ofUptime(Long.parseLong(parts[2]), Long.parseLong(parts[3]));
        if (parts[0].equals(GIVE)) membership().onPromised(node, time);
        else if (membership().promise(node)) sender.tell(message(GIVE, time), promises);
    }

    @Override
    public boolean hasEnded(StoreMember member) {
        return hasEnded.test(member);
    }

    @Override
    public void onExcluded(String reason) {
        LOG.warn("This node ends, because {}", reason);
        cluster.down(cluster.selfAddress());
        // A node that has not joined a cluster yet ignores that.
        var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterDowningReason());
    }

    /** The members as Pekko holds them, and what follows from them. */
    private record Seen(Object members, Map<Long, Address> addresses, View view) {
        /** Members are equal whatever their status, but each change makes a new set. */
        @SuppressWarnings("ReferenceEquality")
        boolean isOf(Object current) {
            return members == current;
        }
    }

    /** An answer goes to the sender of the request, whose reference is not valid for a later process at the same address. */
    private final class Promises extends AbstractActor {
        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(String.class, message -> {
                        var sender = getSender();
                        execute(() -> onMessage(message, sender));
                    })
                    .build();
        }
    }
}
