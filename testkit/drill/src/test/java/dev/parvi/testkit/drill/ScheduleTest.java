package dev.parvi.testkit.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static final Set<Needs> ALL = EnumSet.allOf(Needs.class);

    @Property(tries = 300, seed = "1")
    void a_seed_determines_the_schedule(
            @ForAll long seed,
            @ForAll @IntRange(min = 10, max = 1200) int seconds,
            @ForAll @IntRange(min = 1, max = 9) int nodes) {
        assertThat(schedule(seed, seconds, nodes, ALL)).isEqualTo(schedule(seed, seconds, nodes, ALL));
    }

    @Property(tries = 100, seed = "1")
    void the_faults_of_a_ring_come_first(@ForAll long seed) {
        assertThat(schedule(seed, 600, 3, ALL).episodes().subList(0, 2))
                .extracting(Episode::kind)
                .containsExactlyInAnyOrder(FaultKind.SERVER_LOSS, FaultKind.SERVER_FREEZE);
    }

    @Test
    void different_seeds_have_different_schedules() {
        var all = new HashSet<FaultSchedule>();
        for (var seed = 0; seed < 100; seed++) all.add(schedule(seed, 600, 3, ALL));
        assertThat(all).hasSize(100);
    }

    @Property(tries = 300, seed = "1")
    void every_fault_is_repaired_within_its_episode(
            @ForAll long seed,
            @ForAll @IntRange(min = 10, max = 1200) int seconds,
            @ForAll @IntRange(min = 1, max = 9) int nodes) {
        var last = Duration.ZERO;
        for (var episode : schedule(seed, seconds, nodes, ALL).episodes()) {
            assertThat(brokenBy(episode, new HashSet<>())).as("%s", episode).isEmpty();
            for (var step : episode.steps()) {
                assertThat(step.at()).isGreaterThanOrEqualTo(last).isLessThan(Duration.ofSeconds(seconds));
                last = step.at();
            }
        }
    }

    @Property(tries = 300, seed = "1")
    void faults_only_affect_nodes_of_the_cluster(@ForAll long seed, @ForAll @IntRange(min = 1, max = 9) int nodes) {
        for (var episode : schedule(seed, 900, nodes, ALL).episodes()) {
            var names = TestCluster.names(episode.kind() == FaultKind.SCALE ? nodes + 2 : nodes);
            for (var step : faults(episode))
                if (step.fault().needs() != Needs.STORE) assertThat(names).containsAll(named(step.fault()));
        }
    }

    @Property(tries = 200, seed = "1")
    void without_network_faults_only_processes_fail(@ForAll long seed, @ForAll @IntRange(min = 1, max = 5) int nodes) {
        var schedule = schedule(seed, 600, nodes, EnumSet.of(Needs.NODES, Needs.PROCESSES));
        assertThat(schedule.episodes()).isNotEmpty();
        for (var episode : schedule.episodes())
            for (var step : faults(episode)) assertThat(step.fault().needs()).isIn(Needs.NODES, Needs.PROCESSES);
    }

    @Test
    void skipped_faults_are_reported() {
        assertThat(skipped(3, EnumSet.of(Needs.NODES, Needs.PROCESSES)))
                .containsExactly(
                        FaultKind.STARVE,
                        FaultKind.MINORITY,
                        FaultKind.APART,
                        FaultKind.BRIDGE,
                        FaultKind.ONE_WAY,
                        FaultKind.LOSS,
                        FaultKind.FLAP,
                        FaultKind.FREEZE_AND_CUT,
                        FaultKind.POWER_LOSS,
                        FaultKind.DISK_FULL,
                        FaultKind.DISK_SLOW,
                        FaultKind.DISK_ERROR,
                        FaultKind.CLOCK_JUMP,
                        FaultKind.DELAY,
                        FaultKind.REORDER,
                        FaultKind.CORRUPT,
                        FaultKind.STORE_OUTAGE,
                        FaultKind.STORE_FREEZE,
                        FaultKind.SERVER_LOSS,
                        FaultKind.SERVER_FREEZE,
                        FaultKind.LASTING_LINK,
                        FaultKind.LASTING_LOSS,
                        FaultKind.LASTING_STORE);
        assertThat(skipped(
                        2,
                        EnumSet.of(
                                Needs.NODES,
                                Needs.PROCESSES,
                                Needs.CPU,
                                Needs.DISK,
                                Needs.CLOCK,
                                Needs.PACKETS,
                                Needs.STORE)))
                .containsExactly(
                        FaultKind.APART,
                        FaultKind.ONE_WAY,
                        FaultKind.LOSS,
                        FaultKind.FLAP,
                        FaultKind.LASTING_LINK,
                        FaultKind.LASTING_STORE);
        assertThat(skipped(4, EnumSet.complementOf(EnumSet.of(Needs.PACKETS))))
                .containsExactly(FaultKind.DELAY, FaultKind.REORDER, FaultKind.CORRUPT);
        assertThat(skipped(3, ALL)).isEmpty();
    }

    /** Half an hour is a typical duration of a drill. */
    @Property(tries = 100, seed = "1")
    void half_an_hour_contains_every_kind_of_fault(@ForAll long seed) {
        var kinds = schedule(seed, 1_800, 3, ALL).episodes().stream()
                .map(Episode::kind)
                .collect(Collectors.toSet());
        assertThat(kinds).containsExactlyInAnyOrderElementsOf(FaultSchedule.kinds(3, ALL));
    }

    @Test
    void a_ring_is_for_four_nodes_or_more() {
        assertThat(FaultSchedule.kinds(3, ALL)).doesNotContain(FaultKind.RING);
        assertThat(FaultSchedule.kinds(4, ALL)).containsExactly(FaultKind.values());
    }

    private static FaultSchedule schedule(long seed, int seconds, int nodes, Set<Needs> allowed) {
        return FaultSchedule.of(seed, Duration.ofSeconds(seconds), nodes, FaultSchedule.kinds(nodes, allowed));
    }

    /** Returns the faults that are still active at the end of the episode. */
    private static Set<String> brokenBy(Episode episode, Set<String> broken) {
        for (var step : faults(episode)) {
            var verb = step.fault().toString().split(" ")[0];
            // The repair of the store is also that of one of its servers.
            if (step.fault().toString().contains(" server-"))
                assertThat(broken.add("store")).isTrue();
            else
                switch (verb) {
                    case "kill", "terminate", "freeze", "starve", "exhaust", "jump", "stop", "add" ->
                        named(step.fault())
                                .forEach(name -> assertThat(broken.add(name)).isTrue());
                    case "restart", "thaw", "feed", "right", "start", "remove" ->
                        named(step.fault())
                                .forEach(name -> assertThat(broken.remove(name)).isTrue());
                    case "flap" -> {}
                    // Affects all nodes; the following restart names them.
                    case "power" -> broken.addAll(named(last(episode)));
                    case "fill", "slow", "fail" ->
                        assertThat(broken.add("disk")).isTrue();
                    case "clear" -> assertThat(broken.remove("disk")).isTrue();
                    case "mend" -> {
                        assertThat(broken.remove("disk")).isTrue();
                        if (episode.kind() == FaultKind.DISK_ERROR) broken.addAll(named(last(episode)));
                    }
                    case "heal" -> assertThat(broken.remove("network")).isTrue();
                    default -> broken.add("network");
                }
        }
        return broken;
    }

    private static Fault last(Episode episode) {
        var faults = faults(episode);
        return faults.get(faults.size() - 1).fault();
    }

    private static List<Episode.FaultStep> faults(Episode episode) {
        return episode.steps().stream()
                .filter(Episode.FaultStep.class::isInstance)
                .map(Episode.FaultStep.class::cast)
                .toList();
    }

    private static List<FaultKind> skipped(int nodes, Set<Needs> allowed) {
        var possible = FaultSchedule.kinds(nodes, allowed);
        return FaultSchedule.kinds(nodes, ALL).stream()
                .filter(kind -> !possible.contains(kind))
                .toList();
    }

    @Test
    void a_restore_happens_while_no_node_runs_and_needs_no_reset() {
        var script = new Script(new Random(1), 2, Duration.ZERO);
        FaultKind.RESTORE.write(script);
        assertThat(script.toEpisode(FaultKind.RESTORE).steps())
                .map(step -> step instanceof Episode.FaultStep failing
                        ? failing.fault().toString().split(" ")[0]
                        : ((Episode.TaskStep) step).task().name())
                .containsExactly("terminate", "terminate", "RESTORE", "restart");
    }

    private static Set<String> named(Fault fault) {
        return Arrays.stream(fault.toString().split("[ |]+"))
                .filter(word -> word.matches("[A-Z]|store"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void an_episode_is_printed_in_its_notation() {
        var frozen = new Script(new Random(1), 3, Duration.ofSeconds(5));
        FaultKind.FREEZE_AND_CUT.write(frozen);
        var notation = faults(frozen.toEpisode(FaultKind.FREEZE_AND_CUT)).stream()
                .map(step -> step.fault().toString())
                .toList();
        var stale = notation.get(0).substring("freeze ".length());
        var others = TestCluster.names(3).stream()
                .filter(name -> !name.equals(stale))
                .collect(Collectors.joining(" "));
        assertThat(notation)
                .isEqualTo(List.of("freeze " + stale, "partition " + stale + " | " + others, "thaw " + stale, "heal"));
    }
}
