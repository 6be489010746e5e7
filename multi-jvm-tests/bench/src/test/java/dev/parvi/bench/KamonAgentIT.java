package dev.parvi.bench;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.ProcessNode.Jvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node works with Kamon's agent, that the agent provides its metrics, and that a broken agent does no harm. */
@Timeout(TEST_SECONDS_MAX)
@Tag("features")
class KamonAgentIT {
    private static final Path HOME = Path.of(System.getProperty("java.home"));
    private static final List<String> PERMISSIONS =
            List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED");

    @TempDir
    Path folder;

    @Test
    void only_the_agent_provides_metrics_of_pekko_and_no_request_fails() {
        assumeTrue(Wrk.isInstalled(), "wrk is not installed");

        assertThat(seriesOfPekkoAfterLoad(new Jvm(HOME, PERMISSIONS, List.of()), "plain"))
                .isZero();
        assertThat(seriesOfPekkoAfterLoad(withAgent(), "agent")).isGreaterThan(50);
    }

    @Test
    void an_agent_that_does_not_know_the_jdk_breaks_nothing() {
        var knowing = withAgent();
        try (var node = MeasuredNode.start(knowing, folder.resolve("knowing"), List.of("parvi.metrics.interval=1s"))) {
            node.awaitAnswer("POST", "/account/a/deposit", "{\"amount\": 1}");
            await().atMost(WAIT_MAX).until(() -> node.metrics().contains("\npekko_"));
        }
        var options = knowing.options().stream()
                .filter(option -> !option.contains("experimental"))
                .toList();
        var broken = new Jvm(HOME, options, knowing.jars());
        try (var node = MeasuredNode.start(broken, folder.resolve("broken"), List.of("parvi.metrics.interval=1s"))) {
            node.awaitAnswer("POST", "/account/a/deposit", "{\"amount\": 1}");
            node.timed("POST", "/account/a/deposit", "{\"amount\": 1}");
            await().atMost(WAIT_MAX).until(() -> node.metrics().contains("parvi_requests_total"));
        }
    }

    private long seriesOfPekkoAfterLoad(Jvm jvm, String name) {
        try (var node = MeasuredNode.start(jvm, folder.resolve(name), List.of("parvi.metrics.interval=1s"))) {
            node.awaitAnswer("POST", "/account/first/deposit", "{\"amount\": 1}");
            var commands = Wrk.of(node.url(), Wrk.Kind.COMMAND, 10_000, "k");
            var load = new LoadGenerator(64, List.of())
                    .send(commands, Duration.ofSeconds(20))
                    .result();
            assertThat(load.requests()).isPositive();
            assertThat(load.failures()).isZero();
            return node.metrics()
                    .lines()
                    .filter(line -> line.startsWith("pekko_"))
                    .count();
        }
    }

    /** Returns a JVM with the agent and its instrumentation of Pekko. */
    private static Jvm withAgent() {
        var lib = Path.of("target/agent").toAbsolutePath();
        var options = new ArrayList<>(PERMISSIONS);
        options.add("-Dkanela.agent.libs.net.bytebuddy.experimental=true");
        options.add("-javaagent:" + lib.resolve("kanela-agent.jar"));
        return new Jvm(HOME, options, List.of(lib.resolve("kamon-bundle.jar")));
    }
}
