package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;

/**
 * Uses the samples and watches their consumers over HTTP. Each request is repeated while the node or the entity is unavailable.
 *
 * @param nodes returns the node for the next attempt
 */
@NullMarked
record NodeApi(Supplier<? extends TestNode> nodes) {
    static final String COMPLETED = "STATUS_COMPLETED";
    static final String REFUSED = "STATUS_REFUSED";
    static final String CONSUMER = "transfer-steps";

    private static final ObjectMapper JSON = new ObjectMapper();

    static NodeApi of(TestNode node) {
        return new NodeApi(() -> node);
    }

    static NodeApi of(TestCluster cluster) {
        return new NodeApi(() -> anyOf(cluster.nodes()));
    }

    /** Returns a random node that runs, or an ended one while none runs. */
    static TestNode anyOf(List<? extends TestNode> nodes) {
        var alive = nodes.stream().filter(TestNode::isAlive).toList();
        return alive.isEmpty()
                ? nodes.get(0)
                : alive.get(ThreadLocalRandom.current().nextInt(alive.size()));
    }

    static ConditionFactory eventually() {
        return await().atMost(WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    static long revision(HttpResponse<?> answer) {
        return Long.parseLong(answer.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
    }

    TestNode node() {
        return nodes.get();
    }

    /** Returns the first definite answer, which may be an error. */
    HttpResponse<String> answer(String method, String path, String body, String... headers) {
        return send(method, () -> node().url() + path, body, headers);
    }

    HttpResponse<String> answer(String path) {
        return answer("GET", path, "");
    }

    HttpResponse<String> command(String path, String body, String key) {
        return answer("POST", path, body, "Idempotency-Key", key);
    }

    JsonNode get(String path) {
        return success(answer(path));
    }

    void post(String path, String body) {
        success(command(path, body, UUID.randomUUID().toString()));
    }

    void deposit(String account, long amount) {
        post("/account/" + account + "/deposit", "{\"amount\":" + amount + "}");
    }

    long balance(String account) {
        return get("/account/" + account).path("balance").asLong();
    }

    /** Starts a transfer from the account {@code from-ID} to the account {@code to-ID}. */
    void startTransfer(String id, long amount) {
        startTransfer(id, "from-" + id, "to-" + id, amount);
    }

    void startTransfer(String id, String from, String to, long amount) {
        post("/transfer/" + id + "/start", "{\"from\":\"%s\",\"to\":\"%s\",\"amount\":%d}".formatted(from, to, amount));
    }

    /** Starts a transfer, waits for its end, and returns its status. */
    String transfer(String id, String from, String to, long amount) {
        startTransfer(id, from, to, amount);
        return eventually().until(() -> status(id), List.of(COMPLETED, REFUSED)::contains);
    }

    String status(String transfer) {
        return get("/transfer/" + transfer).path("status").asText();
    }

    /** Reads from the management port. */
    JsonNode management(String path) {
        return success(send("GET", () -> node().managementUrl() + path, ""));
    }

    JsonNode consumers() {
        return management("/consumers").path("consumers");
    }

    JsonNode consumer(String name) {
        return management("/consumers/" + name).path("consumers").required(0);
    }

    JsonNode held(String consumer) {
        return consumer(consumer).path("held");
    }

    void reset(String consumer, String position) {
        success(send("POST", () -> node().managementUrl() + "/consumers/reset/" + consumer, position));
    }

    /** Waits until the consumer has stored a position after all events that the change feed shows. */
    void awaitIdle(String consumer) {
        eventually()
                .until(() -> consumer(consumer).path("waitingSince").asText("").isEmpty());
    }

    /** Waits until all consumers run and have handled all events. */
    void awaitIdleConsumers() {
        eventually()
                .untilAsserted(() -> assertThat(consumers()).isNotEmpty().allSatisfy(consumer -> {
                    assertThat(consumer.path("stopped").asText()).isEmpty();
                    assertThat(consumer.path("held")).isEmpty();
                    assertThat(consumer.path("waitingSince").asText("")).isEmpty();
                }));
    }

    private static HttpResponse<String> send(String method, Supplier<String> url, String body, String... headers) {
        return eventually()
                .until(
                        () -> TestNode.send(method, url.get(), body, headers),
                        each -> each.statusCode() != 503 && each.statusCode() != 504);
    }

    private static JsonNode success(HttpResponse<String> answer) {
        assertThat(answer.statusCode())
                .as("%s: %s", answer.request(), answer.body())
                .isEqualTo(200);
        try {
            return JSON.readTree(answer.body());
        } catch (IOException malformed) {
            throw new AssertionError(answer.body(), malformed);
        }
    }
}
