package dev.parvi.sharding;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;

/** Finds out whether a cluster can use something that earlier releases lack. A node announces it with a role. */
public final class MemberRoles {
    /** The role of a node whose consumers take their keys from the names of events. Others would give such an event a second key. */
    public static final String EVENT_NAMES = "event-names";

    /** The role of a node whose consumers shorten the keys that do not fit into a header. Others would give such an event a second key. */
    public static final String SHORT_KEYS = "short-keys";

    /** The role of a node that reads the journals of processes. */
    public static final String JOURNAL = "process-journal";

    /** The role of a node that reads indexes with more partitions than they began with. */
    public static final String WIDE_INDEXES = "wide-indexes";

    private MemberRoles() {}

    /** Returns whether every member has the role, also those that are joining or leaving. Thread-safe. */
    public static boolean allHave(ActorSystem system, String role) {
        return Cluster.get(system).state().members().forall(member -> member.hasRole(role));
    }
}
