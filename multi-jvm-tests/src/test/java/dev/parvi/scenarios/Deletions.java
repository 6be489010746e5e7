package dev.parvi.scenarios;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Records and checks the answers that clients get while viewers watch titles and are deleted. */
final class Deletions {
    private final List<Watched> watched = new ArrayList<>();
    private final Map<String, Deleted> deleted = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    synchronized void watched(String viewer, String key, long revision, long beganNanos) {
        watched.add(new Watched(viewer, key, revision));
        var end = deleted.get(viewer);
        if (end != null && end.acknowledgedNanos < beganNanos)
            violations.add("applied after its deletion: " + viewer + " " + key + " at " + revision);
    }

    synchronized void deleted(String viewer, String key, long revision) {
        var other = deleted.putIfAbsent(viewer, new Deleted(key, revision, System.nanoTime()));
        if (other != null) violations.add("deleted twice: " + viewer + " by " + other.key + " and " + key);
    }

    /** Returns the key of any acknowledged command of this viewer. */
    synchronized Optional<String> acknowledgedAmong(String viewer) {
        var of = watched.stream().filter(ack -> ack.viewer.equals(viewer)).toList();
        return of.isEmpty()
                ? Optional.empty()
                : Optional.of(of.get(ThreadLocalRandom.current().nextInt(of.size())).key);
    }

    synchronized Map<String, Deleted> deleted() {
        return Map.copyOf(deleted);
    }

    synchronized int size() {
        return watched.size();
    }

    /** Returns a description of each violation. Writes to the store must have stopped. */
    synchronized List<String> violations(EventStore store) {
        var all = new ArrayList<>(violations);
        var revisions = new HashMap<String, String>();
        for (var ack : watched) {
            var end = deleted.get(ack.viewer);
            if (end != null && ack.revision >= end.revision)
                all.add("applied after a tombstone: " + ack + ", deleted at " + end.revision);
            var other = revisions.putIfAbsent(ack.viewer + " " + ack.revision, ack.key);
            if (other != null && !other.equals(ack.key)) all.add("twice: " + ack + " and " + other);
        }
        deleted.forEach((viewer, end) -> all.addAll(left(store, viewer, end)));
        return all;
    }

    /** Describes the remaining data of a deleted viewer, except its tombstone. */
    private List<String> left(EventStore store, String viewer, Deleted end) {
        var entity = "playback/" + viewer;
        var left = new ArrayList<String>();
        var events = new ArrayList<StoredEvent>();
        store.replay(entity, 1, Long.MAX_VALUE, Long.MAX_VALUE, events::add).join();
        if (events.size() != 1 || events.get(0).revision() != end.revision)
            left.add("not removed: " + viewer + ", deleted at " + end.revision + ", has "
                    + events.stream().map(StoredEvent::revision).toList());
        store.load(entity, SnapshotRange.ALL)
                .join()
                .ifPresent(snapshot -> left.add("a snapshot is left of " + viewer + ": " + snapshot.revision()));
        watched.stream()
                .filter(ack -> ack.viewer.equals(viewer))
                .filter(ack -> !store.find(entity, ack.key).join().isEmpty())
                .forEach(ack -> left.add("an outcome is left: " + ack));
        return left;
    }

    /** One acknowledged command. */
    private record Watched(String viewer, String key, long revision) {}

    /** One deletion that was acknowledged. */
    record Deleted(String key, long revision, long acknowledgedNanos) {}
}
