package dev.parvi.scenarios;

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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Queries and withdrawals through a node that has the accounts in memory from before they were moved to other nodes. Each account can pay by now, but could
 * not before.
 */
final class OutdatedAnswers {
    private static final int ENTITIES = 30;
    private static final Set<Integer> POSSIBLE = Set.of(200, 503, 504);

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<CompletableFuture<HttpResponse<String>>> withdrawals = new ArrayList<>();

    private final List<CompletableFuture<String>> staleQueries = new ArrayList<>();

    /** Deposits into every account. The first deposits load the accounts into the memory of their owners. */
    void deposit(TestNode node, int amount) throws IOException {
        for (var entity = 0; entity < ENTITIES; entity++) {
            var answer = TestNode.send("POST", url(node, entity) + "/deposit", "{\"amount\":" + amount + "}");
            if (answer.statusCode() != 200) throw new IOException("a deposit got " + answer.body());
        }
    }

    void read(TestNode node, int balance) {
        for (var entity = 0; entity < ENTITIES; entity++)
            staleQueries.add(http.sendAsync(
                            HttpRequest.newBuilder(URI.create(url(node, entity)))
                                    .header("Request-Timeout", "3")
                                    .build(),
                            BodyHandlers.ofString())
                    .handle((answer, dropped) -> dropped != null
                                    || answer.statusCode() != 200
                                    || answer.body().contains("\"" + balance + "\"")
                            ? ""
                            : describe(answer)));
    }

    void withdraw(TestNode node, int amount) {
        for (var entity = 0; entity < ENTITIES; entity++)
            withdrawals.add(http.sendAsync(
                    HttpRequest.newBuilder(URI.create(url(node, entity) + "/withdraw"))
                            .header("Content-Type", "application/json")
                            .header("Request-Timeout", "3")
                            .POST(BodyPublishers.ofString("{\"amount\":" + amount + "}"))
                            .build(),
                    BodyHandlers.ofString()));
    }

    /** Returns the answers that the true state does not allow. A node that leaves may drop connections. */
    List<String> violations() {
        var rejections = withdrawals.stream()
                .map(answer -> answer.exceptionally(dropped -> null).join())
                .filter(answer -> answer != null && !POSSIBLE.contains(answer.statusCode()))
                .map(OutdatedAnswers::describe);
        var queries = staleQueries.stream().map(CompletableFuture::join).filter(line -> !line.isEmpty());
        return Stream.concat(rejections, queries).toList();
    }

    private static String describe(HttpResponse<String> answer) {
        return "outdated: " + answer.uri().getPath() + " got " + answer.body();
    }

    private static String url(TestNode node, int entity) {
        return node.url() + "/account/payer-" + entity;
    }
}
