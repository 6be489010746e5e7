package dev.parvi.runtime.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.watch.DelayEvidence.Starting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The observer is node A. Times are in rounds: the acceptable pause has 8, and the tolerance 16. */
class DelayEvidenceTest {
    private static final long ROUND = DelayEvidence.ROUND.toNanos();
    private static final int WARM_UP = (int) DelayEvidence.WARM_UP.dividedBy(DelayEvidence.ROUND);
    private static final int NEVER = 10_000;
    private static final Map<String, Set<String>> B_REPORTS_C = Map.of("B", Set.of("C"));

    private DelayEvidence<String> evidence = unstableAfter(480);
    private Starting<String> starting = new Starting<>(Set.of(), false);
    private long now = Long.MAX_VALUE - 20 * ROUND;

    @Test
    void a_silent_node_is_suspected_after_the_pause_and_lost_after_the_tolerance() {
        var verdicts = run(28, Map.of("B", 0, "C", NEVER), B_REPORTS_C);

        assertThat(verdicts.subList(0, 11)).allMatch(verdict -> verdict.late().isEmpty());
        assertThat(verdicts.subList(11, 27))
                .allMatch(verdict -> verdict.suspected().equals(Set.of("C"))
                        && verdict.lost().isEmpty());
        assertThat(verdicts.get(27).lost()).containsExactly("C");
    }

    @Test
    void a_node_whose_answers_are_all_a_little_late_is_lost_after_its_warm_up() {
        var verdicts = run(WARM_UP + 17, Map.of("B", 0, "C", 9), B_REPORTS_C);

        assertThat(verdicts.subList(0, WARM_UP + 16))
                .allMatch(verdict -> verdict.lost().isEmpty());
        assertThat(last(verdicts).lost()).containsExactly("C");
    }

    @Test
    void a_silent_node_that_is_starting_is_lost_only_after_its_warm_up() {
        starting = new Starting<>(Set.of("C"), false);
        var verdicts = run(WARM_UP + 17, Map.of("B", 0, "C", NEVER), B_REPORTS_C);

        assertThat(verdicts.subList(0, WARM_UP + 16))
                .allMatch(verdict -> verdict.suspected().equals(starting.others())
                        && verdict.lost().isEmpty());
        assertThat(last(verdicts).lost()).containsExactly("C");
    }

    @Test
    void the_resolver_waits_for_a_starting_majority_until_the_end_of_the_warm_up() {
        starting = new Starting<>(Set.of("B", "C"), false);
        var verdicts = run(WARM_UP + 1, Map.of("B", NEVER, "C", NEVER), Map.of());

        assertThat(verdicts.subList(0, WARM_UP))
                .allMatch(verdict -> verdict.suspected().equals(starting.others()));
        assertThat(last(verdicts).suspected()).isEmpty();
    }

    @Test
    void starting_nodes_remove_a_started_node_in_the_usual_time() {
        starting = new Starting<>(Set.of("B"), true);
        var verdicts = run(28, Map.of("B", 0, "C", NEVER), B_REPORTS_C);

        assertThat(last(verdicts).lost()).containsExactly("C");
    }

    @Test
    void a_silent_node_that_is_starting_is_lost_before_the_resolver_ends_all_nodes() {
        evidence = unstableAfter(56);
        starting = new Starting<>(Set.of("C"), false);

        assertThat(last(run(40, Map.of("B", 0, "C", NEVER), B_REPORTS_C)).lost())
                .containsExactly("C");
    }

    @Test
    void the_resolver_waits_while_a_starting_node_misses_the_answers_of_another() {
        starting = new Starting<>(Set.of("B"), false);
        var timely = Map.of("B", 0, "C", 0);

        assertThat(last(run(2, timely, Map.of())).suspected()).isEmpty();
        assertThat(last(run(2, timely, B_REPORTS_C)).suspected()).containsExactly("B");
    }

    @Test
    void the_resolver_of_a_starting_node_waits_until_the_end_of_the_warm_up() {
        starting = new Starting<>(Set.of(), true);
        var verdicts = run(WARM_UP + 1, Map.of("B", NEVER, "C", NEVER), Map.of());

        assertThat(verdicts.subList(0, WARM_UP))
                .noneMatch(verdict -> verdict.suspected().isEmpty());
        assertThat(last(verdicts).suspected()).isEmpty();
    }

    @Test
    void a_node_asks_three_others_until_one_reports_a_missing_answer() {
        var ring = List.of("B", "C", "D", "E", "F");
        for (var n = 0; n < 50; n++) assertThat(askRing(ring, "").asked).containsExactly("B", "C", "D");

        // F has been silent for two rounds when its neighbours report that.
        var rounds = new ArrayList<Round>();
        for (var n = 2; n < 28; n++) {
            for (var witness : List.of("C", "D", "E")) evidence.onReport(witness, n < 10 ? Set.of() : Set.of("F"), now);
            rounds.add(askRing(ring, "F"));
        }

        assertThat(rounds).allMatch(round -> round.asked.equals(ring));
        assertThat(rounds.subList(0, 8)).allMatch(round -> round.verdict.late().isEmpty());
        assertThat(rounds.get(8).verdict.late()).containsExactly("F");
        for (var n = 0; n < 10; n++) askRing(ring, "");
        assertThat(askRing(ring, "").asked).hasSize(3);
    }

    @Test
    void a_silent_neighbour_raises_the_alert_in_the_third_round() {
        var ring = List.of("B", "C", "D", "E");
        askRing(ring, "");

        assertThat(Stream.generate(() -> askRing(ring, "B").verdict.isAlert()).limit(3))
                .containsExactly(false, false, true);
    }

    private record Round(DelayEvidence.Verdict<String> verdict, List<String> asked) {}

    private Round askRing(List<String> ring, String silent) {
        now += ROUND;
        var verdict = evidence.evaluate(Set.copyOf(ring), Set.of(), starting, now);
        var asked = evidence.toAsk(ring, verdict, now);
        for (var node : asked) if (!node.equals(silent)) evidence.onAnswer(node, now, now);
        return new Round(verdict, asked);
    }

    @Test
    void answers_within_the_pause_are_not_late() {
        assertThat(run(2 * WARM_UP, Map.of("B", 0, "C", 8), B_REPORTS_C))
                .allMatch(verdict -> verdict.late().isEmpty());
    }

    @Test
    void one_slow_link_makes_no_node_suspected() {
        var verdicts = run(2 * WARM_UP, Map.of("B", 0, "C", 12), Map.of());

        assertThat(last(verdicts).late()).containsExactly("C");
        assertThat(verdicts).allMatch(verdict -> verdict.suspected().isEmpty());
    }

    @Test
    void the_report_of_a_late_node_does_not_count() {
        assertThat(run(2 * WARM_UP, Map.of("B", 12, "C", 12), Map.of("B", Set.of("C"), "C", Set.of("B"))))
                .allMatch(verdict -> verdict.suspected().isEmpty());
    }

    @Test
    void a_report_expires() {
        run(12, Map.of("B", 0, "C", NEVER), B_REPORTS_C);

        assertThat(run(2 * WARM_UP, Map.of("B", 0, "C", NEVER), Map.of()))
                .allMatch(verdict -> verdict.lost().isEmpty());
    }

    @Test
    void half_of_the_nodes_are_no_majority() {
        assertThat(run(2 * WARM_UP, Map.of("B", 0, "C", NEVER, "D", NEVER), Map.of("B", Set.of("C", "D"))))
                .allMatch(verdict -> verdict.suspected().isEmpty());
    }

    @Test
    void the_time_of_a_node_continues_after_a_witness_was_late() {
        run(20, Map.of("B", 0, "C", NEVER), B_REPORTS_C);
        now += 100 * ROUND;
        assertThat(evidence.evaluate(Set.of("B", "C"), Set.of("C"), starting, now)
                        .suspected())
                .isEmpty();

        var verdicts = run(8, Map.of("B", 0, "C", NEVER), B_REPORTS_C);

        assertThat(verdicts.get(6).lost()).isEmpty();
        assertThat(verdicts.get(7).lost()).containsExactly("C");
    }

    @Test
    void a_node_that_has_recovered_gets_its_whole_time_again() {
        for (var pauses = 0; pauses < 3; pauses++) {
            assertThat(run(26, Map.of("B", 0, "C", NEVER), B_REPORTS_C))
                    .allMatch(verdict -> verdict.lost().isEmpty());
            assertThat(last(run(1, Map.of("B", 0, "C", 0), B_REPORTS_C)).late()).isEmpty();
        }
    }

    /** Returns the verdict of each round, in which the nodes answer with these delays and send these reports. */
    private List<DelayEvidence.Verdict<String>> run(
            int rounds, Map<String, Integer> delays, Map<String, Set<String>> reports) {
        var silent = new HashSet<>(delays.keySet());
        silent.removeIf(node -> delays.getOrDefault(node, 0) != NEVER);
        var verdicts = new ArrayList<DelayEvidence.Verdict<String>>();
        for (var round = 0; round < rounds; round++) {
            now += ROUND;
            delays.forEach((node, delay) -> evidence.onAnswer(node, now - delay * ROUND, now));
            reports.forEach((node, late) -> evidence.onReport(node, late, now));
            verdicts.add(evidence.evaluate(delays.keySet(), silent, starting, now));
        }
        return verdicts;
    }

    private static DelayEvidence<String> unstableAfter(int rounds) {
        return new DelayEvidence<>(new FailureSettings(
                Duration.ofNanos(8 * ROUND), Duration.ofNanos(16 * ROUND), Duration.ofNanos(rounds * ROUND)));
    }

    private static <T> T last(List<T> all) {
        return all.get(all.size() - 1);
    }
}
