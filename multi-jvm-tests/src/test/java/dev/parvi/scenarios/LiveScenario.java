package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.client.ParviClient;
import dev.parvi.scenarios.pockets.Amount;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.scenarios.pockets.Total;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Compares totals and the last pushed values with a model, after random commands during which the other node is killed. */
@NullMarked
@Tag("faults")
class LiveScenario {
    private static final int PROFILES = 20;
    private static final List<String> NOTES = List.of("a", "b", "c");
    private static final String LIST = "/profile?note=a&orderBy=total";
    private static final String TOTALS = "/_totals/profile?groupBy=note&sum=total";
    private static final Pattern FRAME =
            Pattern.compile("data: \\{\"watch\":\"([^\"]*)\",(?:\"revision\":\"(\\d+)\",)?\"\\w+\":(.*)}");
    private static final Pattern ID = Pattern.compile("\"id\":\"(\\w+)\"");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final Map<String, Total> model = new TreeMap<>();
    private final Map<String, String> pushed = new ConcurrentHashMap<>();
    private final Map<String, List<Long>> revisions = new ConcurrentHashMap<>();

    @Test
    void on_sqlite() throws Exception {
        run(TestStore.SQLITE);
    }

    @Test
    void on_postgres() throws Exception {
        run(TestStore.POSTGRES);
    }

    @Test
    void on_cassandra() throws Exception {
        run(TestStore.CASSANDRA);
    }

    private void run(TestStore kind) throws Exception {
        try (var site = new Site(kind, folder)) {
            var cluster = site.startNodes(3, Pockets.arguments(folder));
            var url = cluster.node("B").url();
            // Cold nodes can take longer than the client's timeout to start a shard.
            for (var n = 0; n < PROFILES; n++) cluster.node("B").awaitAnswer("GET", url + "/profile/p" + n, "");
            try (var client = ParviClient.connect(URI.create(url));
                    var lines = open(url)) {
                var reading =
                        CompletableFuture.runAsync(() -> lines.forEach(this::onLine), task -> new Thread(task).start());
                var random = new Random(50);
                for (var round = 0; round < 3; round++) {
                    for (var n = 0; n < 60; n++) {
                        if (round == 1 && n == 30) cluster.process("C").kill();
                        add(
                                client,
                                "p" + random.nextInt(PROFILES),
                                1 + random.nextInt(99),
                                NOTES.get(random.nextInt(NOTES.size())));
                    }
                    await().atMost(WAIT_MAX).untilAsserted(this::requirePushed);
                    var once = await().atMost(WAIT_MAX)
                            .until(
                                    () -> TestNode.send("GET", url + TOTALS, ""),
                                    response -> response.statusCode() != 503);
                    assertThat(once.body()).isEqualTo(totals());
                }
                assertThat(reading).isNotDone();
                assertThat(revisions.values())
                        .isNotEmpty()
                        .allSatisfy(seen -> assertThat(seen).isSorted());
            }
        }
    }

    private static Stream<String> open(String url) throws Exception {
        var paths = Stream.concat(
                Stream.of(LIST, TOTALS), IntStream.range(0, PROFILES).mapToObj(n -> "/profile/p" + n));
        var body = paths.map(path -> "watch=" + URLEncoder.encode(path, UTF_8)).collect(Collectors.joining("&"));
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(url + "/_live"))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    private void onLine(String line) {
        var frame = FRAME.matcher(line);
        if (!frame.matches()) return;
        pushed.put(frame.group(1), frame.group(3));
        if (frame.group(2) != null)
            revisions
                    .computeIfAbsent(frame.group(1), first -> new CopyOnWriteArrayList<>())
                    .add(Long.valueOf(frame.group(2)));
    }

    private void add(ParviClient client, String id, int amount, String note) {
        client.command(
                        "profile",
                        id,
                        "add",
                        Amount.newBuilder().setAmount(amount).setNote(note).build(),
                        Total.getDefaultInstance())
                .send();
        var before = model.getOrDefault(id, Total.getDefaultInstance());
        model.put(
                id,
                Total.newBuilder()
                        .setTotal(before.getTotal() + amount)
                        .setNote(note)
                        .build());
    }

    private void requirePushed() {
        model.forEach((id, state) -> assertThat(pushed)
                .containsEntry(
                        "/profile/" + id, "{\"total\":" + state.getTotal() + ",\"note\":\"" + state.getNote() + "\"}"));
        assertThat(pushed).containsEntry(TOTALS, totals());
        var listed = ID.matcher(pushed.getOrDefault(LIST, ""))
                .results()
                .map(id -> model.get(id.group(1)))
                .toList();
        assertThat(listed)
                .isEqualTo(withNote("a").stream()
                        .sorted(Comparator.comparingInt(Total::getTotal))
                        .toList());
    }

    private List<Total> withNote(String note) {
        return model.values().stream()
                .filter(state -> state.getNote().equals(note))
                .toList();
    }

    private String totals() {
        return NOTES.stream()
                .filter(note -> !withNote(note).isEmpty())
                .map(note -> "{\"value\":\"" + note + "\"," + total(withNote(note)) + "}")
                .collect(Collectors.joining(",", "{" + total(model.values()) + ",\"groups\":[", "]}"));
    }

    private static String total(Collection<Total> states) {
        return "\"count\":" + states.size() + ",\"sum\":{\"total\":\""
                + states.stream().mapToInt(Total::getTotal).sum() + "\"}";
    }
}
