package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.persistence.EventStore;

/** Decides which logs of a store belong to a copy of it. */
public final class CopiedLogs {

    private static final int PAGE = 500;

    private CopiedLogs() {}

    /** Returns whether the id is that of an entity with this prefix, or of a log about one. */
    static boolean isCopied(String id, String prefix) {
        return DataKind.of(id).copy() == DataKind.Copy.ENTRIES
                && DataKind.entityOf(id).startsWith(prefix);
    }

    /** Returns what an entity adds to the totals. Users count their own entities and events, not the logs of Parvi. */
    static Totals counted(String id, Totals totals) {
        return DataKind.isEntity(id) ? totals : Totals.NONE;
    }

    /** Returns whether the store has anything that a copy with this prefix could contain. */
    public static boolean hasAny(EventStore store, String prefix) {
        var cursor = "";
        do {
            var at = cursor;
            var page = StoreRetries.get(() -> store.entities(prefix, at, PAGE));
            if (page.entities().stream()
                    .anyMatch(extent ->
                            isCopied(extent.entity(), prefix) && DataKind.of(extent.entity()) != DataKind.TOPICS))
                return true;
            cursor = page.next();
        } while (!cursor.isEmpty());
        return false;
    }
}
