package dev.parvi.runtime.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.watch.DelayEvidence.Starting;
import dev.parvi.runtime.watch.FailureDetector.Loss;
import dev.parvi.runtime.watch.FailureDetector.Peers;
import dev.parvi.runtime.watch.Handshakes.Answer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailureDetectorTest {
    private final FailureDetector<String> detector = new FailureDetector<>(
            new FailureSettings(Duration.ofSeconds(3), Duration.ofSeconds(6), Duration.ofSeconds(120)));

    /** What the ports of the nodes do that answer no probe. */
    private final Map<String, Answer> silent = new HashMap<>();

    private Peers<String> peers = new Peers<>(List.of("B", "C"), Set.of());
    private Set<String> starting = Set.of();
    private long millis;
    private int connections;

    @Test
    void no_port_is_tried_while_all_nodes_answer() {
        assertThat(lostWithin(60_000)).isEmpty();
        assertThat(connections).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 1_010, 1_260, 1_510, 1_760})
    void a_killed_node_is_lost_within_800_ms(int killedAt) {
        lostWithin(killedAt);
        silent.put("B", Answer.REFUSED);

        assertThat(lostWithin(800)).isEqualTo(Map.of("B", Loss.REFUSING));
    }

    @Test
    void a_silent_machine_is_lost_as_soon_as_its_heartbeats_are_missing() {
        silent.put("B", Answer.NONE);
        assertThat(lostWithin(3_000)).isEmpty();

        peers = new Peers<>(peers.others(), Set.of("B"));

        assertThat(lostWithin(200)).isEqualTo(Map.of("B", Loss.SILENT));
    }

    @Test
    void a_starting_node_gets_few_connections_and_does_not_hide_a_kill() {
        starting = Set.of("C");
        silent.put("C", Answer.ACCEPTED);
        assertThat(lostWithin(20_000)).isEmpty();
        assertThat(connections).isEqualTo(2 * 10);

        lostWithin(300);
        silent.put("B", Answer.REFUSED);

        assertThat(lostWithin(800)).isEqualTo(Map.of("B", Loss.REFUSING));
    }

    @Test
    void an_isolated_node_does_not_remove_the_three_that_it_probes() {
        peers = new Peers<>(List.of("B", "C", "D", "E", "F", "G"), Set.of());
        lostWithin(1_000);
        peers.others().forEach(node -> silent.put(node, Answer.REFUSED));

        assertThat(lostWithin(60_000)).isEmpty();
    }

    @Test
    void refusals_with_an_answer_between_them_do_not_add_up() {
        for (var n = 0; n < 3; n++) {
            silent.put("B", Answer.REFUSED);
            assertThat(lostWithin(210)).isEmpty();
            silent.clear();
            assertThat(lostWithin(790)).isEmpty();
        }
        assertThat(connections).isEqualTo(6);
    }

    @Test
    void a_released_lock_needs_no_majority_and_is_reported_once() {
        detector.onUnlocked("B");
        detector.onUnlocked("C");

        assertThat(detector.takeLost()).isEqualTo(Map.of("B", Loss.UNLOCKED, "C", Loss.UNLOCKED));
        assertThat(detector.takeLost()).isEmpty();
    }

    private Map<String, Loss> lostWithin(long duration) {
        for (var end = millis + duration; millis < end; millis += 10) {
            var now = Duration.ofMillis(millis).toNanos();
            if (millis % DelayEvidence.ROUND.toMillis() == 0)
                for (var node : detector.advance(peers, new Starting<>(starting, false), now)
                        .probed()) if (!silent.containsKey(node)) detector.onAnswer(node, now, now);
            if (millis % FailureWatch.INTERVAL.toMillis() == 0) tryPorts(now);
        }
        return detector.takeLost();
    }

    private void tryPorts(long now) {
        var answers = new HashMap<String, Answer>();
        detector.portsToTry(peers, now).forEach(node -> answers.put(node, silent.getOrDefault(node, Answer.ACCEPTED)));
        connections += answers.size();
        if (!answers.isEmpty()) detector.onHandshakes(peers, answers);
    }
}
