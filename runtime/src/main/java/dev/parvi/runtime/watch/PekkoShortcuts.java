package dev.parvi.runtime.watch;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;

/**
 * Changes three waiting times of Pekko, for which it has no public methods. A downing provider could delay the resolver, but Pekko refuses a node
 * with another provider than the cluster, so no rolling update could introduce it. {@code PekkoShortcutsIT} fails if a message loses its effect.
 */
final class PekkoShortcuts {
    /** Every node must confirm each change of a shard coordinator, with this actor. */
    static final String REPLICATOR = "/system/sharding/replicator";

    private static final String RESOLVER = "/system/cluster/core/daemon/downingProvider";

    private PekkoShortcuts() {}

    /** A quarantine proves that a node is unreachable, so the leader need not wait for missing heartbeats. */
    static void markUnreachable(ActorSystem system, Member member) {
        system.eventStream()
                .publish(new QuarantinedEvent(new UniqueAddress(
                        member.address(), member.uniqueAddress().longUid())));
    }

    /** The resolver waits again after each {@code MemberUp}. Repeating this node's event changes nothing else. */
    static void delayResolver(ActorSystem system) {
        var self = Cluster.get(system).selfMember();
        if (self.status().equals(MemberStatus.up()))
            system.actorSelection(RESOLVER).tell(new MemberUp(self), ActorRef.noSender());
    }

    /** Each child of the replicator waits for the nodes to confirm one request. After a timeout, its coordinator asks the remaining nodes. */
    static void endWaitsOfCoordinators(ActorSystem system) {
        system.actorSelection(REPLICATOR + "/*").tell(ReceiveTimeout.getInstance(), ActorRef.noSender());
    }
}
