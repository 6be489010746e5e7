package dev.parvi.entity;

import dev.parvi.protobuf.EventCause;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.EventRecordOrBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Names the events of one command by their cause. After a restore, a repeated command stores its events at other revisions, but with the same names.
 * Other systems get keys that are made of these names. What a name contains must therefore never change. Not thread-safe.
 */
final class EventNames {
    private final EventCause.Builder cause = EventCause.newBuilder();
    private final Map<Integer, Integer> countsByKind = new HashMap<>(2);

    EventNames(EntityCommand command) {
        var origin = command.origin();
        cause.setKey(keyOf(command)).setMethod(command.method().name());
        // Events of several principals may share the key of a consumer.
        if (!origin.hasFinalOutcomes() || origin.isWebhook())
            cause.setOfClient(true).setPrincipal(command.principal());
        // Other senders number their commands. Their requests may contain a time, which differs in a repetition.
        if (!origin.hasFinalOutcomes() && command.causeKey().isEmpty())
            cause.setRequestDigest(RequestDigest.of(command.request()));
    }

    /** Returns whether a consumer's command without a cause key has named this event, which is its first. */
    static boolean isOfKey(EventRecord first, String key) {
        var cause = EventCause.newBuilder().setKey(KeySpelling.unquoted(key)).setMethod(first.getMethod());
        return first.getName()
                .equals(RequestDigest.of(
                        cause.setKind(kindOf(first)).setNumber(1).build()));
    }

    private static String keyOf(EntityCommand command) {
        if (OwnEvents.isCommand(command)) return Long.toString(command.expectedRevision());
        return KeySpelling.unquoted(command.causeKey().isEmpty() ? command.idempotencyKey() : command.causeKey());
    }

    /** Adds the name to the command's next event. A command without a key cannot be repeated, so its events get none. */
    void addTo(EventRecord.Builder event) {
        if (cause.getKey().isEmpty()) return;
        var kind = kindOf(event);
        cause.setKind(kind).setNumber(countsByKind.merge(kind, 1, Integer::sum));
        event.setName(RequestDigest.of(cause.build()));
    }

    /** A repetition may find another state, and store other events. Each kind is counted on its own, so that none gets the name of another. */
    private static int kindOf(EventRecordOrBuilder event) {
        try {
            return event.getPayload().newCodedInput().readTag();
        } catch (IOException impossible) {
            throw new UncheckedIOException("a serialized event begins with a tag", impossible);
        }
    }
}
