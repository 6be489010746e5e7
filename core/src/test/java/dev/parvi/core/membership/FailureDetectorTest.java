package dev.parvi.core.membership;

import static dev.parvi.core.membership.FailureDetector.ROUND_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.membership.FailureDetector.ClusterView;
import dev.parvi.protobuf.DelayReport;
import dev.parvi.protobuf.Eviction.Cause;
import dev.parvi.protobuf.PeerReport;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that node 1 of three accuses node 3 no sooner than the settings say: a pause of 3 s is acceptable, and a link may fail for 9 s. */
final class FailureDetectorTest {
    private static final long OBSERVED = 3;

    private final FailureDetector detector = new FailureDetector(1, new FailureTimes(3_000, 6_000, 20_000), 0);
    private final Set<Long> silent = new HashSet<>();
    private final Set<Long> withoutStore = new HashSet<>();
    private PortAnswer port = PortAnswer.ACCEPTED;
    private List<Long> lateForWitness = List.of();
    private boolean hasUnreachable;
    private WorkState work = new WorkState(0, Cause.SLOW_STORE, true, false, false, 0);
    private final Set<Long> starved = new HashSet<>();
    private long roundMillis = ROUND_MILLIS;
    private long storeSilence;
    private long now;

    @BeforeEach
    void start() {
        detector.onStarted();
        run(FailureDetector.START_MILLIS + 1_000);
    }

    @Test
    void a_silent_link_breaks_after_the_tolerance() {
        silent.add(OBSERVED);

        run(8_750);
        assertThat(trouble()).isBetween(90, 99);
        run(750);
        assertThat(trouble()).isEqualTo(Observations.BROKEN);
    }

    @Test
    void a_link_that_works_again_regains_a_quarter_of_that_time() {
        silent.add(OBSERVED);
        run(6_000);
        silent.clear();
        run(ROUND_MILLIS);
        var used = trouble();

        run(9_000);

        assertThat(used - trouble()).isBetween(24, 26);
    }

    @Test
    void a_pause_of_this_node_counts_only_against_itself() {
        silent.add(OBSERVED);
        run(500);

        now += 60_000;
        run(500);

        assertThat(trouble()).isLessThanOrEqualTo(PeerLink.UNSTEADY);
        assertThat(report().getTroubleOrDefault(1, 0)).isGreaterThan(90);
    }

    @Test
    void a_starved_node_waits_twice_as_long_for_a_silent_one() {
        roundMillis = 1_000;
        silent.add(OBSERVED);

        run(17_000);
        assertThat(trouble()).isLessThanOrEqualTo(PeerLink.UNSTEADY);
        run(22_000);
        assertThat(trouble()).isEqualTo(Observations.BROKEN);
    }

    @Test
    void a_node_waits_as_long_if_most_nodes_are_starved() {
        starved.addAll(Set.of(2L, OBSERVED));
        run(1_000);
        silent.add(OBSERVED);

        run(8_750);
        assertThat(trouble()).isLessThanOrEqualTo(PeerLink.UNSTEADY);
        run(10_000);
        assertThat(trouble()).isEqualTo(Observations.BROKEN);
    }

    @Test
    void starvation_does_not_excuse_a_port_that_refuses() {
        roundMillis = 1_000;
        silent.add(OBSERVED);
        port = PortAnswer.REFUSED;

        run(25_000);

        assertThat(trouble()).isEqualTo(Observations.BROKEN);
    }

    @Test
    void no_link_breaks_while_this_node_lacks_the_store() {
        silent.add(OBSERVED);
        port = PortAnswer.NONE;
        storeSilence = 3_001;
        run(20_000);
        assertThat(report().getIsStuck()).isTrue();

        storeSilence = 0;
        run(3_750);

        assertThat(trouble()).isLessThan(50);
        assertThat(report().getUnreachableList()).isEmpty();
    }

    @Test
    void a_machine_is_unreachable_a_second_after_the_acceptable_pause() {
        silent.add(OBSERVED);
        port = PortAnswer.NONE;

        run(4_250);
        assertThat(report().getUnreachableList()).isEmpty();
        run(250);
        assertThat(report().getUnreachableList()).containsExactly(OBSERVED);
    }

    @Test
    void a_paused_process_whose_port_fills_up_is_no_unreachable_machine() {
        silent.add(OBSERVED);
        run(1_500);

        port = PortAnswer.NONE;
        run(20_000);

        assertThat(report().getUnreachableList()).isEmpty();
    }

    @Test
    void a_handshake_that_began_before_the_last_answer_does_not_count() {
        var begun = detector.portsToTry(now).begun();
        run(500);
        silent.add(OBSERVED);
        run(1_000);

        detector.onHandshakes(Map.of(OBSERVED, PortAnswer.REFUSED), begun, now);

        assertThat(report().getRefusingList()).isEmpty();
    }

    @Test
    void a_refusing_port_counts_only_while_no_report_arrives() {
        silent.add(OBSERVED);
        port = PortAnswer.REFUSED;
        run(1_000);
        assertThat(report().getRefusingList()).containsExactly(OBSERVED);
        assertThat(detector.observations(now).reports()).containsOnlyKeys(1L, 2L);

        detector.onReport(reportOf(OBSERVED), now);

        assertThat(report().getRefusingList()).isEmpty();
        assertThat(detector.observations(now).reports()).containsOnlyKeys(1L, 2L, OBSERVED);
    }

    @Test
    void the_time_of_a_node_without_the_store_counts_only_while_the_store_is_prompt_here() {
        withoutStore.add(OBSERVED);
        storeSilence = 1_201;
        run(20_000);

        storeSilence = 1_200;
        run(5_750);
        assertThat(report().getStuckList()).isEmpty();
        run(250);
        assertThat(report().getStuckList()).containsExactly(OBSERVED);
    }

    @Test
    void the_time_of_a_stuck_node_counts_only_after_this_node_has_written() {
        withoutStore.add(OBSERVED);
        work = new WorkState(0, Cause.SLOW_STORE, false, false, false, 0);
        run(20_000);

        assertThat(detector.comparison(now)).isEqualTo(FailureDetector.Comparison.NEEDED);
        assertThat(report().getStuckList()).isEmpty();
    }

    @Test
    void nodes_of_release_7_learn_only_of_a_lost_store_because_they_do_not_compare() {
        work = new WorkState(5_000, Cause.SLOW_STORE, true, false, false, 0);
        run(250);

        assertThat(report().getIsStuck()).isTrue();
        assertThat(report().getLacksStore()).isFalse();
    }

    @Test
    void another_node_may_need_as_long_as_an_outage_has_lasted_to_connect_again() {
        withoutStore.add(OBSERVED);
        storeSilence = 10_000;
        run(250);

        storeSilence = 0;
        run(15_750);
        assertThat(report().getStuckList()).isEmpty();
        run(250);
        assertThat(report().getStuckList()).containsExactly(OBSERVED);
    }

    @Test
    void a_node_is_frozen_only_if_each_witness_misses_it_too() {
        silent.add(OBSERVED);
        lateForWitness = List.of(OBSERVED);
        run(9_250);
        assertThat(detector.frozen(now)).isEmpty();
        run(250);
        assertThat(detector.frozen(now)).containsExactly(OBSERVED);

        lateForWitness = List.of();
        run(250);
        assertThat(detector.frozen(now)).isEmpty();
    }

    @Test
    void a_node_that_hears_no_other_finds_none_frozen_and_keeps_the_resolver_from_acting() {
        silent.addAll(List.of(2L, OBSERVED));
        hasUnreachable = true;
        run(60_000);

        assertThat(detector.frozen(now)).isEmpty();
        assertThat(detector.letsResolverDecide(now)).isFalse();
    }

    @Test
    void the_resolver_acts_only_after_a_majority_has_missed_the_same_nodes_for_long() {
        silent.add(OBSERVED);
        hasUnreachable = true;
        run(60_000);
        assertThat(detector.letsResolverDecide(now)).isFalse();

        lateForWitness = List.of(OBSERVED);
        run(20_000);
        assertThat(detector.letsResolverDecide(now)).isFalse();
        run(500);
        assertThat(detector.letsResolverDecide(now)).isTrue();
    }

    private void run(long millis) {
        for (var end = now + millis; now < end; ) {
            now += roundMillis;
            var view = new ClusterView(JudgementTest.members(3), Set.of(), hasUnreachable);
            var probes = detector.advance(view, OptionalLong.of(storeSilence), work, now);
            for (var node : probes.receivers()) {
                if (silent.contains(node)) continue;
                detector.onAnswer(node, probes.sent(), now);
                detector.onReport(reportOf(node), now);
            }
            var due = detector.portsToTry(now);
            for (var node : due.nodes()) detector.onHandshakes(Map.of(node, port), due.begun(), now);
        }
    }

    private DelayReport reportOf(long node) {
        return DelayReport.newBuilder()
                .setObserver(node)
                .setHasStarted(true)
                .setIsStarved(starved.contains(node))
                .addAllLate(lateForWitness)
                .setPeers(JudgementTest.from(node).setLacksStore(withoutStore.contains(node)))
                .build();
    }

    private PeerReport report() {
        return detector.report(now).getPeers();
    }

    private int trouble() {
        return report().getTroubleOrDefault(OBSERVED, 0);
    }
}
