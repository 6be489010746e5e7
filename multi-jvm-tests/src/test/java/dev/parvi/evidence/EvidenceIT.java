package dev.parvi.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients see no error and lose nothing. Waiting times depend on the machine, so they are only printed. */
class EvidenceIT {
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(12);
    private static final Duration DRILL = Duration.ofSeconds(48);

    @TempDir
    Path folder;

    /** Uses a longer timeout than usual, so that a slow machine causes no error. */
    @Test
    void clients_of_the_other_nodes_see_no_error_when_one_is_killed() {
        var longTimeout = List.of("--set", "parvi.http.request-timeout=25s");
        try (var measuredCluster = MeasuredCluster.of(TestCluster.startInOneJvm(folder, 3, longTimeout))) {
            requireNoError(
                    "kill of the oldest node", measuredCluster.measure(Failure.KILL_OLDEST, Duration.ofSeconds(5)));
        }
    }

    @Tag("long")
    @Test
    void clients_of_the_other_nodes_see_no_error_when_one_is_killed_or_all_are_replaced() {
        try (var measuredCluster = MeasuredCluster.start(folder, List.of("--set", "parvi.node.drain.notice=5s"))) {
            requireNoError(
                    "kill -9 of the oldest node", measuredCluster.measure(Failure.KILL_OLDEST, OBSERVATION_TIME));
            requireNoError("rolling restart", measuredCluster.roll());
        }
    }

    /** The control may have been run more than once. */
    private String reportOfTheControl() throws IOException {
        var last = "";
        for (var n = 1; Files.exists(folder.resolve("control-" + n + ".html")); n++)
            last = Files.readString(folder.resolve("control-" + n + ".html"));
        return last;
    }

    private static void requireNoError(String title, Waits waits) {
        System.out.println(title + ": " + waits);
        assertThat(waits.requests()).isPositive();
        assertThat(waits.failed()).as(waits.example()).isZero();
    }

    @Tag("long")
    @Test
    void drills_pass_and_the_control_without_fencing_fails() throws InterruptedException, IOException {
        var missing = Needs.NETWORK.missing();
        assumeTrue(missing.isEmpty(), "skipped, not passed: it needs " + missing);
        var scale = FaultKinds.all().stream()
                .filter(faultKind -> faultKind.name().equals("scale"))
                .toList();

        var rows = new Safety(folder, DRILL, 42, new PrintWriter(System.out, true)).run(scale, 2);

        var page = new PrintWriter(System.out, true);
        new Page(page, "").safety(rows, 42);
        assertThat(rows).hasSize(2).allMatch(Safety.Row::isGood);
        var drill = Objects.requireNonNull(rows.get(0).outcome());
        assertThat(drill.acknowledged()).isPositive();
        assertThat(drill.broken()).isPositive();
        assertThat(drill.lost() + drill.twice() + drill.others()).isZero();
        var control = Objects.requireNonNull(rows.get(1).outcome());
        assertThat(control.lost() + control.twice()).isPositive();
        assertThat(control.sentences())
                .anyMatch(sentence -> sentence.matches("(?s).*account/\\S+ .*was acknowledged .*"));
        assertThat(reportOfTheControl()).contains("<h1>Failed</h1>", " was acknowledged ");
        assertThat(Files.readString(folder.resolve("scale.html"))).contains("<h1>Passed</h1>", "add D E", "remove D E");
    }
}
