package dev.parvi.runtime.cluster;

import static dev.parvi.runtime.cluster.SickCluster.SERVED_WITHIN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges the rules of membership while their faults last. */
@Tag("unit")
final class StayingUpTest {
    private static final long FIRST_SEED = Long.getLong("parvi.seeds.first", 2001);

    @ParameterizedTest
    @EnumSource
    void a_lasting_fault_costs_one_node_that_has_it(Ailment ailment) {
        for (var size : List.of(2, 3))
            for (var number = 0; number < 2; number++) lastingFault(ailment, size, number, number);
    }

    @Tag("seeds")
    @ParameterizedTest
    @EnumSource
    void a_lasting_fault_costs_one_node_of_any_number(Ailment ailment) {
        for (var seed = FIRST_SEED; seed < FIRST_SEED + 10; seed++)
            for (var size : List.of(2, 3, 5)) lastingFault(ailment, size, seed, (int) (seed % size));
        lastingFault(ailment, 25, FIRST_SEED, (int) (FIRST_SEED % 25));
    }

    private static void lastingFault(Ailment ailment, int size, long seed, int number) {
        SickCluster.run(size, seed, cluster -> {
            var sick = cluster.machine(number);
            var other = cluster.loop.oneOf(cluster.allBut(sick));
            ailment.strike(cluster, sick, other);

            cluster.await(
                    "the others serve", SERVED_WITHIN, () -> cluster.members().size() < size && cluster.serves());
            cluster.requireServiceFor(size > 5 ? 20_000 : 90_000);

            assertThat(cluster.lost).hasSize(1).isSubsetOf(ailment.sufferers(cluster, sick, other));
            assertThat(cluster.members())
                    .allSatisfy(member -> assertThat(member.log)
                            .singleElement()
                            .asString()
                            .startsWith("Node " + cluster.lost.get(0) + " "));
            cluster.heal();
            cluster.awaitWhole();
            assertThat(cluster.lost).hasSize(1);
        });
    }

    @ParameterizedTest
    @EnumSource(
            names = {"CRASH", "POWER_CUT"},
            mode = EnumSource.Mode.EXCLUDE)
    void a_short_fault_costs_no_node(Ailment ailment) {
        for (var size : List.of(2, 3, 5)) shortFault(ailment, size);
    }

    private static void shortFault(Ailment ailment, int size) {
        SickCluster.run(size, size, cluster -> {
            ailment.strike(cluster, cluster.machine(0), cluster.machine(1));
            cluster.loop.sleep(2_500);
            cluster.heal();
            cluster.loop.sleep(SERVED_WITHIN);

            assertThat(cluster.lost).isEmpty();
            assertThat(cluster.serves()).isTrue();
        });
    }

    @Test
    void one_refused_connection_proves_no_crash() {
        shortFault(Ailment.LINK_REFUSES, 3);
    }

    @Test
    void a_refused_link_between_two_nodes_proves_no_crash() {
        SickCluster.run(2, 1, cluster -> {
            Ailment.LINK_REFUSES.strike(cluster, cluster.machine(0), cluster.machine(1));
            cluster.loop.sleep(5_000);
            cluster.heal();
            cluster.loop.sleep(SERVED_WITHIN);

            assertThat(cluster.lost).isEmpty();
        });
    }

    @Test
    void a_node_without_the_store_is_named_by_all_others() {
        SickCluster.run(
                3,
                1,
                cluster -> requireLog(
                        cluster,
                        Ailment.WITHOUT_STORE,
                        "Node " + cluster.machine(0)
                                + " is removed: it does not reach the store, although other nodes do"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CANNOT_WRITE    | its writes to the store fail, although other nodes can write
            SLOW_STORE      | the store answers it much later than other nodes
            BLOCKED_THREADS | its requests get no thread
            BLOCKED_LOG     | its output is blocked, so its audit log is full
            """)
    void a_node_that_cannot_work_is_named_with_its_obstacle(Ailment ailment, String obstacle) {
        SickCluster.run(
                3,
                1,
                cluster -> requireLog(cluster, ailment, "Node " + cluster.machine(0) + " is removed: " + obstacle));
    }

    @Test
    void a_node_that_cannot_write_goes() {
        lastingFault(Ailment.CANNOT_WRITE, 3, 1, 0);
    }

    @Test
    void a_node_that_cannot_work_stays_out_however_long_that_lasts() {
        SickCluster.run(3, 1, cluster -> {
            Ailment.BLOCKED_LOG.strike(cluster, cluster.machine(0), cluster.machine(0));
            cluster.loop.sleep(800_000);

            assertThat(cluster.admitted).isEmpty();
            assertThat(cluster.serves()).isTrue();
        });
    }

    @Test
    void a_healthy_cluster_writes_nothing_to_check_its_work() {
        SickCluster.run(3, 1, cluster -> {
            cluster.loop.sleep(60_000);

            assertThat(cluster.store.checks).isZero();
        });
    }

    /** Only one node has commands, so the others do not notice the fault by themselves. */
    @Test
    void a_store_that_is_read_only_for_all_costs_no_node() {
        requireNoLoss(cluster -> {
            cluster.allBut(cluster.machine(0)).forEach(idle -> idle.commandsPerSecond = 0);
            cluster.machines.forEach(machine -> machine.canWrite = false);
            cluster.loop.sleep(60_000);
            for (var machine : cluster.allBut(cluster.machine(0))) machine.canWrite = true;
            cluster.loop.sleep(12_000);
            cluster.heal();
        });
    }

    @Test
    void a_store_that_has_lost_some_ranges_costs_no_node_whose_checks_hit_them() {
        requireNoLoss(cluster -> {
            cluster.machines.forEach(machine -> machine.hasFailingCommands = true);
            cluster.machine(0).canWrite = false;
        });
    }

    @Test
    void nodes_whose_work_is_similarly_slow_all_stay() {
        requireNoLoss(cluster -> {
            cluster.machines.forEach(machine -> machine.threadDelayMillis = 2_000);
            cluster.machine(0).threadDelayMillis = 5_000;
        });
    }

    @Test
    void the_busiest_node_stays_although_its_work_waits() {
        requireNoLoss(cluster -> {
            cluster.machine(0).commandsPerSecond = 5_000;
            cluster.machine(0).threadDelayMillis = 4_000;
        });
    }

    @Test
    void a_node_that_is_the_busiest_with_queries_stays() {
        requireNoLoss(cluster -> {
            cluster.machine(0).queriesPerSecond = 5_000;
            cluster.machine(0).threadDelayMillis = 4_000;
        });
    }

    @Test
    void a_log_that_blocks_on_all_nodes_costs_none_although_only_one_has_filled_its_queue() {
        requireNoLoss(cluster -> {
            cluster.machines.forEach(machine -> machine.isLogRead = false);
            cluster.machine(0).hasRoomInLog = false;
        });
    }

    @Test
    void a_new_node_may_be_slow_at_first() {
        SickCluster.run(3, 1, cluster -> {
            var restarted = cluster.machine(1);
            cluster.kill(restarted);
            cluster.await("it joins", SERVED_WITHIN, () -> !cluster.admitted.isEmpty());
            restarted.threadDelayMillis = 5_000;
            cluster.loop.sleep(25_000);
            cluster.heal();
            cluster.loop.sleep(SERVED_WITHIN);

            assertThat(cluster.lost).containsExactly(restarted);
        });
    }

    private static void requireNoLoss(Consumer<SickCluster> fault) {
        SickCluster.run(3, 1, cluster -> {
            fault.accept(cluster);
            cluster.loop.sleep(60_000);

            assertThat(cluster.lost).isEmpty();
        });
    }

    @Test
    void the_younger_end_of_a_broken_link_goes_and_both_are_named() {
        SickCluster.run(
                3,
                1,
                cluster -> requireLog(
                        cluster,
                        Ailment.LINK_DROPS,
                        "Node " + cluster.machine(1) + " is removed: the network between it and " + cluster.machine(0)
                                + " is broken, too slow, or loses packets"));
    }

    private static void requireLog(SickCluster cluster, Ailment ailment, String line) {
        ailment.strike(cluster, cluster.machine(0), cluster.machine(1));
        cluster.loop.sleep(SERVED_WITHIN);
        assertThat(cluster.members())
                .hasSize(2)
                .allSatisfy(member -> assertThat(member.log).containsExactly(line));
    }

    @Test
    void the_node_that_loses_packets_goes_although_it_is_the_oldest() {
        for (var seed = 0; seed < 4; seed++) lastingFault(Ailment.LOSSY, 3, seed, 0);
    }

    @Test
    void the_healthy_one_of_two_survives_although_it_is_the_youngest() {
        for (var ailment : List.of(Ailment.FREEZE, Ailment.GRAY, Ailment.ISOLATED_WITHOUT_STORE))
            lastingFault(ailment, 2, 7, 0);
    }

    @Test
    void an_isolated_node_does_not_evict_the_majority() {
        SickCluster.run(3, 1, cluster -> {
            // The others pause, so it uses up its tolerance before they do.
            Ailment.ISOLATED.strike(cluster, cluster.machine(0), cluster.machine(0));
            cluster.allBut(cluster.machine(0)).forEach(other -> other.pause(8_000));
            cluster.loop.sleep(SERVED_WITHIN);

            assertThat(cluster.lost).containsExactly(cluster.machine(0));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void a_crash_needs_no_roll_call(int size) {
        SickCluster.run(size, 1, cluster -> {
            cluster.kill(cluster.machine(0));

            cluster.await(
                    "all others have marked it as down",
                    1_000,
                    () -> cluster.members().stream()
                            .filter(NodeProcess::isAlive)
                            .allMatch(member -> member.view().others().size() == size - 2));
        });
    }

    @Test
    void the_last_of_three_serves() {
        SickCluster.run(3, 1, cluster -> {
            Ailment.CRASH.strike(cluster, cluster.machine(0), cluster.machine(2));
            Ailment.POWER_CUT.strike(cluster, cluster.machine(1), cluster.machine(2));

            cluster.awaitService(SERVED_WITHIN);
            cluster.requireServiceFor(60_000);
            assertThat(cluster.lost).doesNotContain(cluster.machine(2));
        });
    }

    @Test
    void a_node_that_crashes_again_and_again_takes_no_other_with_it() {
        SickCluster.run(3, 1, cluster -> {
            var sick = cluster.machine(0);
            cluster.alternate(7_000, () -> cluster.kill(sick), 11_000, () -> cluster.kill(sick));
            cluster.loop.sleep(200_000);

            assertThat(cluster.lost).hasSizeGreaterThan(10).containsOnly(sick);
        });
    }

    @Test
    void a_node_may_be_silent_while_it_starts() {
        SickCluster.run(3, 1, cluster -> {
            cluster.machine(1).slowStartMillis = 25_000;
            cluster.kill(cluster.machine(1));
            cluster.loop.sleep(90_000);

            assertThat(cluster.lost).containsExactly(cluster.machine(1));
            assertThat(cluster.members()).hasSize(3);
        });
    }

    @Test
    void a_store_that_is_slow_or_away_costs_no_node() {
        SickCluster.run(3, 1, cluster -> {
            cluster.store.writeMillis = 5_000;
            for (var millis : List.of(1_000, 2_800, 5_000)) {
                cluster.store.readMillis = millis;
                cluster.loop.sleep(60_000);
            }
            cluster.heal();
            cluster.machines.forEach(machine -> machine.hasStore = false);
            cluster.loop.sleep(200_000);
            assertThat(cluster.members()).allMatch(member -> member.membership.isCertain(), "answers queries");
            // Drivers connect again at different times.
            for (var machine : cluster.machines) {
                machine.hasStore = true;
                cluster.loop.sleep(12_000);
            }

            assertThat(cluster.lost).isEmpty();
            assertThat(cluster.serves()).isTrue();
        });
    }

    @Test
    void a_slow_store_only_delays_an_eviction() {
        SickCluster.run(3, 1, cluster -> {
            cluster.store.readMillis = 3_100;
            Ailment.LINK_DROPS.strike(cluster, cluster.machine(0), cluster.machine(1));

            cluster.awaitService(2 * SERVED_WITHIN);
            assertThat(cluster.lost).hasSize(1).doesNotContain(cluster.machine(2));
        });
    }

    @Test
    void short_outages_of_the_store_keep_no_node_that_lacks_it() {
        SickCluster.run(3, 1, cluster -> {
            var others = cluster.allBut(cluster.machine(0));
            cluster.machine(0).hasStore = false;
            cluster.alternate(
                    4_000, () -> others.forEach(other -> other.hasStore = false),
                    25_000, () -> others.forEach(other -> other.hasStore = true));

            cluster.awaitService(SERVED_WITHIN);
            assertThat(cluster.lost).containsExactly(cluster.machine(0));
        });
    }

    @Test
    void the_node_whose_network_returns_last_stays() {
        SickCluster.run(3, 1, cluster -> {
            var last = cluster.machine(0);
            cluster.machines.forEach(machine -> Ailment.ISOLATED_WITHOUT_STORE.strike(cluster, machine, machine));
            cluster.loop.sleep(20_000);
            for (var machine : cluster.allBut(last)) {
                machine.hasStore = true;
                cluster.allBut(last).forEach(other -> machine.to(other).heal());
            }
            cluster.loop.sleep(1_500);
            cluster.heal();
            cluster.loop.sleep(SERVED_WITHIN);

            assertThat(cluster.lost).isEmpty();
        });
    }

    @Test
    void a_start_does_not_excuse_a_broken_link() {
        SickCluster.run(3, 1, cluster -> {
            Ailment.LINK_DROPS.strike(cluster, cluster.machine(1), cluster.machine(2));
            cluster.kill(cluster.machine(1));
            cluster.kill(cluster.machine(2));
            // Both may join, because neither is a member yet when the other checks its links.
            cluster.await("one joins", SERVED_WITHIN, () -> !cluster.admitted.isEmpty());
            cluster.loop.sleep(20_000);

            cluster.requireServiceFor(SERVED_WITHIN);
        });
    }

    @Test
    void the_restart_of_another_node_does_not_end_a_probation() {
        SickCluster.run(3, 1, cluster -> {
            Ailment.LOSSY.strike(cluster, cluster.machine(0), cluster.machine(0));
            cluster.await(
                    "it is evicted", SERVED_WITHIN, () -> cluster.members().size() == 2);
            cluster.kill(cluster.machine(1));
            cluster.loop.sleep(120_000);

            assertThat(cluster.admitted).containsExactly(cluster.machine(1));
        });
    }

    @Test
    void a_pause_of_all_nodes_costs_none() {
        SickCluster.run(3, 1, cluster -> {
            for (var times = 0; times < 5; times++) {
                cluster.machines.forEach(machine -> machine.pause(10_000 + cluster.loop.below(1_000)));
                cluster.loop.sleep(15_000);
            }

            assertThat(cluster.lost).isEmpty();
        });
    }

    @Test
    void a_machine_that_starves_all_nodes_costs_none() {
        SickCluster.run(3, 1, cluster -> {
            for (var machine : cluster.machines) {
                cluster.alternate(2_200, () -> machine.pause(2_200), 200 + 30 * machine.number, () -> {});
                cluster.loop.sleep(800);
            }
            cluster.loop.sleep(120_000);

            assertThat(cluster.lost).isEmpty();
        });
    }

    /** One after the other, the nodes need long for a collection of their garbage. */
    @Test
    void nodes_that_starve_together_stay_although_their_answers_take_long() {
        SickCluster.run(3, 1, cluster -> {
            for (var machine : cluster.machines)
                cluster.alternate(1_000, () -> machine.pause(1_000), 100 + 30 * machine.number, () -> {});
            for (var turn = 0; turn < 6; turn++) {
                cluster.machine(turn % 3).pause(22_000);
                cluster.loop.sleep(40_000);
            }
            assertThat(cluster.lost).isEmpty();
        });
    }

    @Test
    void a_cluster_that_is_slow_as_a_whole_loses_no_node() {
        SickCluster.run(3, 1, cluster -> {
            for (var delay = 250; delay <= 2_000; delay += 250) {
                for (var machine : cluster.machines)
                    for (var other : cluster.machines) machine.to(other).delay(delay);
                cluster.loop.sleep(10_000);
            }
            cluster.loop.sleep(60_000);

            assertThat(cluster.lost).isEmpty();
        });
    }

    @Test
    void nodes_wait_while_all_links_and_the_store_are_away() {
        SickCluster.run(3, 1, cluster -> {
            cluster.machines.forEach(machine -> Ailment.ISOLATED_WITHOUT_STORE.strike(cluster, machine, machine));
            cluster.loop.sleep(300_000);
            cluster.heal();
            cluster.loop.sleep(SERVED_WITHIN);

            assertThat(cluster.lost).isEmpty();
            assertThat(cluster.serves()).isTrue();
        });
    }

    @Test
    void the_resolver_removes_a_frozen_node_if_the_store_stays_away() {
        SickCluster.run(3, 1, cluster -> {
            cluster.machines.forEach(machine -> machine.hasStore = false);
            Ailment.FREEZE.strike(cluster, cluster.machine(0), cluster.machine(1));
            cluster.loop.sleep(140_000);

            assertThat(cluster.members())
                    .filteredOn(member -> !member.machine.isPaused())
                    .hasSize(2)
                    .allSatisfy(member -> assertThat(member.view().others()).hasSize(1));
        });
    }

    @Test
    void a_fault_that_comes_and_goes_keeps_its_node_out_for_longer_each_time() {
        SickCluster.run(3, 1, cluster -> {
            var sick = cluster.machine(2);
            cluster.alternate(
                    15_000,
                    () -> Ailment.ISOLATED.strike(cluster, sick, sick),
                    25_000,
                    () -> cluster.machines.forEach(SickMachine::heal));
            cluster.loop.sleep(500_000);

            assertThat(cluster.lost).containsOnly(sick).hasSizeBetween(2, 4);
        });
    }

    /** Six links between three nodes, and three to the store. Each eighth matrix has the same connections to the store. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void in_each_matrix_of_three_nodes_those_with_the_store_serve_or_all_wait(int withoutStore) {
        for (var links = 0; links < 64; links++) matrix(withoutStore, links);
    }

    private static void matrix(int withoutStore, int links) {
        SickCluster.run(3, withoutStore * 64L + links, cluster -> {
            var bit = 0;
            for (var machine : cluster.machines) {
                machine.hasStore = (withoutStore & (1 << machine.number)) == 0;
                for (var other : cluster.allBut(machine))
                    if ((links & (1 << bit++)) != 0) machine.to(other).drop();
            }
            var survivors = largestSoundGroup(cluster);

            if (survivors == 0) {
                cluster.loop.sleep(60_000);
                assertThat(cluster.lost).isEmpty();
            } else {
                cluster.awaitService(SERVED_WITHIN);
                cluster.requireServiceFor(20_000);
                assertThat(cluster.members()).hasSize(survivors);
                assertThat(cluster.lost).hasSize(3 - survivors);
            }
            cluster.heal();
            cluster.awaitWhole();
        });
    }

    /** Returns the size of the largest group of machines that reach the store and each other. */
    private static int largestSoundGroup(SickCluster cluster) {
        return IntStream.range(0, 8)
                .mapToObj(group -> cluster.machines.stream()
                        .filter(machine -> (group & (1 << machine.number)) != 0)
                        .toList())
                .filter(group -> group.stream()
                        .allMatch(one -> one.hasStore
                                && group.stream()
                                        .allMatch(other -> one.to(other).isSound())))
                .mapToInt(List::size)
                .max()
                .orElseThrow();
    }

    @Test
    void few_of_many_nodes_write_to_the_store_for_an_eviction() {
        evictFrom(12, Ailment.FREEZE);
    }

    @Tag("seeds")
    @ParameterizedTest
    @EnumSource(names = {"CRASH", "FREEZE"})
    void few_of_a_hundred_nodes_write_to_the_store_for_an_eviction(Ailment ailment) {
        evictFrom(100, ailment);
    }

    private static void evictFrom(int size, Ailment ailment) {
        SickCluster.run(size, 1, cluster -> {
            ailment.strike(cluster, cluster.machine(0), cluster.machine(0));

            cluster.awaitService(SERVED_WITHIN);
            assertThat(cluster.lost).hasSize(1);
            assertThat(cluster.store.writers).hasSizeLessThan(10);
        });
    }
}
