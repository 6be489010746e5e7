package dev.parvi.samples;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the log message for a slow command. The node gets only one command, because the number of messages is limited. */
@Timeout(TEST_SECONDS_MAX)
final class SlowCommandIT {
    @TempDir
    Path data;

    @Test
    void a_slow_command_is_logged_with_its_stages() throws IOException {
        try (var cluster = TestCluster.startInOneJvm(data, 1, List.of("--set", "parvi.sharding.slow-after=1ms"))) {
            var node = cluster.node("A");

            TestNode.send("POST", node.url() + "/account/slow/deposit", "{\"amount\": 1}");

            await().atMost(WAIT_MAX)
                    .untilAsserted(
                            () -> assertThat(node.logged())
                                    .containsPattern(
                                            "slow: account/slow Deposit took .* s in the mailbox, .* s in its code, .* s until stored"));
        }
    }
}
