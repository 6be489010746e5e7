package dev.parvi.persistence.postgres;

import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.postgres.PostgresFeed.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lists where the latest events of each entity type are in the feed. It has no contents, so an event that is deleted later is not delivered
 * from here. Not thread-safe.
 */
final class RecentEvents {
    /** At least this many events of each type are kept, and at most twice as many, with about 50 bytes each. */
    static final int KEPT = 10_000;

    /** By prefix. Only types that were asked for are listed. */
    private final Map<String, OfType> types = new HashMap<>();

    private Position end;

    /** @param end the position after which events will be added */
    RecentEvents(Position end) {
        this.end = end;
    }

    /** An event without its contents. */
    record Key(Position position, String entity, int sizeBytes) {}

    /**
     * The events of a page.
     *
     * @param next the position from which the reader continues
     * @param isFull whether the page has reached a limit
     */
    record Selection(List<Position> events, Position next, boolean isFull) {}

    /** Returns whether the prefix selects exactly one type. */
    static boolean isOfType(String prefix) {
        return !prefix.isEmpty() && prefix.indexOf('/') == prefix.length() - 1;
    }

    Position end() {
        return end;
    }

    /** Adds the next event of the feed. */
    void add(Key key) {
        var type = types.get(key.entity.substring(0, key.entity.indexOf('/') + 1));
        if (type != null) type.add(new Listed(key.position, Slices.of(key.entity), key.sizeBytes));
        end = key.position;
    }

    /** Returns whether all events of the type after this position are listed, up to the {@link #end}. The type is listed from now on. */
    boolean covers(String prefix, Position from) {
        return !ofType(prefix).begin.isAfter(from);
    }

    private OfType ofType(String prefix) {
        return types.computeIfAbsent(prefix, any -> new OfType(end));
    }

    /** Returns the next events of a reader, or null if some of them may not be listed. */
    @Nullable
    Selection select(Slices slices, String prefix, Position from, int max) {
        var type = ofType(prefix);
        if (type.begin.isAfter(from)) return null;
        var selected = new ArrayList<Position>();
        var bytes = 0L;
        for (var event : type.after(from)) {
            if (event.slice < slices.first() || event.slice > slices.last()) continue;
            selected.add(event.position);
            bytes += event.sizeBytes;
            if (selected.size() == max || bytes > FeedPage.BYTES_MAX)
                return new Selection(selected, event.position, true);
        }
        return new Selection(selected, end.isAfter(from) ? end : from, false);
    }

    private record Listed(Position position, int slice, int sizeBytes) {}

    private static final class OfType {
        private final List<Listed> events = new ArrayList<>();

        /** All events after this position are listed. */
        private Position begin;

        OfType(Position begin) {
            this.begin = begin;
        }

        void add(Listed event) {
            if (events.size() == 2 * KEPT) {
                begin = events.get(KEPT - 1).position;
                events.subList(0, KEPT).clear();
            }
            events.add(event);
        }

        List<Listed> after(Position from) {
            var found =
                    Collections.binarySearch(events, new Listed(from, 0, 0), Comparator.comparing(Listed::position));
            return events.subList(found >= 0 ? found + 1 : -found - 1, events.size());
        }
    }
}
