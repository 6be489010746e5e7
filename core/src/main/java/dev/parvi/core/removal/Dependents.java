package dev.parvi.core.removal;

import dev.parvi.core.logs.Logs;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.ShownRevision;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Who may still need the entries of a page: the progress of consumers and copies, as it was read.
 *
 * @param receivers the consumers that must have handled an event before it goes
 * @param backlogs lacks consumers that are no longer declared
 */
record Dependents(List<String> receivers, Map<Reader, Unhandled> backlogs, Copies copies) {
    /** A consumer with an entity whose events it gets. */
    record Reader(String consumer, String entity) {}

    /**
     * @param first the first event that is known to be unhandled, if any
     * @param unknown why any event may be unhandled, or an empty string
     */
    record Unhandled(@Nullable ShownRevision first, String unknown) {}

    /** Returns the receiver that has not handled the entity's events up to this place, as the end of a sentence, or an empty string. */
    String receiverOf(String entity, long place) {
        for (var consumer : receivers) {
            var obstacle = obstacle(new Reader(consumer, entity), place);
            if (!obstacle.isEmpty()) return obstacle;
        }
        return "";
    }

    /** Returns the same for the consumer that has sent the command of this entry. */
    String senderOf(Logs.Entry entry) {
        return causeOf(entry)
                .map(event -> obstacle(readerOf(event), new ShownRevision(event.revision()).place()))
                .orElse("");
    }

    /** A sender that has only learned of a deletion loses nothing, and must not be able to delay it. */
    static Optional<Origin.Event> causeOf(Logs.Entry entry) {
        var outcome = entry.event().getOutcome();
        return outcome.getRejection().getCode().equals(Rejection.Code.DELETED.name())
                ? Optional.empty()
                : Origin.of(outcome).event();
    }

    static Reader readerOf(Origin.Event event) {
        return new Reader(event.consumer(), event.entity());
    }

    String obstacle(Reader reader, long place) {
        var unhandled = backlogs.get(reader);
        return unhandled == null ? "" : obstacle(reader, unhandled, place);
    }

    static String obstacle(Reader reader, Unhandled unhandled, long place) {
        var reason = unhandled.first != null && unhandled.first.place() <= place
                ? "has not handled revision " + unhandled.first + " of " + reader.entity
                : unhandled.unknown;
        return reason.isEmpty() ? "" : "the consumer " + reader.consumer + ", which " + reason;
    }
}
