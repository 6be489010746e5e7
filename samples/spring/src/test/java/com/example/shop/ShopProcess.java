package com.example.shop;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The packaged application in a process of its own, on a free port. */
final class ShopProcess implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Pattern MANAGEMENT = Pattern.compile("\"management\":\"([^\"]+)");
    private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+)");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;
    private final Path log;
    private final Tokens tokens;
    private String url = "";

    private ShopProcess(Process process, Path log, Tokens tokens) {
        this.process = process;
        this.log = log;
        this.tokens = tokens;
    }

    /** Returns when the web server accepts requests. */
    static ShopProcess start(Path jar, Path folder, Provider provider, Tokens tokens) throws Exception {
        var key = Files.writeString(folder.resolve("key.pem"), tokens.publicKey());
        var log = Files.createTempFile(folder, "shop", ".log");
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-jar",
                jar.toString(),
                "--shop.payments=" + provider.url(),
                "--spring.security.oauth2.resourceserver.jwt.public-key-location=" + key.toUri(),
                "--parvi.node.management.port=0",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--parvi.metrics.interval=1s");
        builder.environment().put("PARVI_NODE_OVERLAY", "test");
        builder.environment().put("PARVI_JAVA_OPTS", "-Xmx1g");
        builder.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        var shop = new ShopProcess(builder.start(), log, tokens);
        try {
            shop.awaitPort();
            return shop;
        } catch (IOException | RuntimeException failure) {
            shop.close();
            throw failure;
        }
    }

    private void awaitPort() throws IOException {
        await().atMost(LIMIT)
                .until(
                        this::log,
                        text -> !process.isAlive() || PORT.matcher(text).find());
        var port = PORT.matcher(log());
        if (!port.find()) throw new IllegalStateException("The shop has not started:\n" + log());
        url = "http://127.0.0.1:" + port.group(1);
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    HttpResponse<String> get(String user, String path) {
        return send(user, "GET", path, "").join();
    }

    /** All requests have the same key. The user is empty for one without a token. */
    CompletableFuture<HttpResponse<String>> send(String user, String method, String path, String body) {
        return http.sendAsync(
                request(user, path)
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    /** Does what {@code parvi consumers NAME --reset first} does. */
    void reset(String consumer) throws IOException, InterruptedException {
        var details = get("organizer", "/actuator/health/parvi").body();
        var management =
                MANAGEMENT.matcher(details).results().findFirst().orElseThrow().group(1);
        var request = HttpRequest.newBuilder(URI.create(management + "/consumers/reset/" + consumer))
                .timeout(LIMIT);
        var response = http.send(request.POST(BodyPublishers.ofString("first")).build(), BodyHandlers.ofString());
        if (response.statusCode() >= 300) throw new IllegalStateException(response.body());
    }

    /** Returns when the web server has accepted the head of the request. The body is sent after the signal. */
    CompletableFuture<HttpResponse<String>> begin(String user, String path, String body, CompletableFuture<?> signal) {
        var accepted = new CompletableFuture<Void>();
        var content = BodyPublishers.ofString(body);
        Flow.Publisher<ByteBuffer> late = subscriber -> {
            accepted.complete(null);
            signal.thenRun(() -> content.subscribe(subscriber));
        };
        var request = request(user, path)
                .version(HttpClient.Version.HTTP_1_1)
                .expectContinue(true)
                .PUT(BodyPublishers.fromPublisher(late, content.contentLength()));
        var response = http.sendAsync(request.build(), BodyHandlers.ofString());
        CompletableFuture.anyOf(accepted, response).join();
        return response;
    }

    private HttpRequest.Builder request(String user, String path) {
        var request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(LIMIT)
                .headers("Content-Type", "application/json", "Idempotency-Key", "k");
        return user.isEmpty() ? request : request.header("Authorization", "Bearer " + tokens.of(user));
    }

    /** Sends SIGTERM, and returns when the web server has begun to stop. */
    void terminate() {
        process.destroy();
        await().atMost(LIMIT).until(this::log, text -> text.contains("Commencing graceful shutdown"));
    }

    /** Returns whether the process has ended in time. */
    boolean awaitEnd() throws InterruptedException {
        return process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Sends SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
