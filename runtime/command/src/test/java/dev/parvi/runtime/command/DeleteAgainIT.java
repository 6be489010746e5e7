package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.persistence.StoredRole;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a moment before deletions from the backup of a killed node, and repeats them. */
@Tag("long")
class DeleteAgainIT {
    private static final String PAUSED = "--set=parvi.node.consumers=off";

    @TempDir
    Path folder;

    private String output = "";

    @Test
    void entities_are_deleted_again_only_when_they_hold_nothing_more_and_their_processes_have_ended() throws Exception {
        var time = deleteAfterACut();
        var restored = Files.createDirectory(folder.resolve("restored"));

        assertThat(parvi("restore", "--at=" + time, "--undelete", "--json"))
                .as(output)
                .isZero();
        assertThat(output).contains("exists again: counter/emptied", "\"deletedAgain\":0", "\"deletedLater\":5");
        try (var child = RunningNode.start(restored, PAUSED)) {
            var node = RunningNode.awaitReady(restored, child);
            assertThat(node.get("emptied")).contains("10000");

            assertThat(parvi("delete-again")).as(output).isEqualTo(6);
            assertThat(output)
                    .contains("left counter/sender: it waits for the consumer", "0 entities again, and left 5");
            refusesOtherCommands(node);
            child.killHard();
        }
        try (var child = RunningNode.start(restored)) {
            var node = RunningNode.awaitReady(restored, child);
            await().atMost(WAIT_MAX).until(() -> node.get("receiver").contains("7"));

            await().atMost(WAIT_MAX).untilAsserted(() -> {
                assertThat(parvi("delete-again")).as(output).isEqualTo(6);
                assertThat(output).contains("and left 3");
            });
            assertThat(output)
                    .contains(
                            "left counter/emptied: its state differs from the one that was deleted, in amounts, count")
                    .containsPattern("left counter/held: it waits for the consumer \\S+, which has not handled");
            for (var id : List.of("same", "sender")) assertThat(node.get(id)).contains("410");
            assertThat(node.get("emptied")).contains("10000");

            node.add("emptied", -10_000, "emptying");
            await().atMost(WAIT_MAX).untilAsserted(() -> {
                assertThat(parvi("delete-again", "--force=counter/changed", "--force=counter/held", "--json"))
                        .isEqualTo(6);
                assertThat(node.get("emptied") + node.get("changed")).doesNotContain("\"count\"");
            });
            assertThat(output).contains("{\"entity\":\"counter/held\",\"status\":\"left\"");
            assertThat(node.get("held")).contains("\"count\"");
            assertThat(parvi("delete-again", "--force=conter")).isEqualTo(2);
        }
    }

    /** The consumers of the node are off, so the cut has the processes under way, and nothing is purged. */
    private Instant deleteAfterACut() throws Exception {
        var old = Files.createDirectory(folder.resolve("old"));
        try (var child = RunningNode.start(old, PAUSED, "--set=parvi.backup.to=" + folder.resolve("backup"))) {
            var node = RunningNode.awaitReady(old, child);
            for (var id : List.of("same", "emptied", "changed")) node.add(id, 10_000);
            RunningNode.ask(
                    "POST", node.http() + "/counter/sender/add", "{\"amount\":7,\"note\":\"copy to receiver\"}");
            RunningNode.ask("POST", node.http() + "/counter/held/add", "{\"amount\":7,\"note\":\"copy to \"}");
            var time = awaitCut(node);
            node.add("emptied", -10_000, "emptying");
            node.add("changed", 1);
            node.add("unborn", 1);
            for (var id : List.of("same", "emptied", "changed", "sender", "held", "unborn"))
                assertThat(RunningNode.ask("DELETE", node.http() + "/counter/" + id, "")
                                .statusCode())
                        .isEqualTo(204);
            awaitCut(node);
            child.killHard();
            return time;
        }
    }

    private void refusesOtherCommands(RunningNode node) {
        var path = "/delete-again/counter/same?revision=1&store=";
        assertThat(node.management("POST", path + "other&method=.Delete").statusCode())
                .isEqualTo(409);
        try (var store = EventStore.open(StoreSettings.configOn(folder.resolve("restored/data/parvi.db")))) {
            var id = StoredRole.read(store).join().role().getId();
            assertThat(node.management("POST", path + id + "&method=Add").body())
                    .contains("it does not erase");
        }
        assertThat(node.ask("/counter/same").headers().firstValue("ETag")).contains("\"1\"");
    }

    private static Instant awaitCut(RunningNode node) {
        var now = Instant.now();
        await().atMost(WAIT_MAX).until(() -> {
            var parts = node.status().split("\"lastCut\":\"", 2);
            return parts.length == 2
                    && Instant.parse(parts[1].split("\"", 2)[0]).isAfter(now);
        });
        return Instant.now();
    }

    private int parvi(String... arguments) {
        var printed = new StringWriter();
        var all = Stream.concat(
                Stream.of(arguments),
                Stream.of("--from=" + folder.resolve("backup"), "--data=" + folder.resolve("restored/data")));
        var code = Parvi.commandLine()
                .setOut(new PrintWriter(printed, true))
                .setErr(new PrintWriter(printed, true))
                .execute(all.toArray(String[]::new));
        output = printed.toString();
        return code;
    }
}
