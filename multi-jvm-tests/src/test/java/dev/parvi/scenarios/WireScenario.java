package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.scenarios.pockets.Giro;
import dev.parvi.scenarios.pockets.GiroEntity;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that each process ends once, with one compensation if it is rejected, while nodes freeze, crash and get a new release one
 * by one, and again in a copy from that time.
 * Each wire has a payer with enough money for several, so the balances show each command that was repeated or left out.
 */
@NullMarked
@Tag("faults")
class WireScenario {
    private static final long FUNDS = 1_000_000;
    private static final int WIRES_BETWEEN_FAULTS = 40;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final AtomicInteger started = new AtomicInteger();
    private volatile boolean isLoaded = true;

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
        var export = folder.resolve("export.parvi").toString();
        int inExport;
        var arguments = Pockets.arguments(folder, List.of(GiroEntity.class));
        try (var site = new Site(kind, folder.resolve("source"))) {
            var cluster = site.startNodes(3, arguments);
            api(cluster).deposit("full", Long.MAX_VALUE);
            var load = CompletableFuture.runAsync(() -> {
                while (isLoaded) {
                    var number = started.get();
                    api(cluster).deposit("from-" + number, FUNDS);
                    assertThat(post(cluster, number, "run", request(number), "Prefer", "respond-async"))
                            .isEqualTo(202);
                    if (number % 8 == 0) post(cluster, number, "approve", "{}");
                    // Otherwise, a slow store would fall ever further behind.
                    var earlier = number - WIRES_BETWEEN_FAULTS / 2;
                    if (earlier >= 0 && earlier % 8 != 4) awaitEnd(cluster, earlier);
                    started.incrementAndGet();
                }
            });
            awaitMore(load);
            cluster.process("A").freeze();
            Thread.sleep(3_000);
            cluster.process("A").thaw();
            awaitMore(load);
            cluster.process("B").kill();
            awaitMore(load);
            cluster.set(Map.of(Giro.SECOND_RELEASE, "true"));
            cluster.apply(Fault.restart("B"));
            awaitMore(load);
            inExport = started.get();
            site.parvi("export", export).awaitExit(0);
            for (var node : List.of("A", "C")) {
                cluster.apply(Fault.terminate(node));
                cluster.apply(Fault.restart(node));
            }
            awaitMore(load);
            isLoaded = false;
            load.join();
            requireEnds(cluster, started.get());
            assertThat(IntStream.range(0, started.get())
                            .filter(number -> isGiro(number) && !isRejected(number))
                            .mapToObj(number -> api(cluster).balance("fee-w" + number)))
                    .as("giros of both releases")
                    .startsWith(0L)
                    .endsWith(1L);
        }
        try (var copy = new Site(TestStore.SQLITE, folder.resolve("copy"))) {
            copy.parvi("import", export).awaitExit(0);
            requireEnds(
                    copy.startNodes(
                            1,
                            Stream.concat(arguments.stream(), Stream.of("--set=" + Giro.SECOND_RELEASE + "=true"))
                                    .toList()),
                    inExport);
        }
    }

    private void awaitMore(CompletableFuture<Void> load) {
        var wanted = started.get() + WIRES_BETWEEN_FAULTS;
        NodeApi.eventually().until(() -> {
            if (load.isDone()) load.join();
            return started.get() >= wanted;
        });
    }

    /** Every fourth wire waits for an approval, and the receiver of every third rejects it. */
    private static String request(int number) {
        return "{\"from\":\"from-%d\",\"to\":\"%s\",\"amount\":%d}"
                .formatted(number, isRejected(number) ? "full" : "to-" + number, amount(number));
    }

    private static long amount(int number) {
        return number % 4 == 0 ? 200_000 : 70;
    }

    private static boolean isGiro(int number) {
        return number % 5 < 3;
    }

    private static boolean isRejected(int number) {
        return number % 3 == 0;
    }

    private static void requireEnds(TestCluster cluster, int wires) {
        IntStream.range(0, wires).parallel().forEach(number -> {
            if (number % 8 == 4) post(cluster, number, "approve", "{}");
            var status = awaitEnd(cluster, number);
            var moved = isRejected(number) ? 0 : amount(number);
            var fee = api(cluster).balance("fee-w" + number);
            assertThat(fee).as("the fee of " + number).isBetween(0L, isRejected(number) ? 0L : 1L);
            assertThat(status).as("wire " + number).isEqualTo(isRejected(number) ? 422 : 200);
            assertThat(api(cluster).balance("from-" + number))
                    .as("the payer of " + number)
                    .isEqualTo(FUNDS - moved - fee);
            assertThat(api(cluster).balance("to-" + number))
                    .as("the payee of " + number)
                    .isEqualTo(moved);
        });
    }

    private static int awaitEnd(TestCluster cluster, int number) {
        return NodeApi.eventually().until(() -> post(cluster, number, "run", request(number)), each -> each != 202);
    }

    private static NodeApi api(TestCluster cluster) {
        return new NodeApi(cluster::url, () -> "");
    }

    private static int post(TestCluster cluster, int number, String rpc, String body, String... headers) {
        return NodeApi.eventually()
                .until(
                        () -> TestNode.send(
                                        "POST",
                                        cluster.url() + (isGiro(number) ? "/giro/w" : "/wire/w") + number + "/" + rpc,
                                        body,
                                        headers)
                                .statusCode(),
                        status -> status != 503 && status != 504);
    }
}
