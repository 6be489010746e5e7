package dev.parvi.http.streams;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import java.util.Set;

/**
 * The parameters of a request for events.
 *
 * @param id the entity; empty for all entities of the type
 * @param after the revision after which the events of the entity start
 * @param cursor the cursor after which the events of the type start; empty for all events
 * @param limit the maximum number of events on the page
 * @param beginsWithSnapshot true if a stream starts with a snapshot of the entity, followed by the events after it
 */
public record HistoryQuery(
        EntityType<?, ?> type, String id, long after, String cursor, int limit, boolean beginsWithSnapshot) {
    /** The name of the parameter for {@link #beginsWithSnapshot}. */
    public static final String SNAPSHOT = "snapshot";

    private static final String AFTER = "after";
    private static final Set<String> ENTITY_PARAMETERS = Set.of(AFTER, "limit", SNAPSHOT);
    private static final Set<String> TYPE_PARAMETERS = Set.of("cursor", "limit");

    /**
     * Parses the parameters of a request. Throws a {@link Rejection} that names an invalid parameter.
     *
     * @param id empty for all entities of the type
     * @param query the raw query string; empty if there is none
     * @param lastEventId the header of a reconnecting client; it overrides the parameters
     */
    public static HistoryQuery of(EntityType<?, ?> type, String id, String query, String lastEventId) {
        var isFeed = id.isEmpty();
        var parameters = Parameters.of(query, isFeed ? TYPE_PARAMETERS : ENTITY_PARAMETERS, "a history");
        var limit = parameters.limit();
        if (isFeed) {
            var cursor = lastEventId.isEmpty() ? parameters.text("cursor") : lastEventId;
            return new HistoryQuery(type, id, 0, cursor, limit, false);
        }
        var wantsSnapshot = parameters.flag(SNAPSHOT);
        if (wantsSnapshot && parameters.has(AFTER))
            throw Parameters.invalid(SNAPSHOT, "continues after its own revision: remove the parameter after");
        if (lastEventId.isEmpty())
            return new HistoryQuery(type, id, parameters.number(AFTER, 0), "", limit, wantsSnapshot);
        return new HistoryQuery(type, id, Parameters.number("Last-Event-ID", lastEventId), "", limit, false);
    }

    /** Returns whether the client needs only new events of the type. */
    public boolean beginsNow() {
        return cursor.equals("now");
    }

    HistoryQuery withCursor(String other) {
        return new HistoryQuery(type, id, after, other, limit, beginsWithSnapshot);
    }

    /** Returns whether the request is for all entities of the type. */
    public boolean isFeed() {
        return id.isEmpty();
    }
}
