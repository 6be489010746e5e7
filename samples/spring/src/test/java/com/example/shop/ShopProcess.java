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
    private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+)");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;
    private final Path log;
    private String url = "";

    private ShopProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Returns when the web server accepts requests. */
    static ShopProcess start(Path folder) throws IOException {
        var log = Files.createTempFile(folder, "shop", ".log");
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-jar",
                Path.of("target", "shop.jar").toAbsolutePath().toString(),
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--parvi.metrics.interval=1s");
        builder.environment().put("PARVI_NODE_OVERLAY", "test");
        builder.environment().put("PARVI_JAVA_OPTS", "-Xmx1g");
        builder.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        var shop = new ShopProcess(builder.start(), log);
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

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url + path)));
    }

    HttpResponse<String> post(String path, String key, String body) throws IOException, InterruptedException {
        return send(keyed(path, key).POST(BodyPublishers.ofString(body)));
    }

    /** Returns when the web server has accepted the head of the request. The body is sent after the signal. */
    CompletableFuture<HttpResponse<String>> begin(String path, String key, String body, CompletableFuture<?> signal) {
        var accepted = new CompletableFuture<Void>();
        var content = BodyPublishers.ofString(body);
        Flow.Publisher<ByteBuffer> late = subscriber -> {
            accepted.complete(null);
            signal.thenRun(() -> content.subscribe(subscriber));
        };
        var request = keyed(path, key)
                .version(HttpClient.Version.HTTP_1_1)
                .expectContinue(true)
                .timeout(LIMIT)
                .POST(BodyPublishers.fromPublisher(late, content.contentLength()));
        var response = http.sendAsync(request.build(), BodyHandlers.ofString());
        CompletableFuture.anyOf(accepted, response).join();
        return response;
    }

    private HttpRequest.Builder keyed(String path, String key) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .headers("Content-Type", "application/json", "Idempotency-Key", key);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.timeout(LIMIT).build(), BodyHandlers.ofString());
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
