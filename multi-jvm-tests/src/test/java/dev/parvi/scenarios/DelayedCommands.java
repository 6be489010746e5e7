package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Commands without a key whose first attempts are stuck in the connection to a frozen node, while their retries are stored by other nodes. When
 * the node wakes up, it receives the first attempts of entities that it does not have in memory.
 */
final class DelayedCommands {
    private static final int ENTITIES = 60;
    /** More commands than an entity of this scenario keeps outcomes in memory; see {@link #SETTINGS}. */
    private static final int LATER = 3;

    static final List<String> SETTINGS = List.of("parvi.sharding.outcomes-max=2", "parvi.sharding.shards=12");

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<CompletableFuture<HttpResponse<String>>> first = new ArrayList<>();

    /** Sends one command to each of several new entities. Some of them belong to the frozen node. */
    static DelayedCommands send(TestNode node) {
        var delayed = new DelayedCommands();
        for (var entity = 0; entity < ENTITIES; entity++)
            delayed.first.add(delayed.http.sendAsync(
                    HttpRequest.newBuilder(URI.create(url(node, entity) + "/deposit"))
                            .header("Content-Type", "application/json")
                            .header("Request-Timeout", "60")
                            .POST(BodyPublishers.ofString("{\"amount\":1}"))
                            .build(),
                    BodyHandlers.ofString()));
        return delayed;
    }

    /** Waits until all commands are stored, then evicts their outcomes from each entity's memory. */
    void follow(TestNode node) throws IOException {
        for (var answer : first) assertThat(answer.join().statusCode()).isEqualTo(200);
        for (var entity = 0; entity < ENTITIES; entity++)
            for (var n = 0; n < LATER; n++)
                assertThat(TestNode.send("POST", url(node, entity) + "/deposit", "{\"amount\":1}")
                                .statusCode())
                        .isEqualTo(200);
    }

    /** Returns a description of each entity with more or fewer events than commands. The node must not have them in memory. */
    List<String> violations(TestNode node) throws IOException {
        var violations = new ArrayList<String>();
        for (var entity = 0; entity < ENTITIES; entity++) {
            var revision = NodeApi.revision(TestNode.send("GET", url(node, entity), ""));
            if (revision != 1 + LATER)
                violations.add("delayed-" + entity + " is at " + revision + " after " + (1 + LATER) + " commands");
        }
        return violations;
    }

    private static String url(TestNode node, int entity) {
        return node.url() + "/account/delayed-" + entity;
    }
}
