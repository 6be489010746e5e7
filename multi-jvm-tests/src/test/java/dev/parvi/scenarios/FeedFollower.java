package dev.parvi.scenarios;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** Follows the change feed of a store while nodes write to it, as a projection does, and tracks the revision of each entity. */
final class FeedFollower implements AutoCloseable {
    private static final int PAGE = 200;

    private final EventStore store;
    private final String prefix;
    private final Map<String, Long> reached = new ConcurrentHashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final Thread thread = new Thread(this::run, "feed");
    private volatile boolean isOver;

    private FeedFollower(EventStore store, String prefix) {
        this.store = store;
        this.prefix = prefix;
    }

    /** @param prefix the start of the names of the wanted entities */
    static FeedFollower start(EventStore store, String prefix) {
        var follower = new FeedFollower(store, prefix);
        follower.thread.setDaemon(true);
        follower.thread.start();
        return follower;
    }

    /** Returns the last delivered revision of each entity, by its name in the store. */
    Map<String, Long> reached() {
        return Map.copyOf(reached);
    }

    /** Returns the events that arrived before their predecessors. */
    synchronized List<String> faults() {
        return List.copyOf(faults);
    }

    private void run() {
        var cursor = "";
        while (!isOver) {
            try {
                var page = store.feed(Slices.ALL, prefix, cursor, PAGE).join();
                page.events().forEach(this::take);
                cursor = page.next();
                if (page.isLast()) Thread.sleep(100);
            } catch (CompletionException unserved) {
                // Retry from the same cursor, as after any missing response.
            } catch (InterruptedException over) {
                return;
            }
        }
    }

    private synchronized void take(StoredEvent event) {

        var before = reached.getOrDefault(event.entity(), 0L);
        if (event.revision() > before + 1) faults.add(event.entity() + " at " + event.revision() + " after " + before);
        if (event.revision() == before + 1) reached.put(event.entity(), event.revision());
    }

    @Override
    public void close() {
        isOver = true;
    }
}
