package dev.parvi.sharding;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;

/** The releases of Parvi that the members run. A node announces its number as a cluster role, so others have it from the join on. */
public final class ReleaseNumbers {
    public static final int CURRENT = 7;

    /** The result for release 5 and all before it. */
    private static final int BEFORE_6 = 5;

    private static final String PREFIX = "parvi-release-";
    private static final Pattern NUMBERED = Pattern.compile(PREFIX + "\\d{1,9}");

    /** Nodes of release 6 announce these instead of a number. They refuse a member that lacks one, or treat it as a node of release 5. */
    private static final List<String> ROLES_OF_6 = List.of(
            "short-keys", "early-delivery", "event-names", "process-journal", "wide-indexes", "limits", "input-keys");

    private ReleaseNumbers() {}

    /** Returns the roles by which this node announces its release. */
    public static List<String> roles() {
        return Stream.concat(Stream.of(PREFIX + CURRENT), ROLES_OF_6.stream()).toList();
    }

    /** Returns whether each member runs this release or a later one. A node counts from its join until its removal. */
    public static boolean allAtLeast(Cluster cluster, int release) {
        return cluster.state().members().forall(member -> of(member) >= release);
    }

    /** Returns the release of the member, or 5 if it is older than that. */
    public static int of(Member member) {
        return announcedBy(member.getRoles());
    }

    static int announcedBy(Set<String> roles) {
        for (var role : roles)
            if (NUMBERED.matcher(role).matches()) return Integer.parseInt(role.substring(PREFIX.length()));
        return roles.containsAll(ROLES_OF_6) ? 6 : BEFORE_6;
    }
}
