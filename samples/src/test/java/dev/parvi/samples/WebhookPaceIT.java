package dev.parvi.samples;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestSettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A receiver on a bare socket, which can respond as HTTP forbids. */
@NullMarked
final class WebhookPaceIT {
    private static final int REQUESTS_MAX = 4;
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");
    private static final Pattern SUBJECT = Pattern.compile("\"subject\":\"([^\"]+)");

    private final ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> subjects = new CopyOnWriteArrayList<>();
    private final Path secret;
    private volatile UnaryOperator<String> response = subject -> "200 OK";

    WebhookPaceIT(@TempDir Path folder) throws IOException {
        secret = Files.writeString(folder.resolve("secret"), "whsec_" + "A".repeat(32));
        var unused = threads.submit(() -> {
            while (!server.isClosed()) {
                var socket = server.accept();
                var unusedAnswer = threads.submit(() -> answer(socket));
            }
            return server;
        });
    }

    private Socket answer(Socket socket) throws IOException {
        try (socket) {
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0)
                head.append((char) new DataInputStream(socket.getInputStream()).readByte());
            var body = socket.getInputStream().readNBytes(Integer.parseInt(find(LENGTH, head.toString())));
            var subject = find(SUBJECT, new String(body, UTF_8));
            var current = response;
            subjects.add(subject);
            socket.getOutputStream()
                    .write(("HTTP/1.1 " + current.apply(subject) + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
            return socket;
        }
    }

    private static String find(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().orElseThrow().group(1);
    }

    @TestSettings
    Map<String, String> settings() {
        return Map.of(
                "parvi.webhooks",
                "[{entity: account, url: \"http://127.0.0.1:%d/\", secret-file: \"%s\", requests-max: %d}]"
                        .formatted(server.getLocalPort(), secret, REQUESTS_MAX));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        threads.shutdownNow();
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void the_status_decides_and_pauses_or_stops_all_entities(TestCluster cluster) throws IOException {
        var odd = Map.of(
                "length", "204 No Content\r\nContent-Length: 4",
                "chunked", "204 No Content\r\nTransfer-Encoding: chunked",
                "short", "200 OK\r\nContent-Length: 99");
        response = subject -> odd.getOrDefault(subject, "200 OK");

        for (var n = 0; n < 2; n++) for (var id : odd.keySet()) deposit(cluster, id);
        await().atMost(WAIT_MAX).during(Duration.ofSeconds(2)).until(() -> subjects.size() == 6);

        var released = new CompletableFuture<String>();
        response = subject -> released.join();
        subjects.clear();
        for (var n = 0; n < 40; n++) deposit(cluster, "a" + n);
        await().atMost(WAIT_MAX).during(Duration.ofSeconds(1)).until(() -> subjects.size() == REQUESTS_MAX);
        response = subject -> "200 OK";
        var paused = System.nanoTime();
        released.complete("429 Too Many Requests\r\nRetry-After: 4");
        await().atMost(WAIT_MAX).until(() -> subjects.size() > REQUESTS_MAX);
        assertThat(Duration.ofNanos(System.nanoTime() - paused)).isGreaterThan(Duration.ofSeconds(4));
        await().atMost(WAIT_MAX).until(() -> subjects.size() == 40 + REQUESTS_MAX);
        assertThat(Set.copyOf(subjects)).hasSize(40);

        response = subject -> "410 Gone";
        subjects.clear();
        deposit(cluster, "first");
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(get(cluster, "/status")).contains("410 (Gone)"));
        deposit(cluster, "second");
        await().during(Duration.ofSeconds(2)).until(() -> subjects.equals(List.of("first")));
    }

    private static String get(TestCluster cluster, String path) throws IOException {
        return TestNode.send("GET", cluster.node("A").managementUrl() + path, "")
                .body();
    }

    private static void deposit(TestCluster cluster, String id) throws IOException {
        assertThat(TestNode.send("POST", cluster.url() + "/account/" + id + "/deposit", "{\"amount\":1}")
                        .statusCode())
                .isEqualTo(200);
    }
}
