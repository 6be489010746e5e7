package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.removal.Copies;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.scenarios.pockets.Amount;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that keys without a time stay refused if a node is killed while it stores their digests, and in each copy of the store. */
@NullMarked
class RemovedKeysIT {
    private static final int KEYS = 20_000;
    private static final int APPEND = 200;
    private static final String BACKUP = "backup:/gone";

    /** Its events have no consequences. */
    private static final String POCKET = "pocket/" + Pockets.SUM;

    private static final String DIGESTS = DataKind.REMOVED_KEYS.prefix() + POCKET;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    @Tag("cluster")
    @Test
    void on_sqlite_and_in_its_copies() throws Exception {
        try (var site = new Site(TestStore.SQLITE, folder.resolve("primary"));
                var imported = new Site(TestStore.SQLITE, folder.resolve("imported"));
                var restored = new Site(TestStore.SQLITE, folder.resolve("restored"));
                var standby = new Site(TestStore.SQLITE, folder.resolve("standby"))) {
            killDuringRemoval(site).terminate();

            var export = folder.resolve("all.parvi").toString();
            site.execute("export", export);
            imported.execute("import", export);
            var backup = folder.resolve("backup").toString();
            site.execute("backup", "--once", "--to", backup);
            restored.execute("restore", "--from", backup);
            imported.execute("store", "resume");
            restored.execute("store", "resume");
            standby.parvi("follow", "--from", site.url()).awaitCut().kill();
            standby.execute("promote");

            for (var copy : List.of(imported, restored, standby)) {
                var node = start(copy);
                requireRefused(node);
                node.terminate();
            }
        }
    }

    @Tag("features")
    @Test
    void on_postgres() throws Exception {
        try (var site = new Site(TestStore.POSTGRES, folder)) {
            killDuringRemoval(site);
        }
    }

    @Tag("features")
    @Test
    void on_cassandra() throws Exception {
        try (var site = new Site(TestStore.CASSANDRA, folder)) {
            killDuringRemoval(site);
        }
    }

    /** Returns the node that has completed the removal. */
    private TestNode killDuringRemoval(Site site) throws IOException {
        try (var store = site.open()) {
            var logs = new StoreAdapter(store);
            storeOldEvents(logs);
            // A backup that lacks the events delays their removal until the node has started.
            Copies.change(
                            logs,
                            (copies, revision) -> copies.putMillis(
                                    BACKUP,
                                    Instant.now().minus(Duration.ofDays(1)).toEpochMilli()))
                    .join();
            var cluster = site.startNodes(1, Pockets.arguments(folder));
            Copies.release(logs, BACKUP).join();
            NodeApi.eventually()
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> logs.head(DIGESTS).join() > 0);
            cluster.process("A").kill();
            assertThat(logs.read(POCKET, 1, 1, 1).join())
                    .as("the removal was under way")
                    .hasSize(1);

            var node = start(site);
            // A store marks all events as removed at once, and then deletes them from the start.
            NodeApi.eventually()
                    .until(() -> logs.read(POCKET, 1, KEYS, 1).join().isEmpty()
                            && logs.find(POCKET, "key-" + KEYS, KEYS).join().isEmpty());
            assertThat(logs.head(DIGESTS).join()).as("one digest for each key").isEqualTo(KEYS);
            requireRefused(node);
            return node;
        }
    }

    /** Only the last event has a checkpoint, so one removal takes all others. */
    private static void storeOldEvents(Logs logs) {
        var entity = new Pockets.Pocket();
        var pipeline = CommandPipeline.of(entity, Pockets.SUM, new CommandPipeline.Limits(2, Duration.ofDays(1)));
        var add = Objects.requireNonNull(entity.type().method("Add"));
        var one = Amount.newBuilder().setAmount(1).build();
        var old = Instant.now().minus(Duration.ofHours(1));
        var events = new ArrayList<EventRecord>();
        for (var n = 1; n <= KEYS; n++) {
            var command = new EntityCommand(
                    entity.type(),
                    Pockets.SUM,
                    add,
                    one,
                    "key-" + n,
                    false,
                    EntityCommand.ANY_REVISION,
                    Instant.MAX,
                    "",
                    "");
            var decision = pipeline.decide(command, n < KEYS ? old : old.plusSeconds(1));
            events.addAll(((CommandPipeline.Decision.Append) decision).events());
        }
        for (var from = 0; from < KEYS; from += APPEND)
            assertThat(logs.append(POCKET, from, events.subList(from, from + APPEND))
                            .join())
                    .isTrue();
    }

    private static void requireRefused(TestNode node) {
        var url = node.url() + "/" + POCKET;
        for (var n = KEYS; n > 0; n -= APPEND - 1)
            assertThat(send("GET", url + "/commands/key-" + n, "")).contains("key-expired");
        // The entity may still have the outcomes of the latest keys in memory.
        for (var n = 1; n < KEYS - APPEND; n += APPEND - 1)
            assertThat(send("POST", url + "/add", "{\"amount\":1}", "Idempotency-Key", "key-" + n))
                    .contains("key-expired");
        assertThat(send("GET", url, "")).contains("\"total\":" + KEYS);
    }

    /** Repeats the request until it has a definite answer. */
    private static String send(String method, String url, String body, String... headers) {
        return NodeApi.eventually()
                .pollDelay(Duration.ZERO)
                .until(() -> TestNode.send(method, url, body, headers), answer -> answer.statusCode() < 503)
                .body();
    }

    private TestNode start(Site site) throws IOException {
        return site.startNodesInThisJvm(1, Pockets.arguments(folder)).node("A");
    }
}
