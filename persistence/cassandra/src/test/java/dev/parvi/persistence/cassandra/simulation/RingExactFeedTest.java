package dev.parvi.persistence.cassandra.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ExactFeedConformance;
import dev.parvi.persistence.FeedConformance;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RingExactFeedTest extends ExactFeedConformance {
    private final BlockingRing ring = new BlockingRing(50_000);

    @Override
    protected EventStore open() {
        return ring.open();
    }

    @Override
    protected void failDuring(List<Append> appends, Runnable meanwhile) {
        ring.failDuring(appends, meanwhile);
    }

    @Test
    void the_last_events_of_a_crashed_owner_stay_behind_the_end_after_their_announcements_have_expired() {
        var crashed = new StoreUser("crashed", ring.ring, ring.stores, new Ledger(ring.loop), stalled -> {});
        ring.loop.await(crashed.append("unread/1", false)).join();
        crashed.end();
        var store = open();
        for (var head = 0; head <= RingStores.EPOCHS_KEPT / Epochs.OPEN; head++) {
            new StoreClient(store).append("other/1", head, "w", "event");
            store.awaitFeed().join();
        }
        var reader = FeedReader.from(store, store.feedEnd().join(), 100);

        assertThat(store.recover("unread/1").join()).isPositive();

        store.awaitFeed().join();
        reader.readToEnd(FeedConformance.FEED_TIMEOUT);
        assertThat(reader.delivered()).isEmpty();
    }
}
