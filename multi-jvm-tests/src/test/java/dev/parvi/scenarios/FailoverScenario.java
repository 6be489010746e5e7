package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.scenarios.Customers.Receipt;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a standby whose primary is lost finishes its processes, and that {@code parvi lost} lists what the clients miss. */
@NullMarked
@Tag("cluster")
class FailoverScenario {
    private static final int HAS_LOST = 6;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    @Test
    void parvi_lost_lists_exactly_the_acknowledged_commands_that_a_forced_promotion_has_lost() throws Exception {
        try (var old = new Site(TestStore.SQLITE, folder.resolve("old"));
                var next = new Site(TestStore.SQLITE, folder.resolve("new"));
                var customers = new Customers()) {
            loseAfterFollowing(old, next, customers);
            var receipts = customers.receipts();
            // The promotion must not find the primary.
            var found = "sqlite:"
                    + Files.move(folder.resolve("old"), folder.resolve("found")).resolve("parvi.db");

            var promoted = next.parvi("promote", "--force").awaitExit(0);

            assertThat(promoted).contains("could not be sealed", "parvi store resume");
            next.execute("store", "resume");
            var since = Instant.parse(promoted.replaceFirst("(?s).*Commands since (\\S+) may be lost.*", "$1"));
            var nodes = next.startNodesInThisJvm(1);
            List<Receipt> missing;
            try (var store = next.open()) {
                assertThat(Audit.of(store).unfinished()).isNotEmpty();
                var audit = Audit.afterConsumers(store, nodes.node("A"));
                missing = receipts.stream().filter(each -> !audit.has(each)).toList();
            }
            assertThat(missing)
                    .hasSizeGreaterThan(30)
                    .allMatch(each -> !each.answered().isBefore(since));
            var expected = new ArrayList<>(
                    missing.stream().map(each -> Listed.of("lost", each)).toList());
            assertThat(lost(next, found)).containsExactlyInAnyOrderElementsOf(expected);

            var deposit = missing.stream()
                    .filter(each -> each.order().method().equals("deposit"))
                    .findFirst()
                    .orElseThrow();
            customers.alsoUse(nodes.nodes());
            customers.send(deposit.order());

            expected.set(missing.indexOf(deposit), Listed.of("repeated", deposit));
            assertThat(lost(next, found)).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(customers.receipts().get(receipts.size()).revision())
                    .as("the ETag of the repetition, which no lost event had")
                    .isGreaterThan(
                            receipts.stream().mapToLong(Receipt::revision).max().orElseThrow());
            System.out.printf("Forced failover: %d of %d commands lost and listed.%n", missing.size(), receipts.size());
        }
    }

    /** The clients have all their answers before the kill, because a stored command is listed even if it was not acknowledged. */
    private static void loseAfterFollowing(Site old, Site next, Customers customers) throws Exception {
        customers.start(old.startNodes(1).nodes());
        var follower = next.parvi("follow", "--from", old.url()).awaitCut();
        customers.awaitMore(50);
        follower.requireRunning();
        follower.kill();
        customers.awaitMore(50);
        customers.stop();
        old.close();
    }

    private static List<Listed> lost(Site next, String old) throws Exception {
        var output = next.parvi("lost", "--from", old, "--json").awaitExit(HAS_LOST);
        assertThat(output).contains(" 0 unknown.");
        var listed = new ArrayList<Listed>();
        for (var line : output.lines().filter(each -> each.startsWith("{")).toList()) {
            var command = JSON.readTree(line);
            if (command.path("sender").asText().equals("client"))
                listed.add(new Listed(
                        command.path("status").asText(),
                        command.path("entity").asText(),
                        command.path("key").asText(),
                        command.path("revision").asLong()));
        }
        return listed;
    }

    /** A client's command in the output of {@code parvi lost}. */
    private record Listed(String status, String entity, String key, long revision) {
        static Listed of(String status, Receipt receipt) {
            return new Listed(status, receipt.order().entity(), receipt.key(), receipt.revision());
        }
    }
}
