package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;

/** Uses the samples {@code account} and {@code transfer} through one node, as their clients and operators do. */
@NullMarked
record Bank(TestNode node) {
    static final String COMPLETED = "STATUS_COMPLETED";
    static final String REFUSED = "STATUS_REFUSED";
    static final String CONSUMER = "transfer-steps";

    static ConditionFactory eventually() {
        return await().atMost(WAIT_MAX)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200));
    }

    void deposit(String account, long amount) {
        command("/account/" + account + "/deposit", "{\"amount\":" + amount + "}");
    }

    /** Starts a transfer, waits for its end, and returns its status. */
    String transfer(String id, String from, String to, long amount) {
        command(
                "/transfer/" + id + "/start",
                "{\"from\":\"" + from + "\",\"to\":\"" + to + "\",\"amount\":" + amount + "}");
        return eventually().until(() -> status(id), List.of(COMPLETED, REFUSED)::contains);
    }

    String status(String transfer) {
        return field(json(node.url() + "/transfer/" + transfer), "status").getStringValue();
    }

    long balance(String account) {
        return Long.parseLong(
                "0" + field(json(node.url() + "/account/" + account), "balance").getStringValue());
    }

    void command(String path, String body) {
        var answer = command(path, body, UUID.randomUUID().toString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    HttpResponse<String> command(String path, String body, String key) {
        return answer(() -> TestNode.send("POST", node.url() + path, body, "Idempotency-Key", key));
    }

    HttpResponse<String> get(String path) {
        return answer(() -> TestNode.send("GET", node.url() + path, ""));
    }

    void reset(String consumer) {
        var answer =
                answer(() -> TestNode.send("POST", node.managementUrl() + "/consumers/reset/" + consumer, "first"));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    /** Returns a field of what operators see about a consumer. */
    Value consumer(String name, String field) {
        var consumers = field(json(node.managementUrl() + "/consumers/" + name), "consumers");
        return field(consumers.getListValue().getValues(0).getStructValue(), field);
    }

    /** Waits until the consumer has stored a position after all events that the change feed shows. */
    void awaitIdle(String name) {
        eventually().until(() -> consumer(name, "waitingSince").getStringValue().isEmpty());
    }

    List<Value> held(String name) {
        return consumer(name, "held").getListValue().getValuesList();
    }

    String explain(String entity) {
        return json(node.managementUrl() + "/explain/" + entity).toString();
    }

    private static Value field(Struct object, String name) {
        return object.getFieldsOrDefault(name, Value.getDefaultInstance());
    }

    private static Struct json(String url) {
        var answer = answer(() -> TestNode.send("GET", url, ""));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        try {
            var object = Struct.newBuilder();
            JsonFormat.parser().merge(answer.body(), object);
            return object.build();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException(answer.body(), unreadable);
        }
    }

    /** Repeats a request while the node or the entity is unavailable. */
    private static HttpResponse<String> answer(Callable<HttpResponse<String>> request) {
        return eventually()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(request, answer -> answer.statusCode() < 503);
    }
}
