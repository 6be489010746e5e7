package dev.parvi.persistence.cassandra.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.ExactFeedConformance;
import dev.parvi.persistence.FeedConformance;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.InterceptedSession;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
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
    void an_append_of_several_events_is_delivered_although_a_takeover_writes_it_again_during_the_read() {
        var owner = open();
        var cursor = owner.feedEnd().join();
        new StoreClient(owner).append("a/1", 0, "w", "1");
        new StoreClient(owner).append("a/1", 1, "w", "2", "3");
        owner.awaitFeed().join();
        var next = ring.stores.open(ring.ring, new RingClient(ring.loop));
        var overtaken = ring.stores.open(
                ring.ring,
                new RingClient(ring.loop),
                real -> InterceptedSession.sending(
                        real,
                        request -> RingRequest.allOf(request).get(0).kind().text.contains("plain, WRITETIME(record)")
                                ? next.recover("a/1").thenCompose(head -> real.executeAsync(request))
                                : real.executeAsync(request)));

        var page = ring.loop.await(overtaken.feed(Slices.ALL, "", cursor, 100)).join();

        assertThat(next.mayGetLateAppend("a/1"))
                .as("the takeover has not happened")
                .isFalse();
        assertThat(page.events()).extracting(StoredEvent::revision).containsExactly(1L, 2L, 3L);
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
