package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The memory and the alarm of the sample {@code sensor}, on real nodes and stores. */
@NullMarked
@Timeout(900)
final class SensorIT {
    @TempDir
    Path folder = Path.of("");

    @Test
    void memory_is_seen_through_each_node_and_in_live_values_until_the_nodes_end() throws Exception {
        try (var site = new Site(TestStore.SQLITE, folder)) {
            try (var cluster = site.startNodesInThisJvm(2);
                    var http = HttpClient.newHttpClient()) {
                var api = NodeApi.of(cluster);
                report(api, 20);
                var live = HttpRequest.newBuilder(URI.create(cluster.url() + "/_live?watch=/sensor/s1"))
                        .header("Accept", "text/event-stream");
                try (var lines = http.send(live.build(), BodyHandlers.ofLines()).body()) {
                    var values = lines.filter(line -> line.startsWith("data: {\"watch"))
                            .iterator();
                    assertThat(values.next()).contains("\"highest\":20");
                    report(api, 25);
                    assertThat(values.next()).contains("\"highest\":25", "\"revision\":\"1\"");
                }
                for (var node : cluster.nodes()) {
                    var answer = NodeApi.of(node).answer("GET", "/sensor/s1", "", "If-None-Match", "\"1\"");
                    assertThat(answer.body()).contains("\"highest\":25");
                }
                assertThat(api.management("/explain/sensor/s1").toString()).contains("memoryBytes");
            }
            var after = NodeApi.of(site.startNodesInThisJvm(1));
            assertThat(after.get("/sensor/s1").at("/readings/highest").asInt()).isEqualTo(20);
        }
    }

    @Test
    void an_alarm_runs_once_in_a_copy() throws Exception {
        runInCopy(TestStore.SQLITE, TestStore.SQLITE);
    }

    @Tag("nightly")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "CASSANDRA"})
    void an_alarm_runs_once_in_a_copy_on_a_server(TestStore store) throws Exception {
        runInCopy(store, store == TestStore.POSTGRES ? TestStore.CASSANDRA : TestStore.POSTGRES);
    }

    /** The workers of the first store never run, so the export has the alarm in the state alone. */
    private void runInCopy(TestStore from, TestStore to) throws Exception {
        var export = folder.resolve("export").toString();
        var times = SensorLoad.arguments(Duration.ofSeconds(2));
        try (var old = new Site(from, folder.resolve("old"));
                var copy = new Site(to, folder.resolve("copy"))) {
            var paused = new ArrayList<>(times);
            paused.add("--set=parvi.node.consumers=off");
            try (TestCluster cluster = old.startNodesInThisJvm(1, paused)) {
                report(NodeApi.of(cluster), 20);
            }
            old.execute("export", export);
            copy.execute("import", export);
            copy.execute("store", "resume");

            var api = NodeApi.of(copy.startNodesInThisJvm(1, times));

            for (var silences = 1; silences <= 2; silences++) {
                eventually().until(() -> api.get("/sensor/s1").path("silent").asBoolean());
                assertThat(api.get("/sensor/s1/events").findValues("fellSilent"))
                        .hasSize(silences);
                report(api, 20);
            }
        }
    }

    private static void report(NodeApi api, int celsius) {
        api.post("/sensor/s1/report", "{\"celsius\":" + celsius + "}");
    }
}
