package dev.parvi.persistence.sqlite;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/**
 * Caches the last event of each entity type in the newest part of the feed, so that readers of other types need not
 * examine each event of this part again. All readers of a process share it. Thread-safe.
 */
final class FeedTail {
    /** The maximum number of events that are examined at once. */
    static final int EVENTS_MAX = 10_000;

    private final Map<String, Long> lastByType = new HashMap<>();
    private long begin = Long.MAX_VALUE;
    private long end;
    private long last;

    /** Clears the cache. Call this when the store may have lost events. */
    synchronized void clear() {
        begin = Long.MAX_VALUE;
        end = 0;
    }

    /**
     * Returns the position where a reader can continue: the one after the last known event if no events of its type are before it. It never
     * depends on positions without events, which a store may use again after a crash.
     *
     * @param prefix the type with a slash; nothing is known about other prefixes
     * @param from the first position that the reader has not examined
     * @param feedEnd a position before which no events will be added
     * @param findTypes returns each type, with a slash, the position of its last event, and their number, from one position and before another,
     *     but of no more than {@link #EVENTS_MAX} events and one
     */
    synchronized long skip(String prefix, long from, long feedEnd, PreparedStatement findTypes) throws SQLException {
        if (prefix.isEmpty() || prefix.indexOf('/') != prefix.length() - 1) return from;
        if (begin > end) restart(feedEnd);
        if (feedEnd > end) {
            if (read(feedEnd, findTypes) <= EVENTS_MAX) end = feedEnd;
            else restart(feedEnd);
        }
        // After a failed query, the last event may be behind the known part.
        var next = Math.min(last + 1, end);
        return begin <= from && lastByType.getOrDefault(prefix, 0L) < from ? Math.max(from, next) : from;
    }

    private void restart(long at) {
        lastByType.clear();
        begin = at;
        end = at;
        last = 0;
    }

    /** Returns the number of events. */
    private long read(long feedEnd, PreparedStatement findTypes) throws SQLException {
        findTypes.setString(1, Long.toString(end));
        findTypes.setString(2, Long.toString(feedEnd));
        var events = 0L;
        try (var rows = findTypes.executeQuery()) {
            while (rows.next()) {
                lastByType.put(rows.getString(1), rows.getLong(2));
                last = Math.max(last, rows.getLong(2));
                events += rows.getLong(3);
            }
        }
        return events;
    }
}
