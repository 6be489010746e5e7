package dev.parvi.sharding.allocation;

import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * The rule for all work that a single node does: the oldest member that is up does it. Pekko places the shard coordinators there too. Two nodes
 * may be chosen for a moment, so the store must decide between their writes.
 */
public final class Seniority {
    private Seniority() {}

    /** Returns the members that are up, with the oldest first. */
    public static Stream<Member> order(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> member.status().equals(MemberStatus.up()))
                .sorted(Member.ageOrdering());
    }

    public static boolean choosesSelf(Cluster cluster) {
        return choosesSelf(cluster, any -> true);
    }

    /** @param isAble whether a member can do the work */
    public static boolean choosesSelf(Cluster cluster, Predicate<Member> isAble) {
        return cluster.selfMember().status().equals(MemberStatus.up())
                && order(cluster)
                        .filter(isAble)
                        .limit(1)
                        .anyMatch(oldest -> oldest.uniqueAddress().equals(cluster.selfUniqueAddress()));
    }
}
