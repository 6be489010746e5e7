package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;

/**
 * Uses the samples and watches their consumers over HTTP. Each request is repeated until it succeeds.
 *
 * @param url returns the URL for the next attempt of a client
 * @param managementUrl returns the URL for the next attempt of an operator
 */
@NullMarked
record NodeApi(Supplier<String> url, Supplier<String> managementUrl) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static NodeApi of(TestNode node) {
        return new NodeApi(node::url, node::managementUrl);
    }

    static ConditionFactory eventually() {
        return await().atMost(WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    JsonNode get(String path) {
        return send("GET", url, path, "");
    }

    void post(String path, String body) {
        send("POST", url, path, body);
    }

    void deposit(String account, long amount) {
        send("POST", url, "/account/" + account + "/deposit", "{\"amount\":" + amount + "}");
    }

    long balance(String account) {
        return send("GET", url, "/account/" + account, "").path("balance").asLong();
    }

    /** Starts a transfer from the account {@code from-ID} to the account {@code to-ID}. */
    void startTransfer(String id, long amount) {
        var body = "{\"from\":\"from-%s\",\"to\":\"to-%s\",\"amount\":%d}".formatted(id, id, amount);
        send("POST", url, "/transfer/" + id + "/start", body);
    }

    String status(String transfer) {
        return send("GET", url, "/transfer/" + transfer, "").path("status").asText();
    }

    JsonNode consumers() {
        return send("GET", managementUrl, "/consumers", "").path("consumers");
    }

    void reset(String consumer, String position) {
        send("POST", managementUrl, "/consumers/reset/" + consumer, position);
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

    private static JsonNode send(String method, Supplier<String> node, String path, String body) {
        var headers = body.isEmpty()
                ? new String[0]
                : new String[] {"Idempotency-Key", UUID.randomUUID().toString()};
        var answer = eventually()
                .alias(method + " " + path)
                .until(
                        () -> TestNode.send(method, node.get() + path, body, headers),
                        each -> each.statusCode() != 503 && each.statusCode() != 504);
        assertThat(answer.statusCode())
                .as("%s %s: %s", method, path, answer.body())
                .isEqualTo(200);
        try {
            return JSON.readTree(answer.body());
        } catch (IOException malformed) {
            throw new AssertionError(answer.body(), malformed);
        }
    }
}
