package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the statements and the virtual time that the store takes. */
@Tag("unit")
final class RingCostsTest {
    private final BlockingRing simulated = new BlockingRing(50_000);
    private final SimulatedRing ring = simulated.ring;

    @Test
    void the_loads_after_a_restart_share_one_read_of_the_watermark_and_announce_nothing() {
        try (var earlier = simulated.open()) {
            for (var n = 0; n < 200; n++) new StoreClient(earlier).append("a/" + n % 100, n / 100, "w", "event");
        }
        var store = simulated.open();
        ring.countsByKind().clear();

        for (var n = 0; n < 100; n++) assertThat(get(store.recover("a/" + n))).isEqualTo(2);

        assertThat(count("name, value FROM parvi.meta")).isOne();
        assertThat(count("parvi.feed_mark")).isZero();
        assertThat(count("parvi.event") + count("number, entities")).isEqualTo(100 * 5);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    void a_node_stores_its_watermark_once_in_each_epoch_however_many_nodes_there_are(int nodes) {
        for (var n = 0; n < nodes; n++) new StoreClient(simulated.open()).append("a/" + n, 0, "w", "event");
        ring.countsByKind().clear();
        ring.countsByPartition().clear();

        get(simulated.open().awaitFeed());
        simulated.loop.sleep(60_000);

        var epochs = count("UPDATE parvi.feed_epoch");
        assertThat(epochs).isEqualTo(Epochs.OPEN + 1);
        assertThat(count("UPDATE parvi.meta")).isEqualTo(nodes * epochs);
        ring.countsByPartition().forEach((partition, statements) -> {
            if (!partition.table().equals("meta")) return;
            // Each node reads the record of the ring every five seconds.
            if (partition.key().parts().get(0).startsWith("ring"))
                assertThat(statements).isLessThanOrEqualTo((nodes + 1) * 14L);
            else assertThat(statements).isEqualTo(epochs);
        });
    }

    /** Released Java clients give each attempt five seconds. */
    @Test
    void the_end_of_a_busy_feed_is_found_without_closing_its_epochs() {
        for (var n = 0; n < 3; n++) new StoreClient(simulated.open()).append("a/" + n, 0, "w", "event");
        var begun = simulated.loop.now();

        get(simulated.open().feedEnd());

        assertThat(simulated.loop.now() - begun).isLessThan(2_000);
    }

    @Test
    void a_reader_skips_the_announcements_of_other_types_and_none_of_its_own() {
        var store = simulated.stores.open(ring, new RingClient(simulated.loop));
        var reader = simulated.open();
        var cursor = get(reader.recentCursor());
        var names = Stream.of("a/", "b-b/", "b/", "c/")
                .flatMap(prefix -> IntStream.range(0, 100_000)
                        .mapToObj(n -> prefix + n)
                        .filter(name -> EventStore.Slices.of(name) == 0)
                        .limit(prefix.startsWith("b") ? 120 : 600));

        simulated
                .loop
                .await(CompletableFuture.allOf(
                        names.map(name -> store.append(firstAppend(name))).toArray(CompletableFuture<?>[]::new)))
                .join();
        get(reader.awaitFeed());
        ring.countsByKind().clear();

        assertThat(get(reader.feed(EventStore.Slices.ALL, "b/", cursor, 500)).events())
                .hasSize(120);
        assertThat(count("entity >= ?")).isEqualTo(4);
    }

    @Test
    void an_unchanged_log_of_another_owner_is_read_with_one_statement() {
        var writer = new StoreClient(simulated.open());
        for (var n = 0; n < 2; n++) writer.append("a/1", n, "w", "event");
        var reader = simulated.open();
        get(reader.head("a/1"));
        ring.countsByKind().clear();

        assertThat(get(reader.head("a/1"))).isEqualTo(2);
        assertThat(count("parvi.event")).isOne();

        writer.append("a/1", 2, "w", "event");
        ring.countsByKind().clear();
        assertThat(get(reader.head("a/1"))).isEqualTo(3);
        assertThat(count("parvi.event")).as("a new append needs a new proof").isEqualTo(3);
    }

    @Test
    void a_busy_node_reads_the_epoch_at_most_200_times_a_second() {
        var store = simulated.stores.open(ring, new RingClient(simulated.loop));
        ring.countsByKind().clear();

        for (var n = 0; n < 2_000; n++) {
            var append = firstAppend("a/" + n);
            simulated.loop.after(n / 4, () -> {
                var unused = store.append(append);
            });
        }
        simulated.loop.sleep(500);

        assertThat(count("FROM parvi.feed_epoch")).isBetween(50L, 103L);
    }

    @Test
    void a_copy_reads_a_busy_slice_several_times_as_fast_as_a_worker() {
        var store = simulated.stores.open(ring, new RingClient(simulated.loop));
        var cursor = simulated.loop.await(store.recentCursor()).join();
        var names = IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "a/" + n)
                .filter(name -> EventStore.Slices.of(name) == 0)
                .limit(2_500)
                .toList();
        simulated
                .loop
                .await(CompletableFuture.allOf(names.stream()
                        .map(name -> store.append(firstAppend(name)))
                        .toArray(CompletableFuture<?>[]::new)))
                .join();
        simulated.loop.await(store.awaitFeed()).join();

        var millis = Stream.of("", "a/")
                .map(prefix -> {
                    var begun = simulated.loop.now();
                    var page = simulated
                            .loop
                            .await(store.feed(EventStore.Slices.ALL, prefix, cursor, 5_000))
                            .join();
                    assertThat(page.events().stream()
                                    .map(event -> event.entity())
                                    .sorted()
                                    .toList())
                            .isEqualTo(names.stream().sorted().toList());
                    return simulated.loop.now() - begun;
                })
                .toList();

        assertThat(millis.get(0) * 5).isLessThan(millis.get(1));
    }

    private static EventLog.Append firstAppend(String entity) {
        return new EventLog.Append(entity, 0, "w", List.of(new EventStore.Record(ByteString.EMPTY, "")));
    }

    private long count(String text) {
        return ring.countsByKind().entrySet().stream()
                .filter(kind -> kind.getKey().contains(text))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
