package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Each process ends once, with one compensation if it is rejected, also across two releases of its code. Each wire has a payer with enough
 * money for several, so the balances show each command that was repeated or left out.
 */
@NullMarked
final class WireLoad extends Workload {
    private static final long FUNDS = 1_000_000;
    private static final int BETWEEN_FAULTS = 10;

    /** Otherwise, a slow store would fall ever further behind. */
    private static final int UNDER_WAY_MAX = 8;

    private final NodeApi api;
    private final AtomicInteger started = new AtomicInteger();

    WireLoad(TestCluster cluster) {
        api = NodeApi.of(cluster);
        api.deposit("full", Long.MAX_VALUE);
        repeat(Duration.ofMillis(200), this::startWire);
    }

    int started() {
        return started.get();
    }

    private void startWire() {
        var number = started.get();
        api.deposit("from-" + number, FUNDS);
        assertThat(post(api, number, "run", request(number), "Prefer", "respond-async"))
                .isIn(accepted(number));
        if (number % 8 == 0) post(api, number, "approve", "{}");
        var earlier = number - UNDER_WAY_MAX;
        if (earlier >= 0 && earlier % 8 != 4)
            NodeApi.eventually()
                    .until(() -> post(api, earlier, "run", request(earlier)) != 202 || awaitsUpdate(earlier));
        started.incrementAndGet();
    }

    /** A giro that has taken its fee can move to a node of the first release. It must end when that node is replaced. */
    private boolean awaitsUpdate(int number) {
        return api.get(path(number)).path("held").asText().equals("CODE_DIFFERS");
    }

    /** A request that is repeated after a fault can already get the result. */
    private static List<Integer> accepted(int number) {
        return List.of(202, result(number));
    }

    private static int result(int number) {
        return isRejected(number) ? 422 : 200;
    }

    @Override
    protected Callable<Boolean> nextGoal() {
        var wanted = started.get() + BETWEEN_FAULTS;
        return () -> started.get() >= wanted;
    }

    @Override
    protected void check() {
        requireEnds(api, started.get());
        assertThat(IntStream.range(0, started.get())
                        .filter(number -> isGiro(number) && !isRejected(number))
                        .mapToObj(number -> api.balance("fee-w" + number)))
                .as("giros of both releases")
                .startsWith(0L)
                .endsWith(1L);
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

    static void requireEnds(NodeApi api, int wires) {
        IntStream.range(0, wires).parallel().forEach(number -> {
            if (number % 8 == 4) post(api, number, "approve", "{}");
            var status = awaitEnd(api, number);
            var moved = isRejected(number) ? 0 : amount(number);
            var fee = api.balance("fee-w" + number);
            assertThat(fee).as("the fee of " + number).isBetween(0L, isRejected(number) ? 0L : 1L);
            assertThat(status).as("wire " + number).isEqualTo(result(number));
            assertThat(api.balance("from-" + number))
                    .as("the payer of " + number)
                    .isEqualTo(FUNDS - moved - fee);
            assertThat(api.balance("to-" + number)).as("the payee of " + number).isEqualTo(moved);
        });
    }

    private static int awaitEnd(NodeApi api, int number) {
        return NodeApi.eventually().until(() -> post(api, number, "run", request(number)), each -> each != 202);
    }

    private static int post(NodeApi api, int number, String rpc, String body, String... headers) {
        return api.answer("POST", path(number) + "/" + rpc, body, headers).statusCode();
    }

    private static String path(int number) {
        return (isGiro(number) ? "/giro/w" : "/wire/w") + number;
    }
}
