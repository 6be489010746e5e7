package dev.parvi.bench;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.ProcessNode.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests that a node works with Kamon's agent, that the agent provides its metrics, and that a broken agent does no harm. Does not measure
 * the overhead.
 */
@Tag("long")
@Timeout(TEST_SECONDS_MAX)
class AgentBenchIT {
    @TempDir
    Path folder;

    @Test
    void a_short_run_measures_both_and_no_request_fails() throws IOException {
        assumeTrue(WrkRun.isInstalled(), "wrk is not installed");
        var json = folder.resolve("agent.json");

        var exit = new CommandLine(new Bench())
                .execute("agent", "--turns", "1", "--seconds", "10", "--json", json.toString());

        assertThat(exit).isZero();
        var figures = Files.readString(json);
        assertThat(Figures.of("failed", figures)).containsExactly(0, 0);
        var series = Figures.of("series of Pekko", figures);
        assertThat(series[0]).isZero();
        assertThat(series[1]).isGreaterThan(50);
    }

    @Test
    void it_works_on_a_newer_jdk_and_one_that_does_not_know_the_jdk_breaks_nothing() throws IOException {
        var home = newerJdk();
        var knowing = AgentBench.withAgent(home);
        try (var node = MeasuredNode.start(knowing, folder.resolve("knowing"), List.of("parvi.metrics.interval=1s"))) {
            node.awaitAnswer("POST", "/account/a/deposit", "{\"amount\": 1}");
            await().atMost(WAIT_MAX).until(() -> node.metrics().contains("\npekko_"));
        }
        var options = knowing.options().stream()
                .filter(option -> !option.contains("experimental"))
                .toList();
        var broken = new Jvm(home, options, knowing.jars());
        try (var node = MeasuredNode.start(broken, folder.resolve("broken"), List.of("parvi.metrics.interval=1s"))) {
            node.awaitAnswer("POST", "/account/a/deposit", "{\"amount\": 1}");
            node.timed("POST", "/account/a/deposit", "{\"amount\": 1}");
            await().atMost(WAIT_MAX).until(() -> node.metrics().contains("parvi_requests_total"));
        }
    }

    /** Returns a newer JDK in the same folder as the running one. Skips the test if there is none. */
    private static Path newerJdk() throws IOException {
        var own = Path.of(System.getProperty("java.home")).toRealPath();
        try (var homes = Files.list(own.getParent())) {
            var newer = homes.filter(home -> AgentBench.javaOf(home) >= 25).findFirst();
            assumeTrue(newer.isPresent(), "skipped, not passed: it needs a JDK 25 beside the one that runs this");
            return newer.get();
        }
    }
}
