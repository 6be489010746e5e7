package dev.parvi.testkit.drill;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.PersistenceSettings;
import java.util.concurrent.CompletableFuture;

/**
 * The control for consumers: {@code skipping:<url>} opens the real store, but its change feed leaves out one event in {@value #ONE_IN}. Their
 * effects are missing, so a drill that finds no violation with it proves nothing.
 */
public final class SkippingProvider implements EventStore.Provider {
    private static final int ONE_IN = 20;

    @Override
    public String scheme() {
        return "skipping:";
    }

    @Override
    public String example() {
        return "skipping:<url>";
    }

    @Override
    public EventStore open(PersistenceSettings settings, Config config) {
        return UnfencedProvider.replacing("feed", scheme(), settings, config, (real, arguments) -> {
            var page = (CompletableFuture<?>) real.feed(
                    (EventStore.Slices) arguments[0], (String) arguments[1], (String) arguments[2], (int) arguments[3]);
            return page.thenApply(found -> without((FeedPage) found));
        });
    }

    @Override
    public String migrate(PersistenceSettings settings, Config config) {
        return "the control has no tables";
    }

    private static FeedPage without(FeedPage page) {
        var events = page.events().stream().filter(event -> !isLeftOut(event)).toList();
        return new FeedPage(events, page.damaged(), page.next(), page.isLast(), page.delayMillis());
    }

    /** Selects the same events in each call. */
    private static boolean isLeftOut(StoredEvent event) {
        return Math.floorMod(event.entity().hashCode() + event.revision(), ONE_IN) == 0;
    }
}
