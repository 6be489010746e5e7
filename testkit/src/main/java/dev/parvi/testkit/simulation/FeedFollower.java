package dev.parvi.testkit.simulation;

import dev.parvi.core.logs.Logs;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreName;
import dev.parvi.testkit.simulation.nodes.Cluster;
import java.util.HashSet;
import java.util.Set;

/** A program outside of Parvi that reads all events with a cursor, and begins again if the store refuses it. */
final class FeedFollower {
    private static final int PAGE = 10_000;

    private final Set<String> seen = new HashSet<>();
    private String cursor = "";

    void read(Cluster cluster) {
        var disk = cluster.disk();
        var store = cluster.direct();
        var cursors = new StoreName(store).cursors().join().in(cluster.generation());
        for (var isLast = false; !isLast; )
            try {
                var page = Failures.await(store.feed(EventStore.Slices.ALL, "", cursors.stored(cursor), PAGE));
                for (var event : page.events())
                    seen.add(nameOf(disk.history(event.entity()).get((int) event.revision() - 1)));
                cursor = cursors.shown(page.next());
                isLast = page.isLast();
            } catch (EventStore.LostCursor lost) {
                cursor = "";
            }
    }

    void requireAll(Cluster cluster) {
        var disk = cluster.disk();
        var stored = disk.entities().stream()
                .flatMap(entity -> disk.remaining(entity).stream())
                .toList();
        var unused = cluster.loop().await(cluster.direct().awaitFeed());
        read(cluster);
        for (var event : stored)
            if (event.revision() > disk.erased(event.log()) && !seen.contains(nameOf(event)))
                throw new AssertionError("a reader of the feed has missed " + nameOf(event));
    }

    private static String nameOf(Logs.Entry event) {
        return "revision " + event.shown() + " of " + event.log();
    }
}
