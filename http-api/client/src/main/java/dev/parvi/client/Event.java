package dev.parvi.client;

import java.time.Instant;
import java.util.List;

/**
 * An event of an entity.
 *
 * @param id the id of the entity
 * @param revision the revision of the entity after this event
 * @param method the rpc that caused the event; empty if the event is hidden
 * @param traceparent the W3C trace context of the request that caused the event; empty if it was not traced, or if the event is hidden
 * @param value the event without private fields. No case is set if the event is hidden, or newer than the generated class of this program
 * @param isHidden whether the author of the entity hides the content of the event
 * @param isDeleted whether this is the last event of a deleted entity. No case is set then, and earlier events no longer exist
 * @param cursor the position in the events of a type after this event and all earlier ones. Empty for most events, and in the stream of one
 *     entity, which continues from a revision
 * @param unreadable fields that are missing from {@code value} because they have no JSON form, such as a time in the year 50000, with the
 *     reason. Usually empty
 * @param isExpired whether the idle entity returned to its initial state. No case is set then
 * @param followsRemoved whether the event before this one was removed. A subscriber that lacks it must start again from a query
 */
public record Event<E>(
        String id,
        long revision,
        Instant time,
        String method,
        String traceparent,
        E value,
        boolean isHidden,
        boolean isDeleted,
        String cursor,
        List<String> unreadable,
        boolean isExpired,
        boolean followsRemoved) {
    public Event {
        unreadable = List.copyOf(unreadable);
    }

    /** Creates an event of an entity without retention. */
    public Event(
            String id,
            long revision,
            Instant time,
            String method,
            String traceparent,
            E value,
            boolean isHidden,
            boolean isDeleted,
            String cursor,
            List<String> unreadable) {
        this(id, revision, time, method, traceparent, value, isHidden, isDeleted, cursor, unreadable, false, false);
    }

    /** Creates an event without unreadable fields. */
    public Event(
            String id,
            long revision,
            Instant time,
            String method,
            String traceparent,
            E value,
            boolean isHidden,
            boolean isDeleted,
            String cursor) {
        this(id, revision, time, method, traceparent, value, isHidden, isDeleted, cursor, List.of());
    }
}
