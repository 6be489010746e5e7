package dev.parvi.persistence.cassandra.simulation;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What the users of a store have sent and seen. The checks know nothing else. */
final class Ledger {
    private final EventLoop loop;
    private final Map<String, Attempt> attempts = new HashMap<>();
    private final Map<Place, Attempt> shown = new LinkedHashMap<>();
    private final List<Place> acknowledged = new ArrayList<>();
    private final Map<String, Long> heads = new HashMap<>();
    private final Map<String, Long> deleted = new HashMap<>();

    record Place(String entity, long revision) {
        static Place of(StoredEvent event) {
            return new Place(event.entity(), event.revision());
        }

        @Override
        public String toString() {
            return "revision " + revision + " of " + entity;
        }
    }

    /** @param causes the events that were acknowledged before the append began */
    record Attempt(Append append, List<Place> causes) {
        List<Place> places() {
            return LongStream.rangeClosed(append.expectedRevision() + 1, append.lastRevision())
                    .mapToObj(revision -> new Place(append.entity(), revision))
                    .toList();
        }
    }

    Ledger(EventLoop loop) {
        this.loop = loop;
    }

    /** Each attempt has a writer of its own, which is also the key of its events. */
    Append begin(String entity, long head, int events, @Nullable Set<ListEntry> entries) {
        var writer = "w" + attempts.size();
        var append = new Append(
                entity,
                head,
                writer,
                Collections.nCopies(events, new EventStore.Record(ByteString.copyFromUtf8(writer), writer, entries)));
        attempts.put(writer, new Attempt(append, acknowledged()));
        return append;
    }

    Attempt anyAttempt() {
        return attempts.get("w" + loop.below(attempts.size()));
    }

    boolean hasAttempts() {
        return !attempts.isEmpty();
    }

    void onAcknowledged(Append append) {
        var attempt = attempts.get(append.writer());
        acknowledged.addAll(attempt.places());
        onShown(attempt);
    }

    void onShown(StoredEvent event) {
        onShown(attempts.get(event.writer()));
    }

    /** An append is atomic, so one of its events shows all. */
    private void onShown(Attempt attempt) {
        for (var place : attempt.places()) {
            var earlier = shown.putIfAbsent(place, attempt);
            if (earlier != null && earlier != attempt)
                loop.fail(place + " has two events, of " + earlier.append.writer() + " and of "
                        + attempt.append.writer());
        }
        heads.merge(attempt.append.entity(), attempt.append.lastRevision(), Math::max);
    }

    /** Returns a check for the result of a read of the head that begins now. */
    UnaryOperator<Long> expectHead(String entity) {
        var before = head(entity);
        return found -> {
            if (found < before) loop.fail(new Place(entity, before) + " is lost: the head is " + found);
            heads.merge(entity, found, Math::max);
            return found;
        };
    }

    long head(String entity) {
        return heads.getOrDefault(entity, 0L);
    }

    void onDeleting(String entity, long revision) {
        deleted.merge(entity, revision, Math::max);
    }

    boolean mayBeDeleted(Place place) {
        return place.revision <= deleted.getOrDefault(place.entity, 0L);
    }

    List<Place> acknowledged() {
        return List.copyOf(acknowledged);
    }

    /** Returns the places up to the highest head that anyone has seen. */
    List<Place> shown() {
        return heads.keySet().stream()
                .sorted()
                .flatMap(entity ->
                        LongStream.rangeClosed(1, head(entity)).mapToObj(revision -> new Place(entity, revision)))
                .toList();
    }

    /** Returns null if only a head has shown the place. */
    @Nullable
    Attempt attemptAt(Place place) {
        return shown.get(place);
    }
}
