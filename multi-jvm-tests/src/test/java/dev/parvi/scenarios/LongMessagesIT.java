package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.samples.playback.Progress;
import dev.parvi.samples.playback.Titles;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The longest requests and replies, sent to the node of an entity and to others: the answer must not depend on the node. */
final class LongMessagesIT {
    private static final int BYTES_MAX = 1 << 20;
    private static final String BODY = "{\"titleId\":\"%s\",\"positionSeconds\":%d,\"lengthSeconds\":90}";

    private final AtomicInteger keys = new AtomicInteger();

    @Test
    @ClusterTest(nodes = 2, inOneJvm = true)
    void every_node_accepts_the_longest_body_and_refuses_a_longer_one(TestCluster cluster) throws IOException {
        var longest = "a".repeat(BYTES_MAX - BODY.formatted("", 1).length());
        for (var node : cluster.nodes()) {
            assertThat(watch(node, longest, 1).statusCode()).isEqualTo(200);
            assertThat(watch(node, longest + "a", 1).statusCode()).isEqualTo(413);
        }
    }

    @Test
    @ClusterTest(nodes = 2, inOneJvm = true)
    void every_node_returns_the_longest_reply_and_a_command_with_a_longer_one_stores_nothing(TestCluster cluster)
            throws IOException {
        fill(cluster.node("A"), BYTES_MAX);
        for (var node : cluster.nodes()) {
            watch(node, "c", 1);
            watch(node, "d", 1);
            for (var refused : List.of(send("GET", node, "/playback/ann", "", ""), forget(node, "c", nextKey())))
                assertThat(refused.body())
                        .contains("\"code\":\"entity-failed\"", " bytes, but at most 1048576 are allowed");
            assertThat(send("GET", node, "/v1/viewers/ann/titles/c", "", "").body())
                    .contains("\"positionSeconds\":1");

            watch(node, "d", 90);
            assertThat(forget(node, "c", nextKey()).statusCode()).isEqualTo(200);
            assertThat(send("GET", node, "/playback/ann", "", "").statusCode()).isEqualTo(200);
        }
    }

    /** A reply that was stored when longer ones were allowed does not fit into a message between nodes. */
    @Test
    void a_retry_gets_a_stored_reply_of_any_length_from_every_node(@TempDir Path folder) throws IOException {
        HttpResponse<String> first;
        try (var earlier = TestCluster.startInOneJvm(folder, 1, List.of("--set", "parvi.http.body-bytes-max=4MiB"))) {
            fill(earlier.node("A"), 3 * BYTES_MAX);
            watch(earlier.node("A"), "c", 1);
            first = forget(earlier.node("A"), "c", "once");
            assertThat(first.statusCode()).isEqualTo(200);
        }
        try (var cluster = TestCluster.startInOneJvm(folder, 2, List.of())) {
            for (var node : cluster.nodes()) {
                var again = forget(node, "c", "once");
                assertThat(again.statusCode()).isEqualTo(200);
                assertThat(again.headers().firstValue("Idempotency-Replayed")).contains("true");
                assertThat(again.body().equals(first.body())).isTrue();
            }
        }
    }

    /** Adds two titles to the entity that have this length in a reply. */
    private void fill(TestNode node, int replyBytes) throws IOException {
        var half = replyBytes / 2 - 100;
        var missing = replyBytes - titles(half, half).getSerializedSize();
        assertThat(titles(half, half + missing).getSerializedSize()).isEqualTo(replyBytes);
        assertThat(watch(node, "a".repeat(half), 1).statusCode()).isEqualTo(200);
        assertThat(watch(node, "b".repeat(half + missing), 1).statusCode()).isEqualTo(200);
    }

    private static Titles titles(int... lengths) {
        var titles = Titles.newBuilder();
        for (var length : lengths)
            titles.addTitles(Progress.newBuilder()
                    .setTitleId("a".repeat(length))
                    .setPositionSeconds(1)
                    .setLengthSeconds(90));
        return titles.build();
    }

    private HttpResponse<String> watch(TestNode node, String title, int position) throws IOException {
        return send("POST", node, "/playback/ann/watch", BODY.formatted(title, position), nextKey());
    }

    private static HttpResponse<String> forget(TestNode node, String title, String key) throws IOException {
        return send("DELETE", node, "/v1/viewers/ann/titles/" + title, "", key);
    }

    private String nextKey() {
        return "key-" + keys.incrementAndGet();
    }

    private static HttpResponse<String> send(String method, TestNode node, String path, String body, String key)
            throws IOException {
        var headers = key.isEmpty() ? new String[0] : new String[] {"Idempotency-Key", key};
        return TestNode.send(method, node.url() + path, body, headers);
    }
}
