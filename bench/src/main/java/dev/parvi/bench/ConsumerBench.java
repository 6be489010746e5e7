package dev.parvi.bench;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how soon a consumer acts after an event, and how exact scheduled commands are. All times are those of stored events. */
@Command(
        name = "consumers",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Measures the time from an event to its effect at another entity, and the lateness of scheduled commands.")
final class ConsumerBench implements Callable<Integer> {
    private static final Pattern EVENT =
            Pattern.compile("\\{\"id\":\"(\\w+)\",\"revision\":\"\\d+\",\"time\":\"([^\"]+)\",\"method\":\"(\\w+)\"");
    private static final Pattern NEXT = Pattern.compile("\"next\":\"([^\"]*)\"}$");
    private static final int REQUESTS_MAX = 64;
    private static final int TURNS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Option(names = "--rate", defaultValue = "1000", description = "Timers per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--event-rate",
            defaultValue = "100",
            description = "Events per second for the consumer (default: ${DEFAULT-VALUE}).")
    private int eventRate;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--store",
            paramLabel = "STORE",
            description = "postgres or cassandra, which start a server, or a URL. Default: an embedded store.")
    private @Nullable String store;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();
    private final HttpClient http = HttpClient.newHttpClient();

    @Override
    public Integer call() throws IOException, InterruptedException {
        var folder = Files.createTempDirectory("parvi-bench");
        try {
            measure(folder);
            compareOtherTypes(folder);
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    private void measure(Path folder) throws IOException, InterruptedException {
        try (var server = StartedStore.of(store, folder);
                var node = MeasuredNode.start(folder.resolve("node"), server.settings())) {
            node.awaitAnswer("GET", "/account/first", "");
            effects(node.url(), "warmup", Math.max(5, 4 * seconds));
            print("event to effect, " + eventRate + " events/s", effects(node.url(), "a", seconds));
            print("scheduled commands, " + rate + " a second", timers(node.url()));
        }
    }

    /** Measures commands of a type without a consumer on two nodes in turns. The consumers of the other types run on one of them. */
    private void compareOtherTypes(Path folder) {
        if (!WrkRun.isInstalled()) {
            System.out.println("The comparison of commands needs wrk: apt-get install wrk");
            return;
        }
        try (var firstStore = StartedStore.of(store, folder.resolve("first"));
                var secondStore = StartedStore.of(store, folder.resolve("second"));
                var off = MeasuredNode.start(
                        folder.resolve("off"), Bench.with(firstStore.settings(), "parvi.node.consumers=off"));
                var on = MeasuredNode.start(folder.resolve("on"), secondStore.settings())) {
            var without = new ComparedNode("no consumers run", off);
            var nodes = List.of(without, new ComparedNode("consumers of other types run", on));
            nodes.forEach(node -> node.node().awaitAnswer("GET", "/account/first", ""));
            ComparedNode.run(nodes, new WrkRun(folder), Duration.ofSeconds(seconds), TURNS);
            nodes.forEach(node -> System.out.println(report.add(node.comparedTo(without))));
        }
    }

    /** Returns the times from the start of transfers to the withdrawals from their accounts. */
    private long[] effects(String url, String prefix, int duration) throws IOException, InterruptedException {
        var count = eventRate * duration;
        send(count, 0, n -> post(url + "/account/" + prefix + n + "/deposit", "{\"amount\":1}"));
        send(
                count,
                eventRate,
                n -> post(
                        url + "/transfer/" + prefix + n + "/start",
                        "{\"from\":\"" + prefix + n + "\",\"to\":\"all\",\"amount\":1}"));
        var effects = await(url + "/account/events", "Withdraw", prefix, count);
        var events = await(url + "/transfer/events", "Start", prefix, count);
        return events.entrySet().stream()
                .mapToLong(event -> Duration.between(event.getValue(), effects.get(event.getKey()))
                        .toMillis())
                .toArray();
    }

    /** Returns the times from the planned ends of auctions to the events that end them. */
    private long[] timers(String url) throws IOException, InterruptedException {
        var count = rate * seconds;
        // Enough time to open all of them before the first one ends.
        var first = Instant.now().plusSeconds(10 + count / 500);
        IntFunction<Instant> end = n -> first.plusNanos(n * 1_000_000_000L / rate / 1_000_000 * 1_000_000);
        send(
                count,
                0,
                n -> post(url + "/auction/a" + n + "/open", "{\"seller\":\"s\",\"endsAt\":\"" + end.apply(n) + "\"}"));
        if (!Instant.now().isBefore(first)) throw new IllegalStateException("the node is too slow for this rate");
        Thread.sleep(Duration.between(Instant.now(), end.apply(count)).toMillis());
        return await(url + "/auction/events", "Close", "a", count).entrySet().stream()
                .mapToLong(event -> Duration.between(
                                end.apply(Integer.parseInt(event.getKey().substring(1))), event.getValue())
                        .toMillis())
                .toArray();
    }

    /** Sends requests at a rate, or as fast as possible if it is 0, and waits for their replies. */
    private void send(int count, int perSecond, IntFunction<HttpRequest> request) throws InterruptedException {
        var free = new Semaphore(REQUESTS_MAX);
        var failures = new AtomicLong();
        var due = System.nanoTime();
        for (var n = 0; n < count; n++) {
            free.acquire();
            var unused = http.sendAsync(request.apply(n), BodyHandlers.discarding())
                    .whenComplete((answer, failure) -> {
                        if (failure != null || answer.statusCode() != 200) failures.incrementAndGet();
                        free.release();
                    });
            if (perSecond == 0) continue;
            due += 1_000_000_000L / perSecond;
            LockSupport.parkNanos(due - System.nanoTime());
        }
        free.acquire(REQUESTS_MAX);
        if (failures.get() > 0) throw new IllegalStateException(failures + " of " + count + " requests failed");
    }

    private static HttpRequest post(String url, String body) {
        return HttpRequest.newBuilder(URI.create(url))
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    /** Reads the events of a type until it has this many of a method, and returns their times by entity. */
    private Map<String, Instant> await(String url, String method, String prefix, int count)
            throws IOException, InterruptedException {
        var found = new HashMap<String, Instant>();
        var cursor = "";
        var end = System.nanoTime() + TIMEOUT.toNanos();
        while (found.size() < count) {
            if (System.nanoTime() > end)
                throw new IllegalStateException("only " + found.size() + " of " + count + " effects of " + method);
            var request = HttpRequest.newBuilder(URI.create(url + "?limit=1000&cursor=" + cursor));
            var page = http.send(request.build(), BodyHandlers.ofString()).body();
            for (var event = EVENT.matcher(page); event.find(); )
                if (event.group(3).equals(method) && event.group(1).startsWith(prefix))
                    found.putIfAbsent(event.group(1), Instant.parse(event.group(2)));
            var next = NEXT.matcher(page);
            if (!next.find()) throw new IllegalStateException("no page of events: " + page);
            if (next.group(1).equals(cursor)) Thread.sleep(100);
            cursor = next.group(1);
        }
        return found;
    }

    private void print(String name, long[] millis) {
        Arrays.sort(millis);
        System.out.println(report.add(Measurement.of(name)
                .with("p50 ms", millis[millis.length / 2])
                .with("p99 ms", millis[(int) (millis.length * 0.99)])
                .with("earliest ms", millis[0])
                .with("worst ms", millis[millis.length - 1])));
    }
}
