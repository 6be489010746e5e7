package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Halts a node in the middle of a deletion. {@link DeletionLoad} deletes under load. */
class DeletionScenario {

    @TempDir
    Path data;

    private final List<ProcessNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    @Tag("cluster")
    @Test
    void a_crash_between_tombstone_and_removal_brings_nothing_back() throws IOException {
        crashAt("deleteTo", 8);
    }

    @Tag("nightly")
    @Test
    void a_crash_between_the_removal_of_events_and_of_snapshots_brings_nothing_back() throws IOException {
        crashAt("deleteSnapshots", 1);
    }

    /** Halts the process at the first removal of events or snapshots. The tombstone is stored, but the client has no answer. */
    private void crashAt(String at, int events) throws IOException {
        var store = "sqlite:" + data.resolve("shared.db");
        var dying = new ArrayList<>(ProcessNode.SMALL_JVM);
        dying.add("-D" + DyingProvider.AT + "=" + at);
        var first = ProcessNode.start(
                dying,
                data.resolve("first"),
                List.of(
                        "--store",
                        "dying:" + store,
                        "--set",
                        "parvi.sharding.snapshot-every=3",
                        "--set",
                        "parvi.node.cluster=one"));
        nodes.add(first);
        first.awaitReady();
        for (var n = 1; n <= 7; n++)
            assertThat(DeletionLoad.watch(NodeApi.of(first), "a", "k" + n).statusCode())
                    .isEqualTo(200);

        assertThatThrownBy(() -> TestNode.send("DELETE", first.url() + "/playback/a", "", "Idempotency-Key", "end"))
                .isInstanceOf(IOException.class);
        await().atMost(WAIT_MAX).until(() -> !first.isAlive());
        assertThat(stored(store)).as("the crash happened at the intended point").hasSize(events);
        assertThat(hasSnapshot(store)).isTrue();

        var second = TestNode.start(data.resolve("second"), "--store", store, "--set", "parvi.node.cluster=one");
        nodes.add(second);
        second.awaitReady();
        assertThat(DeletionLoad.watch(NodeApi.of(second), "a", "k3").statusCode())
                .isEqualTo(410);
        assertThat(DeletionLoad.watch(NodeApi.of(second), "a", "new").statusCode())
                .isEqualTo(410);
        var again = DeletionLoad.delete(NodeApi.of(second), "a", "end");
        assertThat(again.statusCode()).as(again.body()).isEqualTo(204);
        assertThat(again.headers().firstValue("Idempotency-Replayed")).contains("true");
        second.kill();
        assertThat(stored(store)).extracting(StoredEvent::revision).containsExactly(8L);
        assertThat(hasSnapshot(store)).isFalse();
    }

    private static List<StoredEvent> stored(String url) {
        try (var store = EventStore.open(config(url))) {
            var events = new ArrayList<StoredEvent>();
            store.replay("playback/a", 1, Long.MAX_VALUE, Long.MAX_VALUE, events::add)
                    .join();
            return events;
        }
    }

    private static boolean hasSnapshot(String url) {
        try (var store = EventStore.open(config(url))) {
            return store.load("playback/a", SnapshotRange.ALL).join().isPresent();
        }
    }

    private static Config config(String url) {
        return ConfigFactory.parseMap(Map.of("parvi.persistence.store", url)).withFallback(ConfigFactory.load());
    }
}
