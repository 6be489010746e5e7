package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.runtime.ChildJvm;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.servers.UnixProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("testkits")
class SlowStartIT {
    @TempDir
    Path folder;

    /** The first report comes after 15 seconds, and so after the limit. */
    @Test
    void a_throttled_node_is_reported_and_awaited_beyond_the_limit() {
        try (var cluster = start("10s")) {
            var node = nodeOf(cluster);

            await().atMost(WAIT_MAX)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(700))
                    .failFast(cluster::requireAlive)
                    .until(() -> {
                        runBriefly(node);
                        return cluster.err().contains("Node 1 is still starting after ");
                    });
            signal("CONT", node);

            await().atMost(WAIT_MAX)
                    .failFast(cluster::requireAlive)
                    .untilAsserted(() -> assertThat(cluster.out()).contains("node 1  pid " + node.pid() + "  http://"));
        }
    }

    @Test
    void a_frozen_node_ends_the_wait_and_is_killed() throws InterruptedException {
        try (var cluster = start("2s")) {
            var node = nodeOf(cluster);

            signal("STOP", node);

            assertThat(cluster.awaitExit(WAIT_MAX)).isEqualTo(StartFailure.Exit.JOIN.code());
            assertThat(cluster.err()).contains("Node 1 is not ready, and made no progress for 2s; ", "node-1.log");
            assertThat(ParviProcess.isRunning(node.pid())).isFalse();
        }
    }

    private ChildJvm start(String giveUpAfter) {
        return ParviProcess.start(
                folder,
                "cluster",
                "--nodes=1",
                "--port=0",
                "--management-port=0",
                "--data=" + folder.resolve("data"),
                "--set=parvi.node.formation.give-up-after=" + giveUpAfter);
    }

    /** The child is the JDK's spawn helper at first. Stopping that would block the command itself. */
    private static ProcessHandle nodeOf(ChildJvm cluster) {
        var parent = ProcessHandle.of(cluster.pid()).orElseThrow();
        return await().atMost(WAIT_MAX)
                .failFast(cluster::requireAlive)
                .until(() -> parent.children().filter(SlowStartIT::isNode).findAny(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean isNode(ProcessHandle process) {
        return process.info().commandLine().orElse("").contains("-Dparvi.terminal=false");
    }

    /** Lets the process have one tick of processor time, on a machine of any speed. */
    private static void runBriefly(ProcessHandle node) {
        var before = node.info().totalCpuDuration();
        signal("CONT", node);
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> !node.isAlive() || !node.info().totalCpuDuration().equals(before));
        signal("STOP", node);
    }

    private static void signal(String name, ProcessHandle node) {
        assertThat(UnixProcesses.signal(name, List.of(node)))
                .as("the node still runs")
                .isTrue();
    }
}
