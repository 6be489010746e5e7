package dev.parvi.scenarios;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/** Receives a webhook of transfers. Some events fail for about 15 seconds, so that several nodes deliver them. */
@NullMarked
final class ReluctantReceiver implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FAILURES = 4;

    /** The keys of all requests, by the id of their CloudEvent. */
    final Map<String, List<String>> keys = new ConcurrentHashMap<>();

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Path secret;

    ReluctantReceiver(Path folder) throws IOException {
        secret = Files.writeString(
                folder.resolve("secret"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
        server.createContext("/", this::receive);
        server.start();
    }

    /** Returns the option of {@code parvi run}. */
    String option() {
        return "--set=parvi.webhooks=[{entity: transfer, url: \"http://127.0.0.1:%d/\", secret-file: \"%s\"}]"
                .formatted(server.getAddress().getPort(), secret);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            var event = JSON.readTree(exchange.getRequestBody()).path("id").asText();
            var seen = keys.computeIfAbsent(event, first -> new CopyOnWriteArrayList<>());
            seen.add(exchange.getRequestHeaders().getFirst("webhook-id"));
            exchange.sendResponseHeaders(isRefused(event) ? 500 : 204, -1);
        }
    }

    private boolean isRefused(String event) {
        return event.endsWith("0/1") && keys.getOrDefault(event, List.of()).size() <= FAILURES;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
