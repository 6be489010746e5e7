package dev.parvi.core.copy;

import dev.parvi.core.ownership.Roster;
import dev.parvi.core.removal.EntityLogs;
import dev.parvi.persistence.ClusterClaim;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import java.util.Set;

/** Decides which logs of a store belong to a copy of it. */
public final class CopiedLogs {
    private static final Set<String> OF_ONE_STORE = Set.of(
            ClusterClaim.ENTITY,
            Roster.LOG,
            StoredRole.LOG,
            Spool.LOG,
            EventStore.SCHEMAS,
            EventStore.RPCS,
            EventStore.CONSUMER_CATALOG,
            EventStore.INDEXES);

    /** The start of the names of Parvi's own logs. */
    static final String OWN = ".";

    private static final int PAGE = 500;

    private CopiedLogs() {}

    /** Returns whether the id is that of an entity with this prefix, or of a log about one. */
    static boolean isCopied(String id, String prefix) {
        return !isOfOneStore(id) && EntityLogs.entityOf(id).startsWith(prefix);
    }

    /** Returns what an entity adds to the totals. Users count their own entities and events, not the logs of Parvi. */
    static Totals counted(String id, Totals totals) {
        return isOfOneStore(id) || !EntityLogs.entityOf(id).equals(id) ? Totals.NONE : totals;
    }

    /** Returns whether the store has anything that a copy with this prefix could contain. */
    public static boolean hasAny(EventStore store, String prefix) {
        var cursor = "";
        do {
            var at = cursor;
            var page = StoreRetries.get(() -> store.entities(prefix, at, PAGE));
            if (page.entities().stream().anyMatch(extent -> isCopied(extent.entity(), prefix))) return true;
            cursor = page.next();
        } while (!cursor.isEmpty());
        return false;
    }

    /** Returns whether the log is valid only in its store, such as the owner or a position in the change feed. */
    private static boolean isOfOneStore(String id) {
        return OF_ONE_STORE.contains(id) || id.startsWith(EventStore.CONSUMERS);
    }
}
