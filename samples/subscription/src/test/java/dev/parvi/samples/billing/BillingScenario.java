package dev.parvi.samples.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.StoreServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the sample on real nodes, kills them, and judges it at the provider. It prints the times, which depend on the machine. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(1_800)
final class BillingScenario {

    private static final int NEW_CARDS = 10;
    private static final int BACKLOG = 100_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final ProviderServer provider = new ProviderServer(0);

    BillingScenario() throws IOException {}

    @AfterEach
    void closeProvider() {
        provider.close();
    }

    @Tag("nightly")
    @Test
    void a_rush_of_renewals_keeps_the_limit_and_charges_each_card_once() {
        rush(nodesOn(TestStore.SQLITE), 800, 20);
    }

    @Tag("nightly")
    @ParameterizedTest
    @EnumSource(TestStore.class)
    void a_larger_rush_on_each_store(TestStore kind) {
        rush(nodesOn(kind), 2_000, kind == TestStore.CASSANDRA ? 120 : 45);
    }

    private TestCluster nodesOn(TestStore kind) {
        if (kind == TestStore.SQLITE) return TestCluster.start(folder, 3, List.of(provider.setting()));
        Assumptions.assumeTrue(kind.missing().isEmpty(), kind.missing());
        return TestCluster.start(
                folder, 3, StoreServer.start(kind, folder, progress -> {}), List.of(provider.setting()), Set.of());
    }

    private void rush(TestCluster cluster, int renewals, int dueInSeconds) {
        try (cluster) {
            for (var n = 0; n < NEW_CARDS; n++) subscribe(cluster.url(), "bad" + n, Instant.now());
            eventually()
                    .until(() -> get(cluster.url() + "/_totals/subscription?customStatus.stage=DUNNING")
                            .contains("\"count\":" + NEW_CARDS));
            // On a slow machine, the first renewals are due before the last one is subscribed.
            var management = cluster.node("A").managementUrl();
            post(management + "/pause/provider", "");
            var due = Instant.now().plusSeconds(dueInSeconds);
            inParallel(renewals, n -> subscribe(cluster.url(), "c" + n, due));
            post(management + "/resume/provider", "");
            var latencies = new ArrayList<Long>();
            for (var n = 0; n < NEW_CARDS; n++) {
                awaitCharges(20 + n * renewals * 3 / 100);
                latencies.add(replaceCard(cluster.url(), "bad" + n, renewals));
            }
            awaitCharges(renewals / 3);
            var killedAt = System.currentTimeMillis();
            // The oldest node has the permits.
            cluster.apply(Fault.kill(cluster.byAge().get(0)));
            var month = due.toString().substring(0, 7);
            awaitCharges(renewals);
            eventually()
                    .until(() -> get(cluster.url() + "/_totals/invoice?month.to=" + month)
                            .contains("\"count\":" + (renewals + NEW_CARDS)));
            judge(renewals, due.toEpochMilli(), killedAt, latencies);
        }
    }

    private long replaceCard(String url, String id, int renewals) {
        var sentAt = System.currentTimeMillis();
        post(url + "/subscription/" + id + "/replace-card", "{\"token\":\"new-" + id + "\"}");
        var charge = eventually().until(() -> provider.calls("charge", "new-" + id), calls -> !calls.isEmpty());
        assertThat(provider.calls("charge")).as("the charges before a new card").hasSizeLessThan(renewals / 2);
        return charge.get(0).millis() - sentAt;
    }

    private void judge(int renewals, long dueAt, long killedAt, List<Long> latencies) {
        var charges = provider.calls("charge");
        var keys = charges.stream()
                .collect(Collectors.groupingBy(
                        call -> call.path().get(1), Collectors.mapping(ProviderServer.Call::key, Collectors.toSet())));
        var before = charges.stream()
                .filter(call -> call.millis() >= dueAt && call.millis() < killedAt)
                .toList();
        var after =
                charges.stream().filter(call -> call.millis() > killedAt + 500).toList();
        System.out.printf(
                Locale.ROOT,
                "%.1f/s before the kill, %.1f/s from %d ms after it; at most %d and %d in a second; %d repeated; new cards after %s ms%n",
                rateOf(before),
                rateOf(after),
                after.get(0).millis() - killedAt,
                peakOf(before).size(),
                peakOf(after).size(),
                charges.size() - keys.size(),
                latencies);
        assertThat(keys)
                .hasSize(renewals + 2 * NEW_CARDS)
                .allSatisfy((card, its) -> assertThat(its).hasSize(1));
        for (var calls : List.of(before, after)) {
            assertThat(calls).allMatch(call -> call.running() <= 5);
            var peak =
                    peakOf(calls).stream().map(call -> call.millis() - killedAt).toList();
            System.out.println("The busiest second, in ms from the kill: " + peak);
            assertThat(peak).as("the most charges in a second").hasSizeLessThanOrEqualTo(20);
        }
    }

    private static double rateOf(List<ProviderServer.Call> calls) {
        return 1_000.0
                * (calls.size() - 1)
                / (calls.get(calls.size() - 1).millis() - calls.get(0).millis());
    }

    private static List<ProviderServer.Call> peakOf(List<ProviderServer.Call> calls) {
        return calls.stream()
                .map(first -> calls.stream()
                        .filter(call -> call.millis() >= first.millis() && call.millis() < first.millis() + 1_000)
                        .toList())
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
    }

    @Tag("nightly")
    @Test
    void long_steps_run_once_while_a_node_joins_and_continue_from_their_progress_after_a_kill() {
        export(72);
    }

    @Tag("nightly")
    @Test
    void steps_may_take_three_minutes() {
        export(180);
    }

    private void export(int pagesMin) {
        // The exports must outlast the starts of nodes on any machine.
        provider.endExportsAfter(Integer.MAX_VALUE);
        var months = IntStream.range(0, 16).mapToObj(n -> "m" + n).toList();
        try (var cluster = TestCluster.start(folder, 3, List.of(provider.setting()))) {
            cluster.apply(Fault.terminate("C"));
            months.forEach(month -> post(cluster.url() + "/export/" + month + "/run", "{}"));
            awaitPage(months, 5);
            cluster.apply(Fault.restart("C"));
            awaitPage(months, pagesMin / 3);
            assertThat(provider.calls("export")).map(ProviderServer.Call::path).doesNotHaveDuplicates();
            assertThat(get(cluster.url() + "/export/m0")).containsPattern("attempt 1 runs.* at ..\\d+");
            for (var node : List.of("A", "B")) {
                cluster.apply(Fault.kill(node));
                cluster.apply(Fault.restart(node));
            }
            var reached = provider.calls("export").stream()
                    .mapToInt(call -> Integer.parseInt(call.path().get(2)))
                    .max()
                    .orElseThrow();
            var pages = Math.max(pagesMin, reached + 10);
            provider.endExportsAfter(pages);
            for (var month : months) {
                eventually().until(() -> get(cluster.url() + "/export/" + month).contains("COMPLETED"));
                assertThat(provider.calls("export", month, "" + pagesMin / 6)).hasSize(1);
                assertThat(provider.calls("export", month).stream()
                                .map(ProviderServer.Call::key)
                                .distinct())
                        .hasSize(pages);
            }
            System.out.println(provider.calls("export").size() - months.size() * pages + " pages of " + months.size()
                    + " exports were repeated");
        }
    }

    private void awaitPage(List<String> months, int page) {
        eventually()
                .until(() -> months.stream()
                        .allMatch(month -> provider.calls("export", month).size() >= page));
    }

    @Tag("nightly")
    @Test
    void a_hundred_thousand_steps_wait_in_512_megabytes_and_again_after_a_kill() {
        var arguments = List.of(provider.setting(), "--set=parvi.limits=[{name=provider, paused=on}]");
        try (var node = ProcessNode.start(List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"), folder, arguments)
                .awaitReady()) {
            inParallel(BACKLOG, n -> subscribe(node.url(), "c" + n, Instant.now()));
            awaitBacklog(node);
            node.kill();
            try (var again = node.restart().awaitReady()) {
                awaitBacklog(again);
            }
        }
        assertThat(provider.calls()).isEmpty();
    }

    private static void awaitBacklog(ProcessNode node) {
        eventually()
                .failFast(() -> !node.isAlive())
                .until(() -> get(node.managementUrl() + "/limits").matches("(?s).*\"waiting\": ?" + BACKLOG + "\\b.*"));
        System.out.println("All wait " + node.sinceStart().toSeconds() + " s after the start");
    }

    private void awaitCharges(int count) {
        eventually().until(() -> provider.calls("charge").size() >= count);
    }

    private static void subscribe(String url, String id, Instant due) {
        post(
                url + "/subscription/" + id + "/run",
                "{\"plan\":{\"name\":\"basic\",\"cents\":1000},\"card\":{\"token\":\"" + id + "\"},\"due\":\"" + due
                        + "\"}");
    }

    private static void inParallel(int count, IntConsumer work) {
        var threads = new ForkJoinPool(16);
        try {
            threads.submit(() -> IntStream.range(0, count).parallel().forEach(work))
                    .join();
        } finally {
            threads.shutdownNow();
        }
    }

    private static void post(String url, String body) {
        var key = UUID.randomUUID().toString();
        var response = eventually()
                .until(
                        () -> TestNode.send("POST", url, body, "Prefer", "respond-async", "Idempotency-Key", key),
                        each -> each.statusCode() < 503);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
    }

    private static String get(String url) {
        return eventually()
                .until(() -> TestNode.send("GET", url, ""), each -> each.statusCode() < 503)
                .body();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(8))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class);
    }
}
