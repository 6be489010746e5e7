package dev.parvi.samples.billing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A provider on loopback that notes each request. It declines cards that begin with "bad", and answers 400 to "invalid". A page of an export takes a second. */
final class ProviderServer implements AutoCloseable {

    private static final long CHARGE_MILLIS = 150;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger charging = new AtomicInteger();
    private volatile int pages = 180;

    /** @param running the number of charges under way, with this one */
    record Call(long millis, String key, List<String> path, int running) {}

    ProviderServer(int port) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    public static void main(String[] arguments) throws IOException {
        System.out.println(new ProviderServer(Integer.parseInt(arguments[0])).setting());
    }

    void endExportsAfter(int pages) {
        this.pages = pages;
    }

    String setting() {
        return "--set=provider.url=" + url();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Returns the requests whose path begins like this, in their order. */
    List<Call> calls(String... start) {
        return calls.stream()
                .filter(call -> Collections.indexOfSubList(call.path, List.of(start)) == 0)
                .sorted(Comparator.comparingLong(Call::millis))
                .toList();
    }

    private void answer(HttpExchange exchange) throws IOException {
        var path = List.of(exchange.getRequestURI().getPath().substring(1).split("/"));
        var charges = path.get(0).equals("charge") ? 1 : 0;
        calls.add(new Call(
                System.currentTimeMillis(),
                exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                path,
                charging.addAndGet(charges)));
        var page = path.get(0).equals("export") ? Integer.parseInt(path.get(2)) : 0;
        new CompletableFuture<>()
                .completeOnTimeout("", page > 0 ? 1_000 : CHARGE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        charging.addAndGet(-charges);
        var body = page == pages
                ? "end"
                : page > 0 ? Integer.toString(page + 1) : path.get(1).startsWith("bad") ? "declined" : "paid";
        try (exchange) {
            exchange.sendResponseHeaders(path.get(1).equals("invalid") ? 400 : 200, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
