package dev.parvi.testkit.simulation;

import dev.parvi.core.logs.Logs;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreName;
import java.util.HashSet;
import java.util.Set;

/** A program outside of Parvi that reads all events with a cursor, and begins again if the store refuses it. */
final class FeedFollower {
    private final Set<String> seen = new HashSet<>();
    private String cursor = "";

    void read(Cluster cluster) {
        var disk = cluster.disk();
        var cursors = new StoreName(disk).cursors().join().in(cluster.generation());
        for (var isLast = false; !isLast; )
            try {
                var page = disk.feed().read(EventStore.Slices.ALL, "", cursors.stored(cursor), Integer.MAX_VALUE);
                for (var event : page.events())
                    seen.add(nameOf(disk.history(event.entity()).get((int) event.revision() - 1)));
                cursor = cursors.shown(page.next());
                isLast = page.isLast();
            } catch (EventStore.LostCursor lost) {
                cursor = "";
            }
    }

    void requireAll(Cluster cluster) {
        read(cluster);
        for (var entity : cluster.disk().entities())
            for (var event : cluster.disk().remaining(entity))
                if (!seen.contains(nameOf(event)))
                    throw new AssertionError("a reader of the feed has missed " + nameOf(event));
    }

    private static String nameOf(Logs.Entry event) {
        return "revision " + event.shown() + " of " + event.log();
    }
}
