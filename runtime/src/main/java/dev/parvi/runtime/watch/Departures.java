package dev.parvi.runtime.watch;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;

/** Removes lost nodes from the cluster. */
final class Departures {
    private static final Collection<MemberStatus> LISTENING =
            List.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up(), MemberStatus.leaving());

    private Departures() {}

    /** Returns the other members that are expected to answer, in the order of their addresses. */
    static List<Member> candidates(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> LISTENING.contains(member.status()))
                .filter(member -> !member.uniqueAddress().equals(cluster.selfUniqueAddress()))
                .sorted(Member.ordering()::compare)
                .toList();
    }

    /** A quarantine proves that a node is unreachable, so the leader need not wait for the failure detector. */
    static void declare(Member member, ActorSystem system) {
        var unique = member.uniqueAddress();
        Cluster.get(system).down(unique.address());
        system.eventStream().publish(new QuarantinedEvent(new UniqueAddress(unique.address(), unique.longUid())));
    }

    /** Returns the {@link #candidates} in the order of their addresses, beginning after this node. */
    static List<Member> ring(Cluster cluster) {
        var others = candidates(cluster);
        var self = cluster.selfMember();
        var behind = others.stream().filter(other -> Member.ordering().compare(other, self) > 0);
        var before = others.stream().filter(other -> Member.ordering().compare(other, self) < 0);
        return Stream.concat(behind, before).toList();
    }
}
