package dev.parvi.samples;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestSettings;
import io.cloudevents.CloudEvent;
import io.cloudevents.jackson.JsonFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Receives webhooks with the libraries of CloudEvents and Standard Webhooks. */
@NullMarked
final class WebhookIT {
    private static final String OLD_SECRET = secret("the first secret of this receiver");
    private static final String NEW_SECRET = secret("the second secret of this receiver");
    private static final String WATCH = "{\"titleId\":\"t\",\"positionSeconds\":1,\"lengthSeconds\":100}";

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final Path secrets;
    private volatile ToIntFunction<Received> status = request -> 204;

    WebhookIT(@TempDir Path folder) throws IOException {
        secrets = Files.writeString(folder.resolve("secret"), "\uFEFF" + OLD_SECRET + "\r\n");
        server.createContext("/", this::receive);
        server.start();
    }

    private record Received(String path, HttpHeaders headers, String body) {
        CloudEvent event() {
            return new JsonFormat().deserialize(body.getBytes(UTF_8));
        }

        String key() {
            return headers.firstValue("Idempotency-Key").orElseThrow();
        }

        boolean isSignedWith(String secret) {
            try {
                new Webhook(secret).verify(body, headers);
                return true;
            } catch (WebhookVerificationException | EmptyWebhookSecretException wrong) {
                return false;
            }
        }
    }

    private static String secret(String text) {
        return "whsec_" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            var request = new Received(
                    exchange.getRequestURI().toString(),
                    HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            var code = status.applyAsInt(request);
            received.add(request);
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(code, -1);
        }
    }

    @TestSettings
    Map<String, String> settings() {
        var url = "http://127.0.0.1:" + server.getAddress().getPort() + "/events?code=k3y";
        return Map.of(
                "parvi.webhooks",
                Stream.of("account", "playback")
                        .map(entity ->
                                "{entity: " + entity + ", url: \"" + url + "\", secret-file: \"" + secrets + "\"}")
                        .collect(Collectors.joining(",", "[", "]")));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    @ClusterTest(nodes = 1)
    void events_arrive_signed_and_in_order_although_the_receiver_fails_and_the_node_is_killed(TestCluster cluster)
            throws IOException {
        status = request -> request.body.contains("\"account/stuck/") ? 307 : 204;
        for (var n = 0; n < 3; n++)
            for (var id : List.of("stuck", "%C3%A4.%22b"))
                post(cluster, "/account/" + id + "/deposit", "{\"amount\":5}");
        await().atMost(WAIT_MAX)
                .until(() -> ids("ä.\"b").size() == 3 && of("stuck").count() > 1);

        var first = of("ä.\"b").findFirst().orElseThrow();
        assertThat(first.headers.firstValue("Content-Type").orElseThrow()).startsWith(JsonFormat.CONTENT_TYPE);
        assertThat(first.event().getType()).isEqualTo("bank.v1.AccountEvent.deposited");
        assertThat(first.event().getSource()).hasToString("/account");
        assertThat(first.event().getExtension("revision")).isEqualTo("1");
        assertThat(first.body).endsWith("\"data\":{\"deposited\":{\"amount\":\"5\"}}}");
        assertThat(first.isSignedWith(NEW_SECRET)).isFalse();
        assertThat(ids("stuck")).containsExactly("account/stuck/1");
        assertThat(cluster.node("A").logged())
                .contains("has responded with 307; redirects are not followed")
                .doesNotContain("k3y");

        Files.writeString(secrets, OLD_SECRET + "\n" + NEW_SECRET);
        cluster.apply(Fault.restart("A"));
        status = request -> 200;
        await().atMost(WAIT_MAX).until(() -> ids("stuck").size() == 3);

        assertThat(ids("stuck")).containsExactly("account/stuck/1", "account/stuck/2", "account/stuck/3");
        assertThat(of("stuck").map(Received::key).distinct()).hasSize(3);
        assertThat(received)
                .allMatch(request -> request.isSignedWith(OLD_SECRET) && request.path.equals("/events?code=k3y"));
        assertThat(received.get(received.size() - 1).isSignedWith(NEW_SECRET)).isTrue();
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1)
    void the_commands_of_a_receiver_keep_their_outcomes_after_a_kill(TestCluster cluster) throws IOException {
        status = request -> 500;
        post(cluster, "/account/payer/deposit", "{\"amount\":5}");
        await().atMost(WAIT_MAX).until(() -> !received.isEmpty());
        assertThat(chargeOrFine(cluster, received.get(0).key())).isEqualTo("fined");

        post(cluster, "/account/payer/deposit", "{\"amount\":100}");
        cluster.apply(Fault.kill("A"));
        received.clear();
        cluster.apply(Fault.restart("A"));
        await().atMost(WAIT_MAX).until(() -> !received.isEmpty());
        var key = received.get(0).key();

        assertThat(chargeOrFine(cluster, key)).isEqualTo("fined");
        var payer = cluster.url() + "/account/payer";
        assertThat(TestNode.send("GET", payer, "").body()).contains("\"balance\":\"104\"");
        assertThat(TestNode.send("GET", payer + "/commands/" + key + "-fine", "")
                        .body())
                .contains("\"outcome\":\"completed\"");
    }

    /** What a receiver does for one event: it charges 70, or else a fine of 1. */
    private static String chargeOrFine(TestCluster cluster, String key) throws IOException {
        var url = cluster.url() + "/account/payer/withdraw";
        var charge = TestNode.send("POST", url, "{\"amount\":70}", "Idempotency-Key", key + "-charge");
        if (charge.statusCode() != 409) return charge.body();
        var fine = TestNode.send("POST", url, "{\"amount\":1}", "Idempotency-Key", key + "-fine");
        return fine.statusCode() == 200 ? "fined" : fine.body();
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void a_deletion_has_no_data(TestCluster cluster) throws IOException {
        post(cluster, "/playback/film/watch", WATCH);
        assertThat(TestNode.send("DELETE", cluster.url() + "/playback/film", "").statusCode())
                .isLessThan(300);
        await().atMost(WAIT_MAX).until(() -> ids("film").contains("playback/film/2"));

        var deletion = received.get(received.size() - 1).event();
        assertThat(deletion.getType()).isEqualTo("parvi.v1.Tombstone");
        assertThat(deletion.getData()).isNull();
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void after_a_purge_a_receiver_learns_which_of_its_commands_were_executed(TestCluster cluster) throws IOException {
        post(cluster, "/account/viewer/deposit", "{\"amount\":5}");
        await().atMost(WAIT_MAX).until(() -> !received.isEmpty());
        var key = received.get(0).key();
        var url = cluster.url() + "/playback/viewer";
        assertThat(TestNode.send("POST", url + "/watch", WATCH, "Idempotency-Key", key)
                        .statusCode())
                .isEqualTo(200);
        assertThat(TestNode.send("DELETE", url, "").statusCode()).isEqualTo(204);
        var purged = cluster.node("A").managementUrl() + "/timeline/playback/viewer?revision=1";
        await().atMost(WAIT_MAX).until(() -> TestNode.send("GET", purged, "").statusCode() == 404);

        assertThat(TestNode.send("POST", url + "/watch", WATCH, "Idempotency-Key", key)
                        .body())
                .contains("key-expired", "was executed");
        assertThat(TestNode.send("POST", url + "/watch", WATCH, "Idempotency-Key", key + "-new")
                        .statusCode())
                .isEqualTo(410);
    }

    private static void post(TestCluster cluster, String path, String body) throws IOException {
        var response = TestNode.send("POST", cluster.url() + path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private Stream<Received> of(String id) {
        return received.stream().filter(request -> id.equals(request.event().getSubject()));
    }

    private List<String> ids(String id) {
        return of(id).map(request -> request.event().getId()).distinct().toList();
    }
}
