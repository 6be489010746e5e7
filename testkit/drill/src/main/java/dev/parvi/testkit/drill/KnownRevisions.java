package dev.parvi.testkit.drill;

import dev.parvi.testkit.history.History;
import dev.parvi.testkit.history.Operation;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Records when clients received each revision of an entity. The clients' clock is correct, while those of nodes may be wrong. */
final class KnownRevisions {
    private final Map<String, TreeMap<Long, Instant>> times = new HashMap<>();
    private final Map<String, TreeMap<Long, Instant>> sent = new HashMap<>();

    static KnownRevisions of(History history) {
        var known = new KnownRevisions();
        var begun = Instant.now().minusNanos(history.nowNanos());
        for (var operation : history.operations()) {
            if (operation.revision() > 0)
                known.add(operation.entity(), operation.revision(), begun.plusNanos(operation.endedNanos()));
            if (operation.end() == Operation.End.ACKNOWLEDGED)
                known.addSent(operation.entity(), operation.revision(), begun.plusNanos(operation.begunNanos()));
        }
        return known;
    }

    /** Records an answer with this revision. */
    void add(String entity, long revision, Instant time) {
        times.computeIfAbsent(entity, first -> new TreeMap<>())
                .merge(revision, time, (one, other) -> one.isBefore(other) ? one : other);
    }

    /** Records when the command was sent that was stored at this revision. */
    void addSent(String entity, long revision, Instant time) {
        sent.computeIfAbsent(entity, first -> new TreeMap<>()).put(revision, time);
    }

    /** Returns a time before which this revision was not stored, or {@link Instant#MIN}. */
    Instant notBefore(String entity, long revision) {
        var command = sent.getOrDefault(entity, new TreeMap<>()).floorEntry(revision);
        return command == null ? Instant.MIN : command.getValue();
    }

    /** Returns the first time at which a client knew that the entity had this revision or a later one, or {@link Instant#MAX}. */
    Instant timeOf(String entity, long revision) {
        return times.getOrDefault(entity, new TreeMap<>()).tailMap(revision).values().stream()
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }
}
