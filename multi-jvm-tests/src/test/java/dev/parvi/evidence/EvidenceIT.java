package dev.parvi.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Tests that clients see no error and lose nothing. Waiting times depend on the machine, so they are only printed. */
class EvidenceIT {
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(12);

    @TempDir
    Path folder;

    /** Uses a longer timeout than usual, so that a slow machine causes no error. */
    @Tag("cluster")
    @Test
    void clients_of_the_other_nodes_see_no_error_when_one_is_killed() throws Exception {
        var longTimeout = List.of("--set", "parvi.http.request-timeout=25s");
        try (var measuredCluster = MeasuredCluster.of(TestCluster.startInOneJvm(folder, 3, longTimeout))) {
            requireNoError(
                    "kill of the oldest node", measuredCluster.measure(Failure.KILL_OLDEST, Duration.ofSeconds(5)));
            assertThat(measuredCluster.judge().sentences()).isEmpty();
        }
    }

    /** Runs alone: the default request timeout is a deadline that nodes can miss if other clusters use the same processors. */
    @ResourceLock(Resources.GLOBAL)
    @Tag("benchmark")
    @Test
    void clients_of_the_other_nodes_see_no_error_when_one_is_killed_or_all_are_replaced() throws Exception {
        try (var measuredCluster = MeasuredCluster.start(folder, List.of("--set", "parvi.node.drain.notice=5s"))) {
            requireNoError(
                    "kill -9 of the oldest node", measuredCluster.measure(Failure.KILL_OLDEST, OBSERVATION_TIME));
            requireNoError("rolling restart", measuredCluster.roll());
            assertThat(measuredCluster.judge().sentences()).isEmpty();
        }
    }

    private static void requireNoError(String title, Waits waits) {
        System.out.println(title + ": " + waits);
        assertThat(waits.requests()).isPositive();
        assertThat(waits.failed()).as(waits.example()).isZero();
    }
}
