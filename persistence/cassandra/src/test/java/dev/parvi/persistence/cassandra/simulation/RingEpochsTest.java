package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.FeedConformance;
import dev.parvi.persistence.FeedReader;
import dev.parvi.persistence.StoreClient;
import java.util.ArrayList;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts appends at the borders of epochs. */
@Tag("unit")
final class RingEpochsTest {
    private final BlockingRing simulated = new BlockingRing(1_000);
    private final PausingNode owner = new PausingNode(simulated);
    private final EventStore other = simulated.open();

    /** @param millis with time, the owner stores a watermark that has passed the append */
    @ParameterizedTest
    @ValueSource(ints = {0, 10_000})
    void an_append_that_lands_just_behind_a_reader_is_delivered_once_it_is_loaded(int millis) {
        var reader = FeedReader.from(other, other.feedEnd().join(), 100);
        new StoreClient(owner.store).append("a/1", 0, "w", "one");
        var late = owner.until(PausingNode.PLAIN_APPEND, store -> store.append(appendOf("a/1", 1, "w", "two")));
        reader.readUntil(FeedConformance.FEED_TIMEOUT, () -> reader.events() == 1);
        simulated.loop.sleep(millis);

        late.landOn(0, 1, 2);
        assertThat(other.recover("a/1")).isCompletedWithValue(2L);

        other.awaitFeed().join();
        reader.readToEnd(FeedConformance.FEED_TIMEOUT);
        assertThat(reader.revisions("a/1")).containsExactly(1L, 2L);
    }

    @Test
    void restored_events_get_their_missing_announcements_back() {
        var restored = new BlockingRing(2);
        var store = restored.open();
        var start = get(store.feedEnd());
        for (var head = 0; head < 5; head++) {
            // The snapshot of the announcements is older than that of the events.
            if (head == 1) restored.ring.drop(write -> write.kind().table.name().equals("feed_mark"));
            new StoreClient(store).append("a/1", head, "w", "event");
            restored.loop.sleep(40_000);
        }
        store.close();
        restored.ring.drop(write -> false);
        var promoted = restored.open();

        assertThat(promoted.completeRestoredFeed("")).isCompletedWithValue("");

        get(promoted.awaitFeed());
        var revisions = new ArrayList<Long>();
        for (var page = get(promoted.feed(Slices.ALL, "", start, 100));
                ;
                page = get(promoted.feed(Slices.ALL, "", page.next(), 100))) {
            page.events().forEach(event -> revisions.add(event.revision()));
            if (page.isLast()) break;
        }
        assertThat(revisions).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void an_effect_has_no_earlier_epoch_than_its_cause_on_another_node() {
        var epochs = new ArrayList<Long>();
        var moving = simulated.stores.open(simulated.ring, new RingClient(simulated.loop));
        // An empty feed needs no new epochs.
        epochs.add(epochOfAppend(other, "a/0"));

        // The other node appends rarely, so the epoch that it has read last is often outdated.
        for (var moved = moving.awaitFeed(); !moved.isDone(); )
            epochs.add(epochOfAppend(epochs.size() % 8 == 0 ? other : owner.store, "a/" + epochs.size()));

        assertThat(Set.copyOf(epochs)).hasSizeGreaterThan(2);
        assertThat(epochs).isSorted();
    }

    private long epochOfAppend(EventStore node, String entity) {
        new StoreClient(node).append(entity, 0, "w", "event");
        return simulated
                .ring
                .peek("SELECT DISTINCT last_epoch FROM parvi.event WHERE entity = ? AND bucket = ?", entity, 0L)
                .get(0)
                .getLong(0);
    }
}
