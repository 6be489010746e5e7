package dev.parvi.runtime.watch;

import static scala.jdk.javaapi.CollectionConverters.asJava;

import dev.parvi.runtime.watch.ReturnEvidence.Observation;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityChanged;
import org.apache.pekko.cluster.ClusterEvent.ReachableMember;
import org.apache.pekko.cluster.ClusterEvent.SeenChanged;
import org.apache.pekko.cluster.ClusterEvent.UnreachableMember;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;

/**
 * Restarts the split-brain resolver's waiting time when an unreachable node runs again.
 *
 * <p>Until all observers have heard from a returning node, it looks like a node with a broken link, and the resolver removes both ends of
 * such links. The resolver restarts its waiting time only when a node has become reachable for all observers. A node that returns just before the
 * decision would therefore take healthy nodes with it.
 */
public final class ReturnDetector extends AbstractActor {
    private static final String RESOLVER = "/system/cluster/core/daemon/downingProvider";

    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final ReturnEvidence<Address> evidence = new ReturnEvidence<>();

    private ReturnDetector() {}

    /** Starts the detector on the resolver's dispatcher, where requests cannot delay it. It stops with the actor system. */
    public static void start(ActorSystem system) {
        var dispatcher = Cluster.get(system).settings().UseDispatcher();
        system.actorOf(
                Props.create(ReturnDetector.class, ReturnDetector::new).withDispatcher(dispatcher),
                "parvi-return-detector");
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), ClusterDomainEvent.class);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(
                        UnreachableMember.class,
                        event -> evidence.onUnreachable(event.member().address()))
                .match(
                        ReachableMember.class,
                        event -> evidence.onReachableOrRemoved(event.member().address()))
                .match(
                        MemberRemoved.class,
                        event -> evidence.onReachableOrRemoved(event.member().address()))
                .match(SeenChanged.class, event -> {
                    if (evidence.onSeenBy(asJava(event.seenBy()))) restartWaitingTime();
                })
                .match(ReachabilityChanged.class, event -> {
                    if (evidence.onObservations(observations(event.reachability()))) restartWaitingTime();
                })
                .match(ClusterDomainEvent.class, other -> {})
                .build();
    }

    private static Set<Observation<Address>> observations(Reachability reachability) {
        return asJava(reachability.records()).stream()
                .filter(entry -> !reachability.isReachable(entry.observer(), entry.subject()))
                .map(entry -> new Observation<>(
                        entry.observer().address(), entry.subject().address()))
                .collect(Collectors.toSet());
    }

    /** The resolver waits again after each {@code MemberUp}. Repeating this node's event changes nothing else. */
    private void restartWaitingTime() {
        var self = cluster.selfMember();
        if (self.status().equals(MemberStatus.up()))
            getContext().actorSelection(RESOLVER).tell(new MemberUp(self), getSelf());
    }
}
