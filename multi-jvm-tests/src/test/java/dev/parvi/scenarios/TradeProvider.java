package dev.parvi.scenarios;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/** The system that the steps of trades call. It records each attempt, and fails the first one of some steps. */
@NullMarked
final class TradeProvider implements AutoCloseable {
    /** By step, such as {@code t7/2/charge}. */
    final Map<String, List<Attempt>> attempts = new ConcurrentHashMap<>();

    /** The steps that fail without a further attempt. */
    final Set<String> declined = ConcurrentHashMap.newKeySet();

    /** The node that has made the last attempt. */
    volatile String lastNode = "";

    private final Map<String, CompletableFuture<Boolean>> stalled = new ConcurrentHashMap<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    /** @param number a random number of the process */
    record Attempt(String node, String key, long number) {}

    TradeProvider() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    String urlFor(String node) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + node;
    }

    /** Answers this node no more. Completes when one of its steps waits, in the middle of a turn. */
    CompletableFuture<Boolean> stall(String node) {
        return stalled.computeIfAbsent(node, first -> new CompletableFuture<>());
    }

    List<Attempt> attemptsOf(String step) {
        return attempts.getOrDefault(step, List.of());
    }

    private void answer(HttpExchange exchange) throws IOException {
        var node = exchange.getRequestURI().getPath().substring(1);
        var words = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split(" ", -1);
        var ofStep = attempts.computeIfAbsent(words[0], first -> new CopyOnWriteArrayList<>());
        ofStep.add(new Attempt(node, words[1], Long.parseLong(words[2])));
        lastNode = node;
        var stall = stalled.get(node);
        if (stall != null) {
            stall.complete(true);
            return;
        }
        var isBusy = ofStep.size() == 1 && words[0].hashCode() % 5 == 0;
        exchange.sendResponseHeaders(declined.contains(words[0]) ? 402 : isBusy ? 503 : 200, -1);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
