package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when the store needs all replicas, and what it pays for knowing that. */
final class RingWatchTest {
    private final BlockingRing simulated = new BlockingRing(1_000);
    private final RingServers servers = simulated.ring.servers();
    private final EventStore store = simulated.open();

    @BeforeEach
    void append() {
        new StoreClient(store).append("a/1", 0, "w", "event");
    }

    @Test
    void an_unchanged_ring_serves_without_one_server() {
        assertThat(servesWithoutOneServer()).isTrue();
    }

    @Test
    void a_server_that_joins_or_is_decommissioned_needs_no_repair() {
        servers.join();
        assertThat(servesWithoutOneServer()).isTrue();
        servers.decommission();
        assertThat(servesWithoutOneServer()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLACEMENT", "REPLACEMENT_AT_THE_SAME_ADDRESS"})
    void all_replicas_are_needed_until_a_repair_after_the_change(RingChange change) {
        servers.repair();
        simulated.loop.sleep(change.begin(simulated.ring));
        assertThat(servesWithoutOneServer()).isFalse();

        servers.repair();
        assertThat(servesWithoutOneServer()).isTrue();
    }

    @Test
    void a_server_that_joins_without_its_data_needs_a_repair() {
        servers.join(false);
        assertThat(servesWithoutOneServer()).isFalse();

        servers.repair();
        assertThat(servesWithoutOneServer()).isTrue();
    }

    @Test
    void the_removal_of_a_lost_server_needs_a_repair() {
        servers.join();
        assertThat(servesWithoutOneServer()).isTrue();

        simulated.loop.sleep(RingChange.REMOVENODE.begin(simulated.ring));
        assertThat(servesWithoutOneServer()).isFalse();

        servers.repair();
        assertThat(servesWithoutOneServer()).isTrue();
    }

    @Test
    void a_replacement_at_the_same_address_loses_nothing_when_a_second_server_stops() {
        var next = simulated.open();
        simulated.without(2, () -> new StoreClient(store).append("a/1", 1, "w", "acknowledged"));
        replaceFirstByCopyOfLast(true);

        var load = simulated.without(1, () -> next.recover("a/1"));

        simulated.loop.sleep(30_000);
        assertThat(simulated.load("a/1")).containsExactly("event", "acknowledged");
        assertThatThrownBy(load::join).hasMessageContaining("until the changed ring is repaired");
    }

    @Test
    void a_conditional_write_on_a_changed_ring_meets_an_event_that_only_one_replica_has() {
        var outdated = new PausingNode(simulated);
        assertThat(outdated.store.recover("a/2")).isCompletedWithValue(0L);
        simulated.without(2, () -> new StoreClient(store).append("a/2", 0, "w", "acknowledged"));
        replaceFirstByCopyOfLast(false);
        simulated.loop.sleep(30_000);

        var append =
                outdated.until(PausingNode.CONDITIONAL_WRITE, own -> own.append(appendOf("a/2", 0, "old", "stale")));
        var unused = simulated.without(1, append::resume);

        assertThat(simulated.load("a/2")).containsExactly("acknowledged");
    }

    @Test
    void a_change_that_is_taken_back_still_needs_a_repair() {
        servers.alter(2);
        simulated.loop.sleep(10_000);
        servers.alter(3);

        assertThat(servesWithoutOneServer()).isFalse();
    }

    @Test
    void appends_to_a_larger_ring_do_not_check_it() {
        servers.join();
        simulated.loop.sleep(30_000);
        var before = servers.views();

        for (var head = 1; head <= 100; head++) new StoreClient(store).append("a/1", head, "w", "event");

        assertThat(servers.views() - before).as("the regular look").isLessThanOrEqualTo(1);
    }

    private void replaceFirstByCopyOfLast(boolean hasSameAddress) {
        simulated.replica(0).lose();
        simulated.loop.sleep(RingServers.RING_DELAY_MILLIS + 1_000);
        var copy = new Replica();
        simulated.replica(2).streamTo(copy);
        servers.replace(simulated.replica(0), copy, hasSameAddress);
    }

    /** A running store and a new one must agree. */
    private boolean servesWithoutOneServer() {
        simulated.loop.sleep(30_000);
        var stopped = servers.replicas().get(1);
        stopped.stop();
        simulated.loop.sleep(60_000);
        var serves = !store.head("a/1").isCompletedExceptionally();
        try (var started = simulated.open()) {
            if (serves) assertThat(get(started.head("a/1"))).isOne();
            else
                assertThatThrownBy(() -> get(started.head("a/1")))
                        .hasMessageContaining("until the changed ring is repaired");
        }
        stopped.start().forEach(Runnable::run);
        simulated.loop.sleep(10_000);
        return serves;
    }
}
