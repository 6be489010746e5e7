package dev.parvi.core.delivery;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.util.BoundedMaps;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Caches events for the workers of a node. A <i>hint</i> notifies the workers that an event was stored, and may carry the event itself. Otherwise
 * each worker reads the event from the store. The event was acknowledged before its hint was sent, so these reads have the same result whenever they
 * run, and the workers can share that result. Thread-safe.
 */
public final class HintedReads {
    private static final int EVENTS_MAX = 100;
    private static final int RESULTS_MAX = 1_024;
    private static final int CARRIED_MAX = 4_096;

    /** If the events of a read are larger than this, workers share the read while it runs, but its result is not cached. */
    public static final int KEPT_BYTES_MAX = 4 << 10;

    private final DeliveryStore store;
    private final Map<Start, CompletableFuture<Long>> starts = BoundedMaps.lastAdded(RESULTS_MAX);
    private final Map<Events, CompletableFuture<List<Logs.Entry>>> events = BoundedMaps.lastAdded(RESULTS_MAX);

    private final Map<Place, Logs.Entry> carried = BoundedMaps.lastAdded(CARRIED_MAX);

    private record Place(String entity, long revision) {}

    private record Start(String entity, String cursor, long hinted) {}

    private record Events(String entity, long first, long hinted) {}

    public HintedReads(DeliveryStore store) {
        this.store = store;
    }

    /** Takes an event that a hint has carried. */
    public synchronized void add(Logs.Entry event) {
        carried.put(new Place(event.log(), event.revision()), event);
    }

    /** Returns the first events of this range as far as hints have carried them without a gap. */
    public synchronized List<Logs.Entry> carried(String entity, long first, long hinted) {
        return LongStream.rangeClosed(first, hinted)
                .limit(EVENTS_MAX)
                .mapToObj(revision -> carried.get(new Place(entity, revision)))
                .takeWhile(Objects::nonNull)
                .toList();
    }

    /** See {@link DeliveryStore#nextInFeed}. */
    public synchronized CompletableFuture<Long> nextInFeed(String entity, String cursor, long hinted) {
        return starts.computeIfAbsent(new Start(entity, cursor, hinted), key -> store.nextInFeed(entity, cursor));
    }

    /** Returns the first events of this range. */
    public synchronized CompletableFuture<List<Logs.Entry>> events(String entity, long first, long hinted) {
        var key = new Events(entity, first, hinted);
        return events.computeIfAbsent(key, absent -> store.read(entity, first, hinted, EVENTS_MAX))
                .whenComplete((found, failure) -> {
                    if (failure != null
                            || found.stream()
                                            .mapToLong(entry -> entry.event().getSerializedSize())
                                            .sum()
                                    > KEPT_BYTES_MAX) forget(key);
                });
    }

    /** Drops all results, so that erased events do not stay in the memory of a quiet node. */
    public synchronized void clear() {
        starts.clear();
        carried.clear();
        events.clear();
    }

    private synchronized void forget(Events key) {
        events.remove(key);
    }
}
