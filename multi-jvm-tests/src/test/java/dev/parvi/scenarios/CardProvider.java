package dev.parvi.scenarios;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The payment provider of the released subscriptions, on loopback. It accepts every charge, once for each idempotency key. */
final class CardProvider implements AutoCloseable {
    private final Map<String, String> pathsByKey = new ConcurrentHashMap<>();
    private final HttpServer server;

    /** @param ledger a JSON object with the key and the path of each earlier request */
    CardProvider(Path ledger) throws IOException {
        for (var request : new ObjectMapper().readTree(ledger.toFile()).properties())
            pathsByKey.put(request.getKey(), request.getValue().asText());
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns each card as often as it was charged under different keys. */
    List<String> chargedCards() {
        return pathsByKey.values().stream()
                .filter(path -> path.startsWith("/charge/"))
                .map(path -> path.split("/", -1)[2])
                .toList();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
            pathsByKey.putIfAbsent(key, exchange.getRequestURI().getPath());
            var body = "paid".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
