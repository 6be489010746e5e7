package dev.parvi.persistence;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Reads a feed like a projection: remembers the first occurrence of each event and the cursor. Not thread-safe. */
public final class FeedReader {
    private static final long PAUSE_MILLIS = 2;

    private final EventStore store;
    private final Slices slices;
    private final String prefix;
    private final int max;
    /** The events by entity and revision, in the order of their first occurrence. */
    private final Map<String, Map<Long, StoredEvent>> delivered = new TreeMap<>();

    private final List<DamagedRecord> damaged = new ArrayList<>();
    private final List<StoredEvent> repeated = new ArrayList<>();
    private String cursor;
    private int events;

    public FeedReader(EventStore store, Slices slices, String prefix, String cursor, int max) {
        this.store = store;
        this.slices = slices;
        this.prefix = prefix;
        this.cursor = cursor;
        this.max = max;
    }

    /** Creates a reader of all slices that starts at this cursor. */
    public static FeedReader from(EventStore store, String cursor, int max) {
        return new FeedReader(store, Slices.ALL, "", cursor, max);
    }

    /** Reads one page. */
    public FeedPage next() {
        var page = get(store.feed(slices, prefix, cursor, max));
        assertThat(page.events()).hasSizeLessThanOrEqualTo(max);
        page.events().forEach(this::receive);
        damaged.addAll(page.damaged());
        cursor = page.next();
        return page;
    }

    /** Reads pages until the condition is met. Repeats the last page, because a store may be late. */
    public void readUntil(Duration timeout, BooleanSupplier isDone) {
        var end = System.nanoTime() + timeout.toNanos();
        while (!isDone.getAsBoolean()) {
            assertThat(System.nanoTime())
                    .as(() -> "delivered in time; so far " + events + " events of " + delivered.keySet())
                    .isLessThan(end);
            if (next().isLast()) pause();
        }
    }

    /** Reads until the store reports the end of the feed. */
    public void readToEnd(Duration timeout) {
        var end = System.nanoTime() + timeout.toNanos();
        while (!next().isLast()) assertThat(System.nanoTime()).isLessThan(end);
    }

    public String cursor() {
        return cursor;
    }

    /** Returns the number of distinct events. */
    public int events() {
        return events;
    }

    public List<StoredEvent> repeated() {
        return repeated;
    }

    public List<DamagedRecord> damaged() {
        return damaged;
    }

    /** Returns the entities with events. */
    public Set<String> entities() {
        return delivered.keySet();
    }

    /** Returns the events of the entity in the order of their first occurrence. */
    public List<StoredEvent> delivered(String entity) {
        return List.copyOf(delivered.getOrDefault(entity, Map.of()).values());
    }

    /** Returns all events, sorted by entity. */
    public List<StoredEvent> delivered() {
        return delivered.keySet().stream()
                .flatMap(entity -> delivered(entity).stream())
                .toList();
    }

    public List<Long> revisions(String entity) {
        return delivered(entity).stream().map(StoredEvent::revision).toList();
    }

    /** An event may occur repeatedly, but must not change. */
    private void receive(StoredEvent event) {
        var before = delivered
                .computeIfAbsent(event.entity(), entity -> new LinkedHashMap<>())
                .putIfAbsent(event.revision(), event);
        if (before == null) events++;
        else {
            assertThat(event).isEqualTo(before);
            repeated.add(event);
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
