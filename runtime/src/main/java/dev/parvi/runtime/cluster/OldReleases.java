package dev.parvi.runtime.cluster;

import dev.parvi.runtime.config.StartFailure;
import java.util.List;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** Recognises the nodes of releases that cannot run beside this one. Of two such nodes, the one that has joined later must go. */
public final class OldReleases {
    /**
     * The roles that the oldest accepted release announces, and that earlier ones lack in part. This node must announce them too: beside a member
     * without them, that release returns to earlier keys and stored forms.
     */
    public static final List<String> ROLES =
            List.of("short-keys", "early-delivery", "event-names", "process-journal", "wide-indexes", "limits");

    static final String OLDEST_ACCEPTED = "release 5 (d641824)";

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
        return !member.getRoles().containsAll(ROLES);
    }

    static String refusal(Member old, Cluster cluster) {
        return "Node " + old.address() + " is older than " + OLDEST_ACCEPTED
                + ", which cannot be in one cluster with the release of " + cluster.selfAddress()
                + ". Stop all nodes of one release before you start the other";
    }
}
