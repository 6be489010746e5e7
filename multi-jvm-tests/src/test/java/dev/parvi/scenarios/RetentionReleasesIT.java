package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests retention together with new releases of an application. */
@NullMarked
@Tag("features")
class RetentionReleasesIT {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private final Path folder;
    private final OneJvm jvm;
    private int started;

    RetentionReleasesIT(@TempDir Path folder) {
        this.folder = folder;
        this.jvm = new OneJvm(folder.resolve("data"), List.of());
    }

    @AfterEach
    void stop() {
        jvm.close();
    }

    @Test
    void nothing_is_removed_while_nodes_declare_different_retentions() throws IOException {
        var node = start(Pockets.arguments(folder));
        var other = start(Pockets.arguments(folder.resolve("other"), List.of(Pockets.Pocket.class)));
        add(node, "pocket/p");
        add(node, "pocket/p");

        await().during(Duration.ofSeconds(15)).atMost(WAIT_MAX).until(() -> !hasLostEvents(node));
        other.terminate();
        await().atMost(WAIT_MAX).until(() -> hasLostEvents(node));
    }

    @Test
    void a_new_webhook_is_told_of_removed_events_and_of_an_expiry() throws IOException {
        var first = start(Pockets.arguments(folder));
        add(first, "pocket/p");
        add(first, "pocket/p");
        await().atMost(WAIT_MAX).until(() -> hasLostEvents(first));
        first.terminate();

        var received = new CopyOnWriteArrayList<String>();
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
        try {
            var second = start(withWebhooks(server.getAddress().getPort()));
            add(second, "visit/v");
            add(second, "pocket/p");

            await().atMost(WAIT_MAX).untilAsserted(() -> {
                assertThat(received)
                        .filteredOn(body -> body.contains("\"subject\":\"p\""))
                        .satisfiesExactly(
                                body -> assertThat(body).contains("parvi.v1.EventsRemoved", "\"data\":{}"),
                                body -> assertThat(body).contains("PocketEvent.added"));
                assertThat(received)
                        .filteredOn(body -> body.contains("\"subject\":\"v\""))
                        .satisfiesExactly(
                                body -> assertThat(body).contains("PocketEvent.added"),
                                body -> assertThat(body)
                                        .contains("parvi.v1.Expiry")
                                        .doesNotContain("\"data\""));
            });
        } finally {
            server.stop(0);
        }
    }

    private List<String> withWebhooks(int port) throws IOException {
        var secret = Files.writeString(
                folder.resolve("secret"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
        var rest = ", url: \"http://127.0.0.1:" + port + "/\", secret-file: \"" + secret + "\"}";
        var arguments = new ArrayList<>(Pockets.arguments(folder));
        arguments.add("--set=parvi.webhooks=[{entity: pocket" + rest + ", {entity: visit" + rest + "]");
        return arguments;
    }

    private TestNode start(List<String> arguments) {
        return jvm.start("node-" + started++, arguments).awaitReady();
    }

    private static void add(TestNode node, String entity) throws IOException {
        var response = TestNode.send("POST", node.url() + "/" + entity + "/add", "{\"amount\":1}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static boolean hasLostEvents(TestNode node) throws IOException {
        var response = TestNode.send("GET", node.url() + "/pocket/p/events", "");
        return response.body().contains("\"earlierRemoved\":true");
    }
}
