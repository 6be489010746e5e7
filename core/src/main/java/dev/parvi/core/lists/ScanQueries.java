package dev.parvi.core.lists;

import dev.parvi.entity.Alarms;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.OwnEvents;

/** Recognizes the calls that visit each entity of a list or a type once, and so are no sign that the entity is in use. */
public final class ScanQueries {
    /** A query has no events to name, so its cause key is free, and nodes of each release pass it on. */
    private static final String MARK = "list";

    private ScanQueries() {}

    public static EntityCommand mark(EntityCommand query) {
        return query.withCauseKey(MARK);
    }

    public static boolean isScan(EntityCommand call) {
        return call.method().isQuery()
                ? call.causeKey().equals(MARK)
                : OwnEvents.isCommand(call) || Alarms.isCommand(call);
    }
}
