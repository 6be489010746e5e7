package dev.parvi.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients see no error and lose nothing. Waiting times depend on the machine, so they are only printed. */
class EvidenceIT {
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(12);
    /** Longer than usual, so that a slow machine causes no error. */
    private static final String LONG_TIMEOUT = "parvi.http.request-timeout=25s";

    @TempDir
    Path folder;

    @Test
    void clients_of_the_other_nodes_see_no_error_when_one_is_killed() {
        var longTimeout = List.of("--set", LONG_TIMEOUT);
        try (var measuredCluster = MeasuredCluster.of(TestCluster.startInOneJvm(folder, 3, longTimeout))) {
            requireNoError(
                    "kill of the oldest node", measuredCluster.measure(Failure.KILL_OLDEST, Duration.ofSeconds(5)));
        }
    }

    @Tag("long")
    @Test
    void clients_of_the_other_nodes_see_no_error_when_one_is_killed_or_all_are_replaced() {
        var settings = List.of("--set", LONG_TIMEOUT, "--set", "parvi.node.drain.notice=5s");
        try (var measuredCluster = MeasuredCluster.start(folder, settings)) {
            requireNoError(
                    "kill -9 of the oldest node", measuredCluster.measure(Failure.KILL_OLDEST, OBSERVATION_TIME));
            requireNoError("rolling restart", measuredCluster.roll());
        }
    }

    private static void requireNoError(String title, Waits waits) {
        System.out.println(title + ": " + waits);
        assertThat(waits.requests()).isPositive();
        assertThat(waits.failed()).as(waits.example()).isZero();
    }
}
