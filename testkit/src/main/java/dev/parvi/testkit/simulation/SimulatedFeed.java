package dev.parvi.testkit.simulation;

import dev.parvi.core.logs.Logs.Entry;
import dev.parvi.core.positions.DeliveryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A change feed with the liberties of Cassandra's: events appear late, and the latest ones of an entity may appear again. */
final class SimulatedFeed {
    /** A longer delay is reported in the pages. */
    private static final int DELAY_MAX = 5_000;

    private final EventLoop loop;
    private final Network network;
    private final Disk disk;
    private final String prefix;
    private final int delayMax;
    private final List<Item> items = new ArrayList<>();

    /** No event that is stored from now on appears earlier. */
    private long nextAt;

    /** @param number distinguishes the cursors of this feed from those of earlier stores */
    SimulatedFeed(EventLoop loop, Network network, Disk disk, int number) {
        this.loop = loop;
        this.network = network;
        this.disk = disk;
        this.prefix = number + ":";
        this.delayMax = loop.oneOf(1, 1, 300, DELAY_MAX);
        var entities = new ArrayList<>(disk.entities());
        while (!entities.isEmpty())
            for (var entry : disk.history(entities.remove(loop.below(entities.size()))))
                items.add(new Item(entry, 0, 0));
    }

    /** Adds the events of an entity from this revision on. Returns the time until they appear. */
    long add(String entity, long revision) {
        if (network.isFaulty()) nextAt = Math.max(nextAt, loop.now() + loop.below(delayMax));
        var history = disk.history(entity);
        for (var entry : history.subList((int) revision - 1, history.size()))
            items.add(new Item(entry, loop.now(), nextAt));
        return network.awaited(nextAt - loop.now());
    }

    boolean isPrompt() {
        return delayMax == 1;
    }

    /** Returns the first revision of the entity after the cursor, also one that will only appear later, or 0. */
    long next(String entity, String cursor) {
        if (!cursor.isEmpty() && !cursor.startsWith(prefix)) return 0;
        return items.subList(indexOf(cursor), items.size()).stream()
                .filter(item -> item.entry.log().equals(entity))
                .mapToLong(item -> item.entry.revision())
                .findFirst()
                .orElse(0);
    }

    /** Returns the time until all stored events have appeared. */
    long delay() {
        return items.isEmpty() ? 0 : Math.max(0, items.get(items.size() - 1).appearsAt - loop.now());
    }

    void stall(long millis) {
        nextAt = Math.max(nextAt, loop.now() + millis);
    }

    String end() {
        return prefix + items.size();
    }

    /** Returns whether the feed has no wanted events after the cursor, also none that will only appear later. */
    boolean isAtEnd(Predicate<String> isWanted, String cursor) {
        if (!cursor.isEmpty() && !cursor.startsWith(prefix)) return false;
        return items.subList(indexOf(cursor), items.size()).stream().noneMatch(item -> isServed(item.entry, isWanted));
    }

    private int indexOf(String cursor) {
        return cursor.isEmpty() ? 0 : Integer.parseInt(cursor, prefix.length(), cursor.length(), 10);
    }

    private boolean isServed(Entry entry, Predicate<String> isWanted) {
        return isWanted.test(entry.log()) && entry.revision() > disk.erased(entry.log());
    }

    DeliveryStore.Page read(Predicate<String> isWanted, String cursor, int max) {
        if (!cursor.isEmpty() && !cursor.startsWith(prefix))
            throw new DeliveryStore.CursorLost("the cursor is from another store");
        var next = indexOf(cursor);
        var size = network.repeats() ? 1 + loop.below(2) : max;
        var events = new ArrayList<Entry>();
        for (; next < items.size() && items.get(next).appearsAt <= loop.now() && events.size() < size; next++) {
            var entry = items.get(next).entry;
            if (isServed(entry, isWanted)) events.add(entry);
        }
        var delay = next < items.size() ? Math.max(0, loop.now() - items.get(next).storedAt - DELAY_MAX) : 0;
        return new DeliveryStore.Page(events, List.of(), prefix + next, events.size() < size, delay);
    }

    private record Item(Entry entry, long storedAt, long appearsAt) {}
}
