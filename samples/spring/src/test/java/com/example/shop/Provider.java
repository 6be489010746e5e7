package com.example.shop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** A payment provider that recognises keys. It declines the cards of the buyer {@code broke}. */
final class Provider implements AutoCloseable {
    private final HttpServer server;
    private final Set<String> keys = new HashSet<>();
    private final Map<String, Long> paid = new HashMap<>();
    private final Map<String, String> purchasesByKey = new HashMap<>();
    private int screenings;
    private boolean losesAnswers;

    Provider() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(handle(exchange), -1);
            }
        });
        server.start();
    }

    private synchronized int handle(HttpExchange exchange) throws IOException {
        var path = exchange.getRequestURI().getPath();
        var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (path.equals("/charges") && field(body, "buyer").equals("broke")) return 402;
        var key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        if (path.equals("/charges")) purchasesByKey.put(key, field(body, "purchase"));
        if (key.startsWith("revoke/")) {
            keys.add(field(body, "charge"));
            paid.remove(purchasesByKey.get(field(body, "charge")));
        } else if (keys.add(key)) {
            switch (path) {
                case "/screenings" -> screenings++;
                case "/charges" -> paid.merge(field(body, "purchase"), Long.valueOf(field(body, "cents")), Long::sum);
                default -> paid.remove(field(body, "purchase"));
            }
        }
        return losesAnswers && path.equals("/charges") ? 503 : 204;
    }

    private static String field(String json, String name) {
        return Pattern.compile('"' + name + "\":\"?([^\",}]+)")
                .matcher(json)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Meanwhile charges take effect, and get 503. */
    synchronized void loseAnswers(boolean loses) {
        losesAnswers = loses;
    }

    /** Returns the cents of each purchase that was charged and not refunded. */
    synchronized Map<String, Long> paid() {
        return Map.copyOf(paid);
    }

    synchronized int screenings() {
        return screenings;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
