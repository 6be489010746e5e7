package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nodes of a long suite map the classes of the libraries and of the test into memory. */
@Tag("testkits")
class ArchivedClassesIT {
    private static final int ENOUGH_STARTS = 10;

    @TempDir
    Path folder;

    @Test
    void a_node_starts_from_an_archive_once_there_is_one() {
        for (var n = 0; n < ENOUGH_STARTS; n++) start("first" + n).close();
        await().atMost(WAIT_MAX).pollInterval(Duration.ofSeconds(3)).untilAsserted(() -> {
            var classes = Files.createTempFile(folder, "classes", ".log");
            try (var node = start("next", "-Xlog:class+load:file=" + classes)) {
                node.awaitReady();
                TestNode.send("POST", node.url() + "/account/a/deposit", "{\"amount\": 1}");
            }
            assertThat(sourceOf("org.apache.pekko.actor.ActorSystem", classes)).contains("shared objects file");
            assertThat(sourceOf(Account.class.getName(), classes)).contains("shared objects file");
        });
    }

    private TestNode start(String name, String... jvmOptions) {
        var options = new ArrayList<>(ProcessNode.SMALL_JVM);
        options.addAll(List.of(jvmOptions));
        return ProcessNode.start(options, folder.resolve(name), List.of());
    }

    private static String sourceOf(String type, Path log) throws IOException {
        try (var lines = Files.lines(log)) {
            return lines.filter(line -> line.contains(" " + type + " "))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
