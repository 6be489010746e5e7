package dev.parvi.samples.bank;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.parvi.client.ParviClient;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that clients wait for the end of a delayed feed, which takes longer than the default time limit here. */
@Tag("features")
final class FeedEndIT {
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, store = TestStore.CASSANDRA, settings = "parvi.http.request-timeout=3s")
    void clients_get_only_the_events_after_their_request(TestCluster cluster) throws Exception {
        try (var parvi = ParviClient.connect(URI.create(cluster.url()))) {
            deposit(parvi, "alice");
            var cursor = AccountHttpClient.changesEnd(parvi).send().value();
            deposit(parvi, "bob");

            try (var fromNow = open(cluster, "now");
                    var fromCursor = open(cluster, cursor)) {
                deposit(parvi, "carol");

                assertThat(firstEvent(fromCursor)).contains("bob");
                assertThat(firstEvent(fromNow)).contains("carol");
            }
        }
    }

    private static void deposit(ParviClient parvi, String id) {
        AccountHttpClient.of(parvi, id)
                .deposit(DepositRequest.newBuilder().setAmount(1).build())
                .within(WAIT_MAX)
                .send();
    }

    private static Stream<String> open(TestCluster cluster, String cursor) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(cluster.url() + "/account/events?cursor=" + cursor))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Accept", "text/event-stream");
        var answer = HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofLines());
        assertThat(answer.statusCode()).isEqualTo(200);
        return answer.body();
    }

    private static String firstEvent(Stream<String> lines) {
        return assertTimeoutPreemptively(
                WAIT_MAX,
                () -> lines.filter(line -> line.startsWith("data:")).findFirst().orElseThrow());
    }
}
