package dev.parvi.runtime.cluster;

import dev.parvi.runtime.config.StartFailure;
import dev.parvi.sharding.ReleaseNumbers;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** Recognises the nodes of releases that cannot run beside this one. Of two such nodes, the one that has joined later must go. */
public final class OldReleases {
    /** A rolling update spans one release. */
    static final int OLDEST_ACCEPTED = ReleaseNumbers.CURRENT - 1;

    private OldReleases() {}

    /** Throws {@link StartFailure} if a node of such a release was in the cluster before this one. */
    public static void requireNoneIn(Cluster cluster) {
        for (var member : cluster.state().getMembers())
            if (isTooOld(member)
                    && !member.status().equals(MemberStatus.down())
                    && member.isOlderThan(cluster.selfMember()))
                throw StartFailure.of(StartFailure.Exit.JOIN, refusal(member, cluster) + ".");
    }

    static boolean isTooOld(Member member) {
        return ReleaseNumbers.of(member) < OLDEST_ACCEPTED;
    }

    static String refusal(Member old, Cluster cluster) {
        return "Node " + old.address() + " runs release " + (OLDEST_ACCEPTED - 1) + " of Parvi or an older one"
                + ", which cannot be in one cluster with release " + ReleaseNumbers.CURRENT + " on "
                + cluster.selfAddress()
                + ". Stop all nodes of one release before you start the other";
    }
}
