package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces three nodes of the last release one after the other, while transfers are under way. Each transfer has accounts of its
 * own, and its payer gets enough money for several withdrawals, so the balances show each step that was repeated or left out.
 * Further clients do not retry, and use the nodes that are ready. A webhook shows whether an event gets two keys.
 */
@EnabledIfSystemProperty(named = EarlierReleaseScenario.FOLDER, matches = ".+")
@NullMarked
class EarlierReleaseScenario {
    static final String FOLDER = "parvi.earlier-release";

    private static final int NODES = 3;
    private static final int CLIENTS = 3;
    private static final int TRANSFERS_BETWEEN_STEPS = 60;
    private static final long AMOUNT = 70;
    private static final long FUNDS = 1_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Release earlier = Release.installedIn(Path.of(System.getProperty(FOLDER, "")));
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
    private final NodeApi api = new NodeApi(this::anyNode);
    private final AtomicInteger transfers = new AtomicInteger();
    private final ExecutorService threads = Executors.newFixedThreadPool(4 * CLIENTS);
    private final AtomicInteger requests = new AtomicInteger();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean isOver;
    private ReluctantReceiver receiver;

    /** When the payer of a transfer gets its money. */
    private enum Funding {
        BEFORE_THE_START,
        DURING_THE_TRANSFER,
        AFTER_THE_REFUSAL;

        static Funding of(int transfer) {
            return values()[transfer % values().length];
        }
    }

    @BeforeEach
    void startReceiver() throws IOException {
        receiver = new ReluctantReceiver(folder);
    }

    @AfterEach
    void stop() {
        receiver.close();
        isOver = true;
        threads.shutdownNow();
        nodes.forEach(TestNode::kill);
    }

    @Tag("cluster")
    @Test
    void a_rolling_update_and_a_rollback_on_sqlite_apply_no_transfer_twice() throws Exception {
        update(List.of("--data", folder.resolve("data").toString()), true);
    }

    @Tag("nightly")
    @Test
    void a_rolling_update_on_postgres_applies_no_transfer_twice() throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var server = PostgresServer.startNew()) {
            update(
                    List.of(
                            "--data=" + folder.resolve("data"),
                            "--store=" + server.url(),
                            "--set=parvi.persistence.postgres.password-file=" + server.passwordFile()),
                    false);
        }
    }

    private void update(List<String> store, boolean rollsBack) throws Exception {
        migrate(earlier, store);
        for (var n = 0; n < NODES; n++) nodes.add(start(earlier, store));
        nodes.forEach(TestNode::awaitReady);
        var combined = new CombinedLoad(() -> nodes);
        var work = new ArrayList<Runnable>(List.of(() -> combine(combined)));
        for (var n = 0; n < CLIENTS; n++) work.addAll(List.of(this::transfer, this::sendOnce));
        var clients = work.stream()
                .map(each -> CompletableFuture.runAsync(each, threads))
                .toList();
        migrate(Release.current(), store);
        for (var n = 0; n < NODES; n++) replace(n, Release.current(), store, clients);
        if (rollsBack) for (var n = NODES - 1; n >= 0; n--) replace(n, earlier, store, clients);
        awaitMoreTransfers(clients);
        isOver = true;
        clients.forEach(CompletableFuture::join);
        api.awaitIdleConsumers();
        checkTransfers();
        combined.check();
        combined.close();
        System.out.println("rolling update: " + failures.size() + " of " + requests + " single attempts failed");
        assertThat(requests).hasValueGreaterThan(TRANSFERS_BETWEEN_STEPS);
        assertThat(failures).isEmpty();
        assertThat(receiver.keys)
                .allSatisfy((event, keys) -> assertThat(keys).as(event).containsOnly(keys.get(0)))
                .anySatisfy((event, keys) -> assertThat(keys.get(0)).startsWith("parvi-webhook-0-"));
    }

    private void replace(int number, Release release, List<String> options, List<CompletableFuture<Void>> clients)
            throws Exception {
        awaitMoreTransfers(clients);
        nodes.get(number).terminate();
        nodes.set(number, start(release, options));
        nodes.get(number).awaitReady();
    }

    private void migrate(Release release, List<String> store) throws Exception {
        release.run(folder.resolve("migrate.log"), concat(store, "store", "migrate"));
    }

    private TestNode start(Release release, List<String> store) {
        var ports = Ports.free();
        // No node fails here, so a slow one must not be removed.
        var patience = "--set=parvi.node.failure.acceptable-pause=30s";
        var notice = "--set=parvi.node.drain.notice=5s";
        var log = folder.resolve("node-" + ports.http() + ".log");
        return new CommandNode(release, ports, log, concat(store, patience, notice, receiver.option()));
    }

    private static List<String> concat(List<String> last, String... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }

    private static boolean isReady(TestNode node) {
        try {
            return TestNode.send("GET", node.managementUrl() + "/ready", "").statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    private void combine(CombinedLoad load) {
        while (!isOver) {
            load.burst();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }

    /** Sends deposits and queries, each once. */
    private void sendOnce() {
        while (!isOver) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            var node = anyNode();
            if (!isReady(node)) continue;
            var number = requests.getAndIncrement();
            var account = node.url() + "/account/once-" + number % 41;
            try {
                var answer = number % 2 == 0
                        ? TestNode.send("POST", account + "/deposit", "{\"amount\":1}", "Idempotency-Key", "k" + number)
                        : TestNode.send("GET", account, "");
                if (answer.statusCode() != 200) failures.add(account + ": " + answer.body());
            } catch (IOException failure) {
                failures.add(account + ": " + failure);
            }
        }
    }

    private TestNode anyNode() {
        return nodes.get(ThreadLocalRandom.current().nextInt(NODES));
    }

    private void awaitMoreTransfers(List<CompletableFuture<Void>> clients) {
        var wanted = transfers.get() + TRANSFERS_BETWEEN_STEPS;
        eventually().until(() -> {
            // Throws the failure of a client that has ended.
            clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return transfers.get() >= wanted;
        });
    }

    /** Starts transfers without waiting for their ends. */
    private void transfer() {
        var unfunded = new ArrayDeque<String>();
        while (!isOver) {
            var number = transfers.getAndIncrement();
            var id = "t" + number;
            var funding = Funding.of(number);
            if (funding == Funding.BEFORE_THE_START) api.deposit("from-" + id, FUNDS);
            api.startTransfer(id, AMOUNT);
            if (funding == Funding.AFTER_THE_REFUSAL) unfunded.add(id);
            // About as long as the consumer needs for its first step, so that the deposit arrives before or after it.
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextInt(200)));
            if (funding == Funding.DURING_THE_TRANSFER) api.deposit("from-" + id, FUNDS);
            fundRefused(unfunded);
        }
        eventually().until(() -> fundRefused(unfunded));
    }

    /** Returns whether no transfer is left. */
    private boolean fundRefused(ArrayDeque<String> unfunded) {
        while (!unfunded.isEmpty() && api.status(unfunded.element()).equals("STATUS_REFUSED"))
            api.deposit("from-" + unfunded.remove(), FUNDS);
        return unfunded.isEmpty();
    }

    private void checkTransfers() {
        var completed = List.of("STATUS_COMPLETED", FUNDS - AMOUNT, AMOUNT);
        var refused = List.of("STATUS_REFUSED", FUNDS, 0L);
        var wrong = new ArrayList<String>();
        var counts = new TreeMap<String, Integer>();
        var results = IntStream.range(0, transfers.get())
                .mapToObj(number -> CompletableFuture.supplyAsync(() -> result("t" + number), threads))
                .toList();
        for (var number = 0; number < results.size(); number++) {
            var funding = Funding.of(number);
            var found = results.get(number).join();
            var isRight = (found.equals(completed) && funding != Funding.AFTER_THE_REFUSAL)
                    || (found.equals(refused) && funding != Funding.BEFORE_THE_START);
            if (!isRight) wrong.add("t" + number + ", funded " + funding + ": " + found);
            counts.merge(funding + " " + found.get(0), 1, Integer::sum);
        }
        System.out.println("rolling update: " + counts);
        assertThat(wrong).as("status and balances of payer and payee").isEmpty();
    }

    private List<Object> result(String id) {
        return List.of(api.status(id), api.balance("from-" + id), api.balance("to-" + id));
    }
}
