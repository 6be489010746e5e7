package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * On Cassandra, a node that is paused after its check of the roster can store the first event of an entity that its successor has already
 * loaded. No signal hits that moment, so the test makes the append itself, with the bytes that a node has written.
 */
@NullMarked
final class LateFirstAppendIT {
    private static final String ORDER = "{\"from\":\"ann\",\"to\":\"bob\",\"amount\":30}";

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, store = TestStore.CASSANDRA)
    void queries_consumers_and_retries_agree_with_the_store(TestCluster cluster) throws IOException {
        var node = cluster.node("A");
        var api = NodeApi.of(node);
        api.deposit("ann", 100);
        assertThat(start(node, "model").statusCode()).isEqualTo(200);
        assertThat(revision(node)).isZero();

        try (var paused = storeOf(node)) {
            var first = new ArrayList<Record>();
            paused.replay("transfer/model", 1, 1, 1, event -> first.add(event.toRecord()))
                    .join();
            paused.append(new Append("transfer/late", 0, "paused", List.copyOf(first)))
                    .join();
        }

        assertThat(revision(node)).as("the revision after the append").isPositive();
        for (var id : List.of("model", "late"))
            eventually().until(() -> api.status(id).equals("STATUS_COMPLETED"));
        assertThat(start(node, "late").headers().firstValue("Idempotency-Replayed"))
                .hasValue("true");
        assertThat(List.of(api.balance("ann"), api.balance("bob"))).containsExactly(40L, 60L);
    }

    private static HttpResponse<String> start(TestNode node, String id) {
        var url = node.url() + "/transfer/" + id + "/start";
        return eventually()
                .until(
                        () -> TestNode.send("POST", url, ORDER, "Idempotency-Key", "k1"),
                        answer -> answer.statusCode() < 500);
    }

    private static long revision(TestNode node) {
        return NodeApi.revision(eventually()
                .until(
                        () -> TestNode.send("GET", node.url() + "/transfer/late", ""),
                        answer -> answer.statusCode() == 200));
    }

    private static EventStore storeOf(TestNode node) throws IOException {
        var status = new ObjectMapper()
                .readTree(TestNode.send("GET", node.managementUrl() + "/status", "")
                        .body());
        var settings = Map.of("parvi.persistence.store", status.at("/store/url").asText());
        return EventStore.open(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
    }
}
