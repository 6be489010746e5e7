package dev.parvi.testkit.simulation.store;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.positions.Workers;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A change feed with the liberties of Cassandra's: events appear late, and the latest ones of an entity may appear again. */
public final class SimulatedFeed {
    /** A longer delay is reported in the pages. */
    private static final int DELAY_MAX = 5_000;

    private final EventLoop loop;
    private final Network network;
    private final Disk disk;
    private final String server;
    private final int delayMax;
    private final List<Item> items = new ArrayList<>();
    private final Map<String, Integer> slices = new HashMap<>();

    /** No event that is stored from now on appears earlier. */
    private long nextAt;

    /** @param server the feeds of other servers refuse the cursors of this one */
    SimulatedFeed(EventLoop loop, Network network, Disk disk, int server) {
        this.loop = loop;
        this.network = network;
        this.disk = disk;
        this.server = server + ":";
        this.delayMax = loop.oneOf(1, 1, 300, DELAY_MAX);
    }

    /** No reader wants the logs that belong to one store, and they would be most of the feed. */
    void add(List<StoredEvent> events) {
        var log = events.get(0).entity();
        if (DataKind.of(log).copy() != DataKind.Copy.ENTRIES) return;
        if (network.isFaulty() && DataKind.isEntity(log)) nextAt = Math.max(nextAt, loop.now() + loop.below(delayMax));
        for (var event : events) items.add(new Item(event, sliceOf(log), loop.now(), nextAt));
        network.awaited(delay());
    }

    /** Adds the events of an entity from this revision on once more. Returns the time until they appear. */
    public long repeat(String entity, long revision) {
        var events = new ArrayList<StoredEvent>();
        disk.replay(entity, revision, Long.MAX_VALUE, Long.MAX_VALUE, events::add)
                .join();
        if (!events.isEmpty()) add(events);
        return delay();
    }

    public int sliceOf(String log) {
        return slices.computeIfAbsent(log, Slices::of);
    }

    boolean isPrompt() {
        return delayMax == 1;
    }

    /** Returns the first revision of the entity after the cursor, also one that will only appear later, or 0. */
    long next(String entity, String cursor) {
        return after(cursor)
                .filter(item -> item.event.entity().equals(entity))
                .mapToLong(item -> item.event.revision())
                .findFirst()
                .orElse(0);
    }

    /** Returns the time until all stored events have appeared. */
    public long delay() {
        return items.isEmpty() ? 0 : Math.max(0, items.get(items.size() - 1).appearsAt - loop.now());
    }

    public void stall(long millis) {
        nextAt = Math.max(nextAt, loop.now() + millis);
    }

    String end() {
        return server + items.size();
    }

    /** Returns whether the feed has no events of the type for a worker after the cursor, also none that will only appear later. */
    boolean isAtEnd(int worker, String type, String cursor) {
        var wanted = new Slices(Workers.firstSlice(worker), Workers.lastSlice(worker));
        return indexOf(cursor) >= 0
                && after(cursor).noneMatch(item -> isServed(item, wanted, EntityName.prefixOf(type)));
    }

    private Stream<Item> after(String cursor) {
        return indexOf(cursor) < 0 ? Stream.of() : items.subList(indexOf(cursor), items.size()).stream();
    }

    /** Returns -1 for a cursor that is not valid here. */
    private int indexOf(String cursor) {
        if (cursor.isEmpty()) return 0;
        var index = cursor.startsWith(server) ? Integer.parseInt(cursor, server.length(), cursor.length(), 10) : -1;
        return index <= items.size() ? index : -1;
    }

    private boolean isServed(Item item, Slices wanted, String prefix) {
        var event = item.event;
        return wanted.first() <= item.slice
                && item.slice <= wanted.last()
                && event.entity().startsWith(prefix)
                && event.revision() > disk.erased(event.entity());
    }

    FeedPage read(Slices wanted, String prefix, String cursor, int max) {
        var next = indexOf(cursor);
        if (next < 0) throw new LostCursor(cursor, "it is from another store");
        var size = network.repeats() ? 1 + loop.below(2) : max;
        var events = new ArrayList<StoredEvent>();
        for (; next < items.size() && items.get(next).appearsAt <= loop.now() && events.size() < size; next++)
            if (isServed(items.get(next), wanted, prefix)) events.add(items.get(next).event);
        var delay = next < items.size() ? Math.max(0, loop.now() - items.get(next).storedAt - DELAY_MAX) : 0;
        return new FeedPage(events, List.of(), server + next, events.size() < size, delay);
    }

    private record Item(StoredEvent event, int slice, long storedAt, long appearsAt) {}
}
