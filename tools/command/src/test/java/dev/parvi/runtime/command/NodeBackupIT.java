package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backup that nodes write by themselves. */
@Tag("cluster")
class NodeBackupIT {
    private static final Pattern LAST_CUT = Pattern.compile("\"lastCut\":\"([^\"]+)\"");

    @TempDir
    Path folder;

    private String output = "";

    @Test
    void the_backup_outlasts_an_unusable_location_a_lost_file_and_the_crash_of_its_node() throws Exception {
        var obstacle = Files.createFile(folder.resolve("backup"));
        String[] settings = {"--set", "parvi.backup.to=" + obstacle, "--set", "parvi.metrics.interval=1s"};
        try (var firstJvm = RunningNode.start(folder, settings)) {
            var first = RunningNode.awaitReady(folder, firstJvm);
            try (var secondJvm = RunningNode.start(folder, settings)) {
                first.add("a", 1);
                await().atMost(WAIT_MAX).until(() -> first.status().contains("\"task\":\"backup\""));
                Files.delete(obstacle);
                var second = RunningNode.awaitReady(folder, secondJvm);
                awaitCut(first);
                await().atMost(WAIT_MAX).until(() -> metrics(first).contains("\nparvi_backup_age_seconds "));
                await().atMost(WAIT_MAX).until(() -> metrics(second).contains("\nparvi_backup_configured 1"));
                assertThat(metrics(second)).doesNotContain("\nparvi_backup_age_seconds ");
                assertThat(second.status()).contains("\"writtenHere\":false");

                first.add("a", 2);
                firstJvm.killHard();
                Files.delete(obstacle.resolve("000000000001.parvi"));
                awaitCut(second);
                assertThat(second.add("a", 4)).contains("\"7\"");
                awaitCut(second);
                // Only the cut at the stop can have this command: the next regular one is a second away.
                assertThat(second.add("a", 8)).contains("\"15\"");
                secondJvm.terminate();
                assertThat(secondJvm.awaitExit(WAIT_MAX)).isZero();
            }
        }

        var restored = "sqlite:" + folder.resolve("restored.db");
        assertThat(parvi("restore", "--from", obstacle.toString(), "--store", restored))
                .as(output)
                .isZero();
        assertThat(parvi("history", "counter/a", "--store", restored)).isZero();
        assertThat(output)
                .containsSubsequence("\"amount\":\"1\"", "\"amount\":\"2\"", "\"amount\":\"4\"", "\"amount\":\"8\"");
    }

    /** Waits for a cut that has all commands until now. */
    private static void awaitCut(RunningNode node) {
        var now = Instant.now();
        await().atMost(WAIT_MAX).until(() -> {
            var cut = LAST_CUT.matcher(node.status());
            return cut.find() && Instant.parse(cut.group(1)).isAfter(now);
        });
    }

    private static String metrics(RunningNode node) {
        return node.management("GET", "/metrics").body();
    }

    private int parvi(String... arguments) {
        var text = new StringWriter();
        var writer = new PrintWriter(text, true);
        var code = Parvi.commandLine().setOut(writer).setErr(writer).execute(arguments);
        output = text.toString();
        return code;
    }
}
