package dev.parvi.runtime;

import dev.parvi.sharding.allocation.Seniority;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;

/** Lets one node do work for which all nodes must declare the same. They announce what they declare as a cluster role with a prefix. */
record EqualReleases(Cluster cluster, String prefix) {
    /** Returns the role for these declarations, or none if there are none. */
    static List<String> roles(String prefix, Set<String> declared) {
        return declared.isEmpty() ? List.of() : List.of(prefix + Integer.toHexString(declared.hashCode()));
    }

    /** Two nodes may be chosen during a partition. */
    boolean isChosen() {
        return areEqual() && Seniority.choosesSelf(cluster);
    }

    boolean areEqual() {
        var own = declared(cluster.selfMember());
        for (var member : cluster.state().getMembers()) if (!declared(member).equals(own)) return false;
        return true;
    }

    private Set<String> declared(Member member) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(prefix))
                .collect(Collectors.toSet());
    }
}
