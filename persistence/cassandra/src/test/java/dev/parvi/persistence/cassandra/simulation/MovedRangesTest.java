package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.appendOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which servers the store needs after each change of the ring, and that it misses no event. */
final class MovedRangesTest {
    private static final String ENTITY = "a/1";

    private final BlockingRing simulated = new BlockingRing(1_000, RingShape.SIX_IN_THREE_RACKS);
    private final RingServers servers = simulated.ring.servers();
    private final RingOperator operator = simulated.ring.operator();
    private final EventStore store = simulated.open();
    private final int sector = simulated.sectorOf(ENTITY);

    // The replicas of the entity at the start.
    private final RingServer first = servers.replicas(sector).get(0);
    private final RingServer second = servers.replicas(sector).get(1);
    private final RingServer third = servers.replicas(sector).get(2);

    @BeforeEach
    void append() {
        new StoreClient(store).append(ENTITY, 0, "w", "event");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void after_a_replacement_only_the_old_replicas_of_moved_ranges_are_needed(boolean hasSameAddress) {
        var elsewhere = IntStream.range(2, 1_000)
                .mapToObj(n -> "a/" + n)
                .filter(entity -> servers.replicas(simulated.sectorOf(entity)).contains(second))
                .filter(entity -> !servers.replicas(simulated.sectorOf(entity)).contains(first))
                .findFirst()
                .orElseThrow();
        operator.repair();
        var added = replaceFirst(hasSameAddress, true);

        assertThat(readsWithout(added, ENTITY)).isTrue();
        assertThat(readsWithout(second, elsewhere)).isTrue();
        assertThat(readsWithout(second, ENTITY)).isFalse();
    }

    @Test
    void each_repair_counts_for_its_range_and_outlasts_the_nodes() {
        replaceFirst(false, true);
        simulated.loop.sleep(30_000);
        for (var other = 0; other < RingServers.SECTORS; other++) if (other != sector) operator.repair(other, true);
        assertThat(readsWithout(second, ENTITY)).isFalse();

        operator.replace(lose(third), false, true);
        simulated.loop.sleep(30_000);
        operator.repair(sector, true);
        assertThat(readsWithout(second, ENTITY)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_incremental_repair_counts_only_for_a_server_that_has_bootstrapped(boolean bootstraps) {
        replaceFirst(false, bootstraps);
        simulated.loop.sleep(30_000);
        operator.repair(sector, false);

        assertThat(readsWithout(second, ENTITY)).isEqualTo(bootstraps);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_incremental_repair_does_not_count_after_one_that_may_have_run_during_a_decommission(boolean restarts) {
        simulated.without(first, () -> new StoreClient(store).append(ENTITY, 1, "w", "acknowledged"));
        simulated.loop.sleep(30_000);
        operator.setRepairsMeanwhile(true);
        operator.decommission(first);
        simulated.loop.sleep(30_000);
        if (restarts) store.close();
        var next = restarts ? simulated.open() : store;

        operator.replace(lose(third), false, true);
        simulated.loop.sleep(30_000);
        operator.repair(sector, false);
        simulated.loop.sleep(30_000);
        lose(second);

        assertThatThrownBy(next.head(ENTITY)::join).hasMessageContaining("until the changed ring is repaired");
    }

    @Test
    void the_removal_of_a_lost_server_needs_a_full_repair() {
        operator.remove(lose(first));
        simulated.loop.sleep(30_000);
        operator.repair(sector, false);
        assertThat(readsWithout(second, ENTITY)).isFalse();

        operator.repair(sector, true);
        assertThat(readsWithout(second, ENTITY)).isTrue();
    }

    @Test
    void a_decommission_needs_no_repair_although_another_server_is_down() {
        lose(third);
        operator.decommission(first);

        assertThat(store.head(ENTITY)).isCompletedWithValue(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_server_that_joins_needs_a_repair_only_if_it_does_not_bootstrap(boolean bootstraps) {
        var added = operator.join(bootstraps);
        var moved = IntStream.range(2, 1_000)
                .mapToObj(n -> "a/" + n)
                .filter(entity -> servers.replicas(simulated.sectorOf(entity)).contains(added))
                .findFirst()
                .orElseThrow();
        var old = servers.replicas(simulated.sectorOf(moved)).stream()
                .filter(server -> server != added)
                .findFirst()
                .orElseThrow();

        assertThat(readsWithout(old, moved)).isEqualTo(bootstraps);

        // nodetool rebuild leaves the same record as a bootstrap.
        added.hasBootstrapped = true;
        assertThat(readsWithout(old, moved)).isEqualTo(bootstraps);
    }

    @Test
    void a_new_replica_passes_its_gaps_on_when_it_is_decommissioned() {
        var added = replaceFirst(false, true);
        simulated.loop.sleep(30_000);
        operator.decommission(added);

        assertThat(readsWithout(second, ENTITY)).isFalse();
    }

    @Test
    void one_more_replica_needs_no_more_than_a_quorum_but_a_change_that_is_taken_back_does() {
        operator.alter(4);
        assertThat(readsWithout(second, ENTITY)).isTrue();
        operator.repair();
        simulated.loop.sleep(30_000);

        operator.alter(2);
        simulated.loop.sleep(10_000);
        operator.alter(3);
        assertThat(readsWithout(second, ENTITY)).isFalse();
    }

    @Test
    void no_replica_counts_as_old_after_several_changes_that_no_node_has_seen() {
        store.close();
        var added = replaceFirst(false, true);
        operator.join(true);
        simulated.loop.sleep(30_000);
        var started = simulated.open();
        assertThat(started.head(ENTITY)).isCompletedWithValue(1L);

        lose(servers.replicas(sector).stream()
                .filter(server -> server.rack.equals(added.rack))
                .findFirst()
                .orElseThrow());
        assertThatThrownBy(started.head(ENTITY)::join).hasMessageContaining("until the changed ring is repaired");
    }

    @Test
    void a_replacement_that_accepts_no_clients_yet_hides_no_event_when_a_second_server_stops() {
        var next = simulated.open();
        simulated.without(third, () -> new StoreClient(store).append(ENTITY, 1, "w", "acknowledged"));
        replaceFirst(true, false);

        var load = simulated.without(second, () -> next.recover(ENTITY));
        simulated.loop.sleep(30_000);

        assertThat(simulated.load(ENTITY)).containsExactly("event", "acknowledged");
        assertThatThrownBy(load::join).hasMessageContaining(second.hostId.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void two_old_replicas_that_are_cut_apart_hide_no_event(boolean isOnSecond) {
        var entities = IntStream.range(2, 10_000)
                .mapToObj(n -> "a/" + n)
                .filter(entity -> simulated.sectorOf(entity) == sector)
                .limit(10)
                .toList();
        for (var entity : entities) new StoreClient(store).append(entity, 0, "w", "event");
        for (var entity : entities)
            simulated.without(
                    isOnSecond ? third : second, () -> new StoreClient(store).append(entity, 1, "w", "acknowledged"));
        replaceFirst(false, false).setRefusesClients(true);
        second.cut(third);
        simulated.loop.sleep(30_000);

        var next = simulated.open();
        for (var entity : entities) assertThat(next.head(entity)).isCompletedWithValue(2L);
    }

    @Test
    void a_conditional_write_meets_an_event_that_only_one_replica_has() {
        var entity = IntStream.range(2, 1_000)
                .mapToObj(n -> "a/" + n)
                .filter(each -> simulated.sectorOf(each) == sector)
                .findFirst()
                .orElseThrow();
        var outdated = new PausingNode(simulated);
        assertThat(outdated.store.recover(entity)).isCompletedWithValue(0L);
        simulated.without(third, () -> new StoreClient(store).append(entity, 0, "w", "acknowledged"));
        replaceFirst(false, false);
        simulated.loop.sleep(30_000);

        var append =
                outdated.until(PausingNode.CONDITIONAL_WRITE, own -> own.append(appendOf(entity, 0, "old", "stale")));
        var unused = simulated.without(second, append::resume);

        assertThat(simulated.load(entity)).containsExactly("acknowledged");
    }

    private RingServer replaceFirst(boolean hasSameAddress, boolean bootstraps) {
        return operator.replace(lose(first), hasSameAddress, bootstraps);
    }

    private RingServer lose(RingServer server) {
        server.stop(false);
        simulated.loop.sleep(RingOperator.RING_DELAY_MILLIS + 1_000);
        return server;
    }

    /** A running store and a new one must agree, and a refusal must name the server. */
    private boolean readsWithout(RingServer server, String entity) {
        simulated.loop.sleep(30_000);
        lose(server);
        var reads = !store.replay(entity, 1, 1, 1, event -> {}).isCompletedExceptionally();
        try (var started = simulated.open()) {
            var replay = started.replay(entity, 1, 1, 1, event -> {});
            if (reads) assertThat(replay).isCompleted();
            else
                assertThatThrownBy(replay::join)
                        .hasMessageContainingAll(
                                server.hostId + " in rack " + server.rack, "until the changed ring is repaired");
        }
        server.start().forEach(Runnable::run);
        simulated.loop.sleep(15_000);
        return reads;
    }
}
