package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.appendOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.StoreClient;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a quorum serves while servers only stop and start. */
final class UnchangedRingTest {
    private final BlockingRing simulated = new BlockingRing(1_000, RingShape.SIX_IN_THREE_RACKS);
    private final EventStore store = simulated.open();
    private final List<RingServer> rack = simulated.ring.servers().all().stream()
            .filter(server -> server.rack.equals("c"))
            .toList();

    @BeforeEach
    void append() {
        new StoreClient(store).append("a/1", 0, "w", "event");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_quorum_serves_while_a_rack_is_drained_stops_and_returns(boolean showsStops) {
        if (!showsStops) simulated.ring.systemTables().hideStops();
        rack.forEach(server -> server.setRefusesClients(true));
        simulated.loop.sleep(25_000);
        assertServes(store, 1);

        rack.forEach(server -> server.stop(true));
        assertServes(store, 2);
        assertServes(simulated.open(), 3);

        rack.get(0).start();
        assertServes(simulated.open(), 4);
    }

    @Test
    void a_server_that_has_announced_its_stop_causes_no_further_reads() {
        var usual = readsOfAHead(simulated.open());
        simulated.ring.servers().replicas(simulated.sectorOf("a/1")).get(0).stop(true);
        simulated.loop.sleep(5_000);

        assertThat(readsOfAHead(simulated.open())).isEqualTo(usual);
    }

    @Test
    void a_refusal_names_the_server_that_has_not_shown_its_data() {
        var replicas = simulated.ring.servers().replicas(simulated.sectorOf("a/1"));
        replicas.get(0).stop(true);
        simulated.loop.sleep(40_000);
        replicas.get(0).start();
        replicas.get(1).stop(true);

        assertThatThrownBy(store.head("a/1")::join)
                .hasMessageContainingAll(
                        replicas.get(0).hostId + " in rack",
                        replicas.get(1).hostId + " in rack",
                        "restarted with its data")
                .hasMessageNotContaining("changed ring");
        simulated.loop.sleep(RingServer.START_MILLIS);
        assertThat(store.head("a/1")).isCompletedWithValue(1L);
    }

    @Test
    void appends_to_a_larger_ring_do_not_check_it() {
        var before = simulated.ring.systemTables().views();
        for (var head = 1; head <= 100; head++) new StoreClient(store).append("a/1", head, "w", "event");
        assertThat(simulated.ring.systemTables().views() - before)
                .as("the regular look")
                .isLessThanOrEqualTo(1);
    }

    private static void assertServes(EventStore node, long head) {
        assertThat(node.recover("a/1")).isCompletedWithValue(head);
        assertThat(node.append(appendOf("a/1", head, "w" + head, "event")))
                .isCompletedWithValue(new Appended(head + 1));
        assertThat(node.awaitFeed()).isCompleted();
        assertThat(node.feed(Slices.ALL, "", "", 100)).isCompleted();
        assertThat(node.entities("", "", 100))
                .isCompletedWithValueMatching(page -> page.entities().size() == 1);
    }

    private long readsOfAHead(EventStore node) {
        simulated.ring.countsByKind().clear();
        assertThat(node.head("a/1")).isCompletedWithValue(1L);
        return simulated.ring.countsByKind().entrySet().stream()
                .filter(kind -> kind.getKey().contains("parvi.event"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
