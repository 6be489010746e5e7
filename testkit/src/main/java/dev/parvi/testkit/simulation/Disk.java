package dev.parvi.testkit.simulation;

import dev.parvi.core.logs.Logs.Entry;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.ownership.Roster;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The logs and timers of a store. Purged events remain for the checks, but cannot be read. */
final class Disk {
    private static final Log EMPTY = new Log();

    private final Map<String, Log> logs = new LinkedHashMap<>();
    private final Map<String, StoredTimers> timers = new LinkedHashMap<>();
    private Roster roster = Roster.NONE;

    /** Returns a copy of everything. */
    Disk copy() {
        var copy = new Disk();
        logs.forEach((name, log) -> copy.logs.put(name, log.copy()));
        timers.forEach((owner, stored) -> copy.timers.put(owner, stored.copy()));
        return copy;
    }

    /** Removes what an export without the progress of consumers leaves out, such as that of an earlier release. Timers of removed events remain. */
    void keepExported(boolean hasRetention) {
        if (!hasRetention) timers.clear();
        logs.keySet().removeIf(name -> name.startsWith(PositionLog.PREFIX) || name.equals(Roster.LOG));
        logs.forEach((name, log) -> {
            if (name.startsWith(OutcomeLog.PREFIX))
                log.entries.replaceAll(entry -> new Entry(name, entry.revision(), OutcomeLog.withoutIntent(entry)));
        });
    }

    static boolean isEntity(String log) {
        return log.charAt(0) != '.';
    }

    static String typeOf(String entity) {
        return EntityName.parse(entity).type();
    }

    /** Returns the ids, with their types, of all entities that have events. */
    List<String> entities() {
        return logs.keySet().stream().filter(Disk::isEntity).toList();
    }

    /** Returns the logs with this prefix after the cursor, in the order of their names. */
    List<DeliveryStore.Extent> list(String prefix, String cursor, int max) {
        return logs.keySet().stream()
                .filter(name -> name.startsWith(prefix) && name.compareTo(cursor) > 0)
                .sorted()
                .limit(max)
                .map(name -> new DeliveryStore.Extent(name, head(name), erased(name)))
                .toList();
    }

    boolean isDeleted(String entity) {
        var history = history(entity);
        return !history.isEmpty() && history.get(history.size() - 1).isTombstone();
    }

    /** Returns the place of the entity's last erasure or expiry, or 0. */
    long forgotten(String entity) {
        var history = history(entity);
        return history.isEmpty() ? 0 : history.get(history.size() - 1).event().getForgotten();
    }

    long head(String log) {
        return history(log).size();
    }

    /** Returns the head that the log had just before this time. */
    long headBefore(String log, long time) {
        return log(log).times.stream().filter(stored -> stored < time).count();
    }

    /** Returns the last revision that was erased, or 0. */
    long erased(String log) {
        return log(log).erased;
    }

    /** Returns all events, also those that were erased. */
    List<Entry> history(String log) {
        return log(log).entries;
    }

    List<Entry> read(String log, long from, long to, int max) {
        var first = Math.max(from - 1, erased(log));
        var end = Math.min(Math.min(to, head(log)), first + max);
        return first >= end ? List.of() : List.copyOf(history(log).subList((int) first, (int) end));
    }

    List<Entry> find(String log, String key, long head) {
        var found = new ArrayList<Entry>(1);
        for (var entry : read(log, 1, head, Integer.MAX_VALUE))
            if (KeySpelling.isSame(entry.event().getOutcome().getIdempotencyKey(), key)) found.add(entry);
        return found;
    }

    Entry append(String name, EventRecord event, long time) {
        var log = logs.computeIfAbsent(name, first -> new Log());
        var entry = new Entry(name, log.entries.size() + 1, event);
        log.entries.add(entry);
        log.times.add(time);
        return entry;
    }

    void erase(String name, long revision) {
        var log = logs.get(name);
        if (log != null) log.erased = Math.max(log.erased, Math.min(revision, log.entries.size()));
    }

    Roster roster() {
        var entries = history(Roster.LOG);
        if (roster.revision() != entries.size()) roster = Roster.of(entries.get(entries.size() - 1));
        return roster;
    }

    StoredTimers timers(String owner) {
        return timers.computeIfAbsent(owner, first -> new StoredTimers());
    }

    /** Returns the last position of a worker, or the default. */
    ConsumerPosition position(String consumer, int worker) {
        var none = ConsumerPosition.getDefaultInstance();
        var entries = history(ownerOf(consumer, worker));
        for (var n = entries.size() - 1; n >= 0; n--)
            if (entries.get(n).has(none)) return entries.get(n).payload(none);
        return none;
    }

    static String ownerOf(String consumer, int worker) {
        return PositionLog.PREFIX + consumer + "/" + PositionLog.slicesOf(worker);
    }

    private Log log(String name) {
        return logs.getOrDefault(name, EMPTY);
    }

    private static final class Log {
        private final List<Entry> entries = new ArrayList<>();
        private final List<Long> times = new ArrayList<>();
        private long erased;

        Log copy() {
            var copy = new Log();
            copy.entries.addAll(entries);
            copy.times.addAll(times);
            copy.erased = erased;
            return copy;
        }
    }
}
