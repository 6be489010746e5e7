package dev.parvi.runtime.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.watch.Handshakes.Answer;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortEvidenceTest {
    private final PortEvidence<String> evidence = new PortEvidence<>();

    @Test
    void a_port_that_refuses_twice_has_no_process() {
        var refuses = Map.of("B", Answer.REFUSED, "C", Answer.ACCEPTED);

        assertThat(evidence.evaluate(refuses, Set.of(), 3)).isEmpty();
        assertThat(evidence.evaluate(refuses, Set.of(), 3)).containsExactly("B");
    }

    @Test
    void an_accepted_connection_resets_the_evidence() {
        var refuses = Map.of("B", Answer.REFUSED, "C", Answer.ACCEPTED);
        evidence.evaluate(refuses, Set.of(), 3);
        evidence.evaluate(Map.of("B", Answer.ACCEPTED, "C", Answer.ACCEPTED), Set.of(), 3);

        assertThat(evidence.evaluate(refuses, Set.of(), 3)).isEmpty();
    }

    @Test
    void an_unresponsive_machine_is_lost_if_the_failure_detector_agrees() {
        var unresponsive = Map.of("B", Answer.NONE, "C", Answer.ACCEPTED);
        for (var round = 0; round < 2 * PortEvidence.SILENCES; round++)
            assertThat(evidence.evaluate(unresponsive, Set.of(), 3)).isEmpty();

        assertThat(evidence.evaluate(unresponsive, Set.of("B"), 3)).containsExactly("B");
    }

    @Test
    void an_unreachable_node_with_an_open_port_may_recover() {
        var frozen = Map.of("B", Answer.ACCEPTED, "C", Answer.ACCEPTED);
        for (var round = 0; round < 100; round++)
            assertThat(evidence.evaluate(frozen, Set.of("B"), 3)).isEmpty();
    }

    @Test
    void a_node_that_is_paused_for_an_hour_gets_few_connections() {
        evidence.isDue("C", 7);
        var connections = IntStream.range(0, 9_000).filter(round -> evidence.isDue("B", 7));

        assertThat(connections.count()).as("of each of two observers").isEqualTo(34);
        assertThat(evidence.isDue("B", 8)).as("after the next answer").isTrue();
    }

    @Test
    void a_port_that_has_not_accepted_is_tried_in_each_round() {
        for (var round = 0; round < 100; round++) {
            assertThat(evidence.isDue("B", 7)).isTrue();
            evidence.evaluate(Map.of("B", Answer.NONE, "C", Answer.ACCEPTED), Set.of(), 3);
        }
    }

    @Test
    void a_minority_removes_no_member() {
        for (var round = 0; round < 100; round++) {
            assertThat(evidence.evaluate(Map.of("B", Answer.NONE, "C", Answer.NONE), Set.of("B", "C"), 3))
                    .isEmpty();
            assertThat(evidence.evaluate(Map.of("B", Answer.REFUSED), Set.of("B"), 2))
                    .isEmpty();
        }
    }

    @Test
    void unreachable_nodes_without_observation_count_as_absent() {
        var watched = Map.of("B", Answer.REFUSED, "C", Answer.ACCEPTED);
        evidence.evaluate(watched, Set.of("D", "E"), 5);

        assertThat(evidence.evaluate(watched, Set.of("D", "E"), 5)).isEmpty();
        assertThat(evidence.evaluate(watched, Set.of("E"), 5)).containsExactly("B");
    }

    @Test
    void a_paused_observer_starts_again() {
        var refuses = Map.of("B", Answer.REFUSED, "C", Answer.ACCEPTED);
        evidence.evaluate(refuses, Set.of(), 3);
        evidence.forget();

        assertThat(evidence.evaluate(refuses, Set.of(), 3)).isEmpty();
    }
}
