package dev.parvi.core.workers;

import com.google.protobuf.CodedOutputStream;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.util.ShownRevision;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the events that a worker has taken before the feed contained them ({@link EarlyReads}), until they appear in the feed. They are part of the
 * position, so that the next worker does not deliver them again. Losing an entry only repeats its events. Not thread-safe.
 */
final class EventsAhead {
    private static final int BYTES_MAX = 128 << 10;
    private static final int ENTRY_BYTES = 16;

    /** Oldest first. */
    private final Map<String, Taken> byEntity = new LinkedHashMap<>();

    private int bytes;

    /**
     * The early events of one entity. A store that was restored from snapshots of different times may use a stored revision again. So {@code last}
     * and {@code settled} are {@link ShownRevision}s, which are never reused.
     *
     * @param settled the last event that is handled or that the position lists as waiting, 0 if there is none
     * @param takenAt an uptime by which the last event had been stored
     */
    private record Taken(long last, long settled, long takenAt) {}

    EventsAhead(Map<String, Long> stored, Moment now) {
        stored.forEach((entity, last) -> put(entity, new Taken(last, last, now.uptime())));
    }

    /** Adds the events of an entity up to this one. The position omits them until {@link #settle}. */
    void add(Logs.Entry last, Moment now) {
        var before = byEntity.get(last.log());
        remove(last.log());
        put(last.log(), new Taken(last.shownRevision(), before == null ? 0 : before.settled, now.uptime()));
    }

    void settle(String entity) {
        byEntity.computeIfPresent(entity, (same, taken) -> new Taken(taken.last, taken.last, taken.takenAt));
    }

    boolean isSettled(String entity) {
        var taken = byEntity.get(entity);
        return taken == null || taken.settled == taken.last;
    }

    /** Returns the stored revision of the entity's last early event, or 0. */
    long lastOf(String entity) {
        var taken = byEntity.get(entity);
        return taken == null ? 0 : new ShownRevision(taken.last).place();
    }

    /**
     * Returns whether the event was taken early. The shown revision of an event includes a generation, which is stored in the event. A damaged event
     * lacks it, so its shown revision may be too low. The stored revisions are therefore compared too.
     */
    boolean contains(Logs.Entry event) {
        var taken = byEntity.get(event.log());
        return taken != null
                && event.shownRevision() <= taken.last
                && event.revision() <= new ShownRevision(taken.last).place();
    }

    /** Takes an event from the feed. Removes the entity's entry if the feed has reached its last early event, and otherwise settles the entry. */
    void onFed(Logs.Entry event) {
        if (event.revision() >= lastOf(event.log())) remove(event.log());
        else settle(event.log());
    }

    /**
     * Removes the entries that were taken before this uptime. The worker has read all events that were stored before then. No later page contains the
     * events of these entries, so {@link #onFed} would never remove them.
     */
    void expire(long storedBefore) {
        while (!byEntity.isEmpty()) {
            var oldest = byEntity.entrySet().iterator().next();
            if (oldest.getValue().takenAt >= storedBefore) return;
            remove(oldest.getKey());
        }
    }

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    /** Returns the approximate number of bytes that the entries take in a position. */
    int sizeBytes() {
        return bytes;
    }

    Map<String, Long> toStored() {
        var stored = new LinkedHashMap<String, Long>();
        byEntity.forEach((entity, taken) -> {
            if (taken.settled > 0) stored.put(entity, taken.settled);
        });
        return stored;
    }

    private void put(String entity, Taken taken) {
        byEntity.put(entity, taken);
        bytes += bytesOf(entity);
    }

    private void remove(String entity) {
        if (byEntity.remove(entity) != null) bytes -= bytesOf(entity);
    }

    private static int bytesOf(String entity) {
        return CodedOutputStream.computeStringSizeNoTag(entity) + ENTRY_BYTES;
    }
}
