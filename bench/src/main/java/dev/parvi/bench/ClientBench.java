package dev.parvi.bench;

import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.testkit.TestNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.parsetools.RecordParser;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures gRPC beside JSON with one client library, and what live values cost. */
@Command(
        name = "clients",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Measures commands over gRPC beside JSON, many watched entities, and equal live lists, on PostgreSQL.")
final class ClientBench implements Callable<Integer> {
    private static final int CALLS = 64;
    private static final int ENTITIES = 1_000;
    private static final int PATHS_MAX = 500;
    private static final int TURNS = 5;
    private static final long CHANGE_MILLIS = 500;
    private static final Buffer DEPOSIT = Buffer.buffer()
            .appendByte((byte) 0)
            .appendInt(2)
            .appendBytes(DepositRequest.newBuilder().setAmount(1).build().toByteArray());

    @Option(
            names = "--watched",
            defaultValue = "10000",
            description = "The number of watched entities (default: ${DEFAULT-VALUE}).")
    private int watched;

    @Option(names = "--seconds", defaultValue = "5", description = "Seconds per turn (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();
    private final Semaphore updates = new Semaphore(0);

    @Override
    public Integer call() throws IOException, InterruptedException {
        var folder = Files.createTempDirectory("parvi-bench");
        var vertx = Vertx.vertx();
        var grpcPort = TestNode.freePort();
        try (var store = StartedStore.of("postgres", folder);
                var node = MeasuredNode.start(
                        folder.resolve("data"),
                        Stream.concat(
                                        store.settings().stream(),
                                        Stream.of("parvi.http.grpc-port=" + grpcPort, "parvi.node.consumers=off"))
                                .toList())) {
            node.awaitReady();
            var plain = new HttpClientOptions()
                    .setDefaultHost("127.0.0.1")
                    .setDefaultPort(URI.create(node.url()).getPort())
                    .setMaxPoolSize(CALLS);
            var http2 = new HttpClientOptions(plain)
                    .setDefaultPort(grpcPort)
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setHttp2ClearTextUpgrade(false);
            measureCommands(node, vertx.createHttpClient(plain), vertx.createHttpClient(http2));
            for (var lists : List.of(0, 1, PATHS_MAX))
                measureLists(
                        node,
                        vertx.createHttpClient(plain.setMaxPoolSize(PATHS_MAX)),
                        lists,
                        Objects.requireNonNull(store.transactions()));
            measureWatched(node, vertx.createHttpClient(plain));
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            join(vertx.close());
            Bench.delete(folder);
        }
    }

    /** The first turns warm the node up. */
    private void measureCommands(MeasuredNode node, HttpClient plain, HttpClient http2) {
        var turns = new TreeMap<String, List<Turn>>();
        for (var n = 0; n < 2 * TURNS; n++)
            for (var isGrpc : List.of(false, true)) {
                System.err.println("sending commands, turn " + (n + 1));
                var turn = node.measure(() -> load(isGrpc ? () -> grpc(http2) : () -> json(plain)));
                if (n >= TURNS)
                    turns.computeIfAbsent(isGrpc ? "command, gRPC" : "command, JSON", first -> new ArrayList<>())
                            .add(turn);
            }
        turns.forEach((name, all) -> print(Turn.medians(name, all)));
    }

    private static String anyId() {
        return "c" + ThreadLocalRandom.current().nextInt(ENTITIES);
    }

    private static Future<Boolean> json(HttpClient client) {
        return client.request(HttpMethod.POST, "/account/" + anyId() + "/deposit")
                .compose(request -> request.putHeader(
                                "Idempotency-Key", UUID.randomUUID().toString())
                        .send("{\"amount\":1}")
                        .compose(response -> response.body().map(body -> response.statusCode() == 200)));
    }

    private static Future<Boolean> grpc(HttpClient client) {
        return client.request(HttpMethod.POST, "/bank.v1.Account/Deposit")
                .compose(request -> request.putHeader("content-type", "application/grpc")
                        .putHeader("parvi-id", anyId())
                        .putHeader("idempotency-key", UUID.randomUUID().toString())
                        .send(DEPOSIT)
                        .compose(response ->
                                response.body().map(body -> "0".equals(response.getTrailer("grpc-status")))));
    }

    private WrkRun.Result load(Supplier<Future<Boolean>> call) {
        return ClientLoad.run(
                CALLS,
                Duration.ofSeconds(seconds),
                () -> call.get().toCompletionStage().toCompletableFuture());
    }

    /** Each list has a connection of its own, and changes with each command. */
    private void measureLists(MeasuredNode node, HttpClient client, int lists, LongSupplier transactions)
            throws InterruptedException {
        var list = "/auction?sale.seller=s" + lists;
        node.awaitAnswer("GET", list, "");
        for (var n = 0; n < lists; n++) watch(client, Stream.of(list));
        awaitUpdates(lists);
        var changes = 4 * seconds;
        var counted = 0L;
        var processor = Duration.ZERO;
        // PostgreSQL adds to its statistics up to ten seconds late, so the first half only lets earlier loads settle.
        for (var n = -changes; n < changes; n++) {
            if (n == 0) {
                counted = transactions.getAsLong();
                processor = node.processorTime();
            }
            node.timed(
                    "POST",
                    "/auction/l" + lists + "_" + n + "/open",
                    "{\"seller\":\"s" + lists + "\",\"endsAt\":\"2100-01-01T00:00:00Z\"}");
            awaitUpdates(lists);
            Thread.sleep(CHANGE_MILLIS);
        }
        print(Measurement.of("live lists: " + lists)
                .with("transactions for each change", (transactions.getAsLong() - counted) / (double) changes)
                .with("CPU ms", node.processorTime().minus(processor).toMillis() / (double) changes));
        join(client.close());
    }

    private void measureWatched(MeasuredNode node, HttpClient client) throws InterruptedException {
        var heap = node.liveBytes();
        var begun = System.nanoTime();
        for (var from = 0; from < watched; from += PATHS_MAX)
            watch(
                    client,
                    IntStream.range(from, Math.min(watched, from + PATHS_MAX)).mapToObj(n -> "/account/w" + n));
        awaitUpdates(watched);
        var line = Measurement.of("watched entities: " + watched)
                .with("first values s", (System.nanoTime() - begun) / 1e9);
        var times = new ArrayList<Long>();
        for (var n = 0; n < Math.min(watched, 100 * seconds); n++) {
            var before = System.nanoTime();
            node.timed("POST", "/account/w" + n + "/deposit", "{\"amount\":1}");
            awaitUpdates(1);
            times.add(System.nanoTime() - before);
        }
        Collections.sort(times);
        var processor = node.processorTime();
        Thread.sleep(TimeUnit.SECONDS.toMillis(2L * seconds));
        print(line.with("p50 ms", times.get(times.size() / 2) / 1e6)
                .with("p99 ms", times.get(times.size() * 99 / 100) / 1e6)
                .with("idle CPU %", node.processorTime().minus(processor).toMillis() / (20.0 * seconds))
                .with("bytes", (node.liveBytes() - heap) / (double) watched));
    }

    private void watch(HttpClient client, Stream<String> paths) {
        var body = paths.map(path -> "watch=" + URLEncoder.encode(path, StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        join(client.request(HttpMethod.POST, "/_live")
                .compose(request -> request.send(body)
                        .onSuccess(response -> response.exceptionHandler(closed -> {})
                                .handler(RecordParser.newDelimited("\n", line -> {
                                    if (line.toString().contains("\"value\":")) updates.release();
                                })))));
    }

    private void awaitUpdates(int count) throws InterruptedException {
        if (!updates.tryAcquire(count, 1, TimeUnit.MINUTES))
            throw new IllegalStateException(
                    "only " + updates.availablePermits() + " of " + count + " values have arrived");
    }

    private static void join(Future<?> future) {
        future.toCompletionStage().toCompletableFuture().join();
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }
}
