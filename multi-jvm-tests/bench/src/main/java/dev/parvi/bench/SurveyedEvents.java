package dev.parvi.bench;

import dev.parvi.bench.Installation.Node;
import dev.parvi.client.Command;
import dev.parvi.client.ParviClient;
import dev.parvi.samples.reminders.Rings;
import dev.parvi.samples.reminders.SetRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The part of the {@link Survey} in which the node acts by itself: streams, live values, timers and alarms. */
record SurveyedEvents(SurveyTable table, int keys, Duration time) {
    /** The options of a node whose sensors are missed after the same time as the reminders ring, and only once. */
    static final List<String> QUICK_ALARMS = List.of("--set=sensors.silence=1s", "--set=sensors.last-chance=1d");

    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final int PATHS_MAX = 500;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final AtomicInteger IDS = new AtomicInteger();

    /** @param node has at least ten deposits for each key */
    void addStreams(Node node, ParviClient client) {
        for (int events : List.of(10, 10 * keys))
            table.add(
                    "events in streams of " + events,
                    "query, wrk, c=1",
                    () -> node.load(1)
                            .repeat(caller -> await(messages(node, "/account/events"), events), time)
                            .times(events));
        for (int paths : List.of(1, Math.min(keys, PATHS_MAX)))
            table.add(
                    "command until its live value, of " + paths,
                    "command, wrk, c=1",
                    () -> liveValues(node, client, paths));
    }

    private Turn liveValues(Node node, ParviClient client, int paths) {
        var watched =
                IntStream.range(0, paths).mapToObj(n -> "watch=/account/l" + n).collect(Collectors.joining("&"));
        var deposit = new Deposits(List.of(client), "l", paths);
        try (var messages = messages(HttpRequest.newBuilder(URI.create(node.url() + "/_live"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(watched)))) {
            var values = messages.iterator();
            for (var n = 0; n < paths; n++) values.next();
            return node.load(1)
                    .repeat(
                            caller -> {
                                deposit.accept(caller);
                                values.next();
                            },
                            time);
        }
    }

    /** @param node has {@link #QUICK_ALARMS} */
    void addTimers(Node node, ParviClient client) {
        var set = SetRequest.newBuilder().setSeconds((int) DELAY.toSeconds()).build();
        for (int count : List.of(10, keys)) {
            table.add(
                    "timers, " + count + " at once",
                    "command, wrk, c=64",
                    () -> due(
                            node,
                            "reminder",
                            count,
                            id -> client.command("reminder", "r" + id, "set", set, Rings.getDefaultInstance())));
            table.add(
                    "alarms, " + count + " at once",
                    "command, wrk, c=64",
                    () -> due(node, "sensor", count, id -> Notes.of(client, id)));
        }
    }

    /** Sends a call to each of some new entities, and waits for the second event of each. The planned delay does not count. */
    private static Turn due(Node node, String type, int count, IntFunction<Command<?>> call) {
        var events = messages(node, "/" + type + "/events?cursor=now");
        // A reminder rounds its time down to a second, so the calls begin with one.
        LockSupport.parkNanos(
                Duration.ofSeconds(1).minusNanos(Instant.now().getNano()).toNanos());
        var before = LoadGenerator.processorTime(node.processes().programs());
        var begun = System.nanoTime();
        node.load(64).callEach(count, n -> call.apply(IDS.incrementAndGet()).send());
        await(events, 2 * count);
        return Turn.ofOnce(
                count,
                Duration.ofNanos(System.nanoTime() - begun).minus(DELAY),
                LoadGenerator.processorTime(node.processes().programs()).minus(before));
    }

    private static void await(Stream<String> messages, int count) {
        try (messages) {
            var read = messages.iterator();
            for (var n = 0; n < count; n++) read.next();
        }
    }

    private static Stream<String> messages(Node node, String path) {
        return messages(HttpRequest.newBuilder(URI.create(node.url() + path)));
    }

    private static Stream<String> messages(HttpRequest.Builder request) {
        try {
            var response =
                    HTTP.send(request.header("Accept", "text/event-stream").build(), BodyHandlers.ofLines());
            return response.body().filter(line -> line.startsWith("data:"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
