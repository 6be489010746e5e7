package dev.parvi.runtime.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.watch.ReturnEvidence.Observation;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReturnEvidenceTest {
    private static final Observation<String> B_MISSES_A = new Observation<>("B", "A");
    private static final Observation<String> C_MISSES_A = new Observation<>("C", "A");
    private static final Observation<String> A_MISSES_B = new Observation<>("A", "B");

    private final ReturnEvidence<String> evidence = new ReturnEvidence<>();

    @BeforeEach
    void b_reports_a() {
        evidence.onUnreachable("A");
        assertThat(evidence.onObservations(Set.of(B_MISSES_A))).isFalse();
    }

    @Test
    void further_observers_do_not_delay_the_removal_of_a_silent_node() {
        assertThat(evidence.onObservations(Set.of(B_MISSES_A, C_MISSES_A))).isFalse();
        assertThat(evidence.onSeenBy(Set.of("B", "C"))).isFalse();
    }

    @Test
    void a_node_returns_when_one_observer_reaches_it() {
        evidence.onObservations(Set.of(B_MISSES_A, C_MISSES_A));

        assertThat(evidence.onObservations(Set.of(C_MISSES_A))).isTrue();
    }

    @Test
    void a_node_returns_when_it_has_seen_the_current_state() {
        assertThat(evidence.onSeenBy(Set.of("A", "C"))).isTrue();
    }

    @Test
    void a_node_returns_when_it_reports_another() {
        assertThat(evidence.onObservations(Set.of(B_MISSES_A, A_MISSES_B))).isTrue();
    }

    @Test
    void a_node_with_a_broken_link_is_reported_once() {
        evidence.onSeenBy(Set.of("A", "C"));

        assertThat(evidence.onSeenBy(Set.of("A", "B", "C"))).isFalse();
        assertThat(evidence.onObservations(Set.of(B_MISSES_A, A_MISSES_B))).isFalse();
    }

    @Test
    void a_reachable_node_is_reported_only_after_its_next_pause() {
        evidence.onReachableOrRemoved("A");
        assertThat(evidence.onObservations(Set.of())).isFalse();

        evidence.onUnreachable("A");
        assertThat(evidence.onSeenBy(Set.of("A"))).isTrue();
    }
}
