package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static dev.parvi.scenarios.TradeCluster.Age.NEW;
import static dev.parvi.scenarios.TradeCluster.Age.OLD;
import static dev.parvi.scenarios.TradeCluster.nameOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.scenarios.TradeCluster.Age;
import dev.parvi.scenarios.TradeProvider.Attempt;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Updates nodes of the last release one after the other, while {@linkplain TradeChecks trades} are under way. */
class EarlierProcessesScenario {
    private static final String LAST_RELEASE = "parvi.earlier-release";

    private static final int CLIENTS = 8;
    private static final int TRADES_BETWEEN_FAULTS = 12;
    private static final String WAITS = "{\"waits\":true}";
    private static final String REJECTS = "{\"rejects\":true}";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final AtomicInteger trades = new AtomicInteger();
    private volatile boolean isOver;
    /** All clients together would use up the processors, and starve a node that starts. */
    private volatile int activeClients = CLIENTS;

    private Site site;
    private TradeProvider provider;
    private TradeCluster cluster;
    private NodeApi api;
    private TradeChecks checks;

    /** What becomes of a trade of the load. Those that wait do so until the update is complete. */
    private enum Fate {
        COMPLETES("{}", "COMPLETED"),
        IS_REJECTED(REJECTS, "REJECTED"),
        IS_APPROVED(WAITS, "COMPLETED"),
        IS_CANCELLED_AT_ONCE(WAITS, "CANCELLED"),
        IS_CANCELLED(WAITS, "CANCELLED");

        final String request;
        final String status;

        Fate(String request, String status) {
            this.request = request;
            this.status = status;
        }

        static Fate of(int trade) {
            return values()[trade % values().length];
        }
    }

    @AfterEach
    void stop() {
        isOver = true;
        threads.shutdownNow();
        if (cluster != null) cluster.close();
        if (provider != null) provider.close();
        if (site != null) site.close();
    }

    @Tag("nightly")
    @Test
    @EnabledIfSystemProperty(named = LAST_RELEASE, matches = ".+")
    void a_rolling_update_on_sqlite_keeps_money_and_keys() throws Exception {
        update(TestStore.SQLITE);
    }

    @Tag("nightly")
    @Test
    @EnabledIfSystemProperty(named = LAST_RELEASE, matches = ".+")
    void a_rolling_update_on_postgres_keeps_money_and_keys() throws Exception {
        update(TestStore.POSTGRES);
    }

    @Tag("cluster")
    @Test
    @EnabledIfSystemProperty(named = LAST_RELEASE, matches = ".+")
    void a_rolling_update_on_cassandra_keeps_money_and_keys() throws Exception {
        update(TestStore.CASSANDRA);
    }

    private void update(TestStore kind) throws Exception {
        var old = new ArrayList<>(List.of(startOld(kind), cluster.start(OLD), cluster.start(OLD)));
        old.forEach(TestNode::awaitReady);
        IntStream.range(0, CLIENTS).forEach(n -> clients.add(CompletableFuture.runAsync(() -> trade(n), threads)));
        awaitMoreTrades();

        var busy = provider.lastNode;
        old.sort(Comparator.comparing(node -> !nameOf(node).equals(busy)));
        var updated = killAndReplace(old.get(0), NEW);
        var rolledBack = killAndReplace(updated, OLD);
        cluster.changeApprovalWait();
        updated = stopAndReplace(old.get(1));
        stopAndReplace(old.get(2));
        killAndReplace(rolledBack, NEW);
        killAndReplace(updated, NEW);
        isOver = true;
        clients.forEach(CompletableFuture::join);

        for (var n = 0; n < trades.get(); n++) {
            if (Fate.of(n) == Fate.IS_APPROVED) api.post("/trade/t" + n + "/approve", "{}");
            if (Fate.of(n) == Fate.IS_CANCELLED) api.post("/trade/t" + n + "/cancel", "{}");
        }
        for (var n = 0; n < trades.get(); n++) checks.awaitStatus("t" + n, Fate.of(n).status);
        api.awaitIdleConsumers();
        for (var n = 0; n < trades.get(); n++) checks.requireEnd("t" + n, Fate.of(n).status);
        requireCountedInputs();
        var shared = provider.attempts.keySet().stream()
                .filter(this::hasRunOnBothReleases)
                .count();
        System.out.println("rolling update on " + kind + ": " + trades + " trades, " + provider.attempts.size()
                + " steps, " + shared + " on both releases");
    }

    @Tag("nightly")
    @Test
    @EnabledIfSystemProperty(named = LAST_RELEASE, matches = ".+")
    void later_runs_keep_their_keys_through_an_update_and_a_rollback() throws Exception {
        var old = updateAndRollBackInCharges();
        checks.awaitApproval("new");
        old.terminate();

        requireOneKeyForEachRunAfterUpdate();
        assertThat(hasRunOnBothReleases("new/3/charge")).isTrue();
    }

    /** Each release starts a trade with four runs, and is killed in a charge. Returns the node after the rollback. */
    private TestNode updateAndRollBackInCharges() throws IOException {
        var old = startOld(TestStore.SQLITE);
        startAndAwaitApproval("old", "{\"runs\":4}");
        killInNextCharge(old, "old");
        var updated = cluster.start(NEW).awaitReady();
        checks.awaitApproval("old");
        startAndAwaitApproval("new", "{\"runs\":4}");
        killInNextCharge(updated, "old", "new");

        old = cluster.start(OLD).awaitReady();
        checks.awaitApproval("old");
        return old;
    }

    private void requireOneKeyForEachRunAfterUpdate() throws IOException {
        cluster.start(NEW).awaitReady();
        for (var id : List.of("old", "old", "new", "new", "new")) api.post("/trade/" + id + "/approve", "{}");
        for (var id : List.of("old", "new")) {
            checks.awaitStatus(id, "COMPLETED");
            assertThat(Stream.of(4, 3, 2, 1)
                            .map(left ->
                                    checks.onlyCall(id + "/" + left + "/charge").key()))
                    .doesNotHaveDuplicates();
        }
        assertThat(List.of("old/3/charge", "old/2/charge")).allMatch(this::hasRunOnBothReleases);
    }

    private void killInNextCharge(TestNode node, String... ids) {
        var steps = provider.attempts.size() + ids.length;
        var unused = provider.stall(nameOf(node));
        for (var id : ids) api.post("/trade/" + id + "/approve", "{}");
        eventually().until(() -> provider.attempts.size() == steps);
        node.kill();
    }

    private void prepare(TestStore kind) throws IOException {
        site = new Site(kind, folder);
        provider = new TradeProvider();
        cluster = new TradeCluster(Path.of(System.getProperty(LAST_RELEASE, "")), folder, site, provider);
        api = cluster.api();
        checks = new TradeChecks(api, provider);
    }

    private TestNode startOld(TestStore kind) throws IOException {
        prepare(kind);
        var node = cluster.start(OLD).awaitReady();
        for (var lot : List.of("lot1", "lot2"))
            api.post("/auction/" + lot + "/open", "{\"seller\":\"bob\",\"endsAt\":\"2095-01-01T00:00:00Z\"}");
        eventually()
                .until(() ->
                        api.get("/auction?sale.seller=bob").path("entities").size() == 2);
        return node;
    }

    /** Kills the node in the middle of a step, unless it runs none because the workers are on other nodes. */
    private TestNode killAndReplace(TestNode node, Age age) throws IOException {
        var isInStep = provider.stall(nameOf(node))
                .completeOnTimeout(false, 10, TimeUnit.SECONDS)
                .join();
        node.kill();
        System.out.println("killed " + nameOf(node) + (isInStep ? " in a step" : ""));
        return add(age);
    }

    private TestNode stopAndReplace(TestNode node) throws IOException {
        node.terminate();
        return add(NEW);
    }

    private TestNode add(Age age) throws IOException {
        activeClients = 1;
        var node = cluster.start(age).awaitReady();
        activeClients = CLIENTS;
        awaitMoreTrades();
        return node;
    }

    private void awaitMoreTrades() {
        var wanted = trades.get() + TRADES_BETWEEN_FAULTS;
        eventually().until(() -> {
            // Throws the failure of a client that has ended.
            clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return trades.get() >= wanted;
        });
    }

    private void trade(int client) {
        while (!isOver) {
            if (client >= activeClients) eventually().until(() -> client < activeClients);
            var number = trades.getAndIncrement();
            var id = "t" + number;
            var fate = Fate.of(number);
            start(id, fate.request);
            if (fate.request.equals(WAITS)) checks.awaitApproval(id);
            else checks.awaitStatus(id, fate.status);
            if (fate == Fate.IS_CANCELLED_AT_ONCE) api.post("/trade/" + id + "/cancel", "{}");
        }
    }

    private void start(String id, String request) {
        api.deposit("from-" + id, TradeChecks.FUNDS);
        var answer = api.answer("POST", "/trade/" + id + "/run", request, "Prefer", "respond-async");
        // The repetition of a request can already get the rejection.
        if (!answer.body().contains("sold out"))
            assertThat(answer.statusCode()).as(answer.body()).isIn(200, 202);
    }

    private void startAndAwaitApproval(String id, String request) {
        start(id, request);
        checks.awaitApproval(id);
    }

    /** Nodes of both releases must start processes with the same formula for their keys. */
    private void requireCountedInputs() {
        try (var store = site.open()) {
            for (var n = 0; n < trades.get(); n++) {
                var start = new StoreAdapter(store)
                        .read("trade/t" + n, 1, 1, 1)
                        .join()
                        .get(0);
                assertThat(StoredCalls.eventIn(start).getStarted().getCountsInputs())
                        .as("t%d counts inputs", n)
                        .isTrue();
            }
        }
    }

    private boolean hasRunOnBothReleases(String step) {
        return Stream.of(Age.values())
                .allMatch(age -> provider.attemptsOf(step).stream().anyMatch(each -> isOn(age, each)));
    }

    private static boolean isOn(Age age, Attempt attempt) {
        return attempt.node().startsWith(age.name());
    }
}
