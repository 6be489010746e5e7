package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.client.ClientOptions;
import dev.parvi.client.ParviClient;
import dev.parvi.scenarios.pockets.Amount;
import dev.parvi.scenarios.pockets.Total;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.harness.Workload;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Compares totals and the last pushed values with a model, after each round of random commands. One stream must outlast the faults of other nodes. */
@NullMarked
final class LiveLoad extends Workload {
    private static final int COMMANDS_OF_ROUND = 30;
    private static final int PROFILES = 20;
    private static final List<String> NOTES = List.of("a", "b", "c");
    private static final String LIST = "/profile?note=a&orderBy=total";
    private static final String TOTALS = "/_totals/profile?groupBy=note&sum=total";
    private static final Pattern FRAME =
            Pattern.compile("data: \\{\"watch\":\"([^\"]*)\",(?:\"revision\":\"(\\d+)\",)?\"\\w+\":(.*)}");
    private static final Pattern ID = Pattern.compile("\"id\":\"(\\w+)\"");

    private final Map<String, Total> model = new TreeMap<>();
    private final Map<String, String> pushed = new ConcurrentHashMap<>();
    private final Map<String, List<Long>> revisions = new ConcurrentHashMap<>();

    private final Random random = new Random(50);
    private final AtomicInteger roundsBegun = new AtomicInteger();
    private final NodeApi api;
    private final ParviClient client;
    private final Stream<String> lines;
    private final CompletableFuture<Void> reading;
    private volatile int roundsPassed;

    /** @param node must run until the end */
    LiveLoad(TestNode node) throws Exception {
        api = NodeApi.of(node);
        client = ParviClient.connect(ClientOptions.of(URI.create(node.url())).withTimeout(WAIT_MAX));
        lines = open(node.url());
        reading = CompletableFuture.runAsync(() -> lines.forEach(this::onLine), task -> new Thread(task).start());
        repeat(Duration.ZERO, this::round);
    }

    private void round() {
        var round = roundsBegun.incrementAndGet();
        for (var n = 0; n < COMMANDS_OF_ROUND; n++)
            add("p" + random.nextInt(PROFILES), 1 + random.nextInt(99), NOTES.get(random.nextInt(NOTES.size())));
        NodeApi.eventually().untilAsserted(this::requirePushed);
        assertThat(api.answer(TOTALS).body()).isEqualTo(totals());
        roundsPassed = round;
    }

    @Override
    protected Callable<Boolean> nextGoal() {
        var begun = roundsBegun.get();
        return () -> roundsPassed > begun;
    }

    @Override
    protected void check() {
        assertThat(reading).isNotDone();
        assertThat(revisions.values())
                .isNotEmpty()
                .allSatisfy(seen -> assertThat(seen).isSorted());
    }

    @Override
    public void close() {
        super.close();
        lines.close();
        client.close();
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

    private void add(String id, int amount, String note) {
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
