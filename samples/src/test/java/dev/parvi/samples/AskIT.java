package dev.parvi.samples;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.runtime.ask.ExplainCommand;
import dev.parvi.runtime.ask.TopCommand;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the output of {@code parvi explain} and {@code parvi top} with a running node. */
@Timeout(TEST_SECONDS_MAX)
@Isolated // It captures the standard output of the JVM.
final class AskIT {
    private static final int OK = 0;
    private static final int USAGE = 2;
    private static final int MACHINE = 3;

    @TempDir
    static Path data;

    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        node = TestNode.start(data).awaitReady();
        for (var key : new String[] {"k1", "k2"})
            TestNode.send(
                    "POST",
                    node.url() + "/account/al ice/deposit".replace(" ", "%20"),
                    "{\"amount\": 5}",
                    "Idempotency-Key",
                    key);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void the_shards_of_a_node_are_printed_with_their_entities_in_memory() throws IOException {
        var printed = TestNode.send("GET", node.managementUrl() + "/shards", "").body();

        assertThat(printed)
                .contains("\"shards\":128", "\"management\":\"" + node.managementUrl() + "\"")
                .containsPattern("\"entityType\":\"account\",\"entities\":\\{[^}]*\"\\d+\":1")
                .contains("\"silent\":[]");
    }

    @Test
    void an_entity_is_explained_by_a_node_of_the_data_folder() {
        var printed = run(OK, new ExplainCommand(), "account/al ice", "--data", data.toString());

        assertThat(printed)
                .startsWith("account/al ice is in memory on node (" + node.managementUrl() + "), at revision 2.")
                .containsPattern("shard +\\d+ of 128, by the hash of its id; on node \\(http")
                .containsPattern("stored +revision 2; no snapshot")
                .containsPattern("outcomes +2 of at most 4 kept for retries, the oldest for \\d+ s")
                .containsPattern("(?m)^  \\d\\d:\\d\\d:\\d\\d\\.\\d{3}  Deposit +ok( +\\d+\\.\\d{3} s){4}$")
                .contains("No problems found.");
    }

    @Test
    void an_unknown_entity_has_no_stored_events() {
        assertThat(run(OK, new ExplainCommand(), "account/nobody", "--node", node.managementUrl()))
                .startsWith("account/nobody has no events and is not in memory.");
    }

    @Test
    void scripts_get_json() {
        assertThat(run(OK, new ExplainCommand(), "account/al ice", "--node", node.managementUrl(), "--json"))
                .contains("\"entityId\":\"al ice\"", "\"revision\":\"2\"", "\"findings\":[]");
        assertThat(run(OK, new TopCommand(), "--node", node.managementUrl(), "--json"))
                .contains("\"management\":\"" + node.managementUrl() + "\"");
    }

    @Test
    void internal_entities_are_not_among_the_busiest() {
        // The data can be up to one second old, and old requests are soon forgotten.
        await().atMost(WAIT_MAX).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            TestNode.send("GET", node.url() + "/account/busy", "");
            TestNode.send("GET", node.url() + "/account/busy", "");
            assertThat(run(OK, new TopCommand(), "--node", node.managementUrl()))
                    .containsPattern("(?m)^account/busy +" + node.managementUrl() + " +\\d+\\.\\d")
                    .doesNotContain("probe");
        });
    }

    @Test
    void errors_are_one_sentence() {
        assertThat(run(USAGE, new ExplainCommand(), "alice", "--data", data.toString()))
                .isEqualTo("parvi: An entity is given by type and id, such as account/alice, not \"alice\".\n");
        assertThat(run(USAGE, new ExplainCommand(), "acount/alice", "--data", data.toString()))
                .startsWith("parvi: There are no entities of type \"acount\"; there are account, ");
        assertThat(run(MACHINE, new TopCommand(), "--node", node.url()))
                .startsWith("parvi: ")
                .contains(node.url());
        var nowhere = data.resolve("nowhere");
        assertThat(run(MACHINE, new TopCommand(), "--data", nowhere.toString()))
                .startsWith("parvi: No node of this machine runs on the data folder " + nowhere);
        assertThat(Files.exists(nowhere)).isFalse();
        assertThat(run(USAGE, new TopCommand(), "--max", "51")).isEqualTo("parvi: --max must be 1 to 50, but is 51.\n");
    }

    private static String run(int code, Object command, String... arguments) {
        var printed = new ByteArrayOutputStream();
        var out = System.out;
        var err = System.err;
        var captured = new PrintStream(printed, true, StandardCharsets.UTF_8);
        System.setOut(captured);
        System.setErr(captured);
        try {
            assertThat(Parvi.execute(command, arguments))
                    .as(printed.toString(StandardCharsets.UTF_8))
                    .isEqualTo(code);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
