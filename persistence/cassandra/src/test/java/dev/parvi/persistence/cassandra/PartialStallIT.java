package dev.parvi.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.FirstAppends.Arrival;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Freezes one of three nodes, then all, under a steady load and with production settings. One frozen node causes no
 * failures. While all are frozen, callers are refused in time and no requests pile up. Nothing is lost.
 */
@Isolated("it measures latency, heap and threads")
@Tag("nightly")
final class PartialStallIT {
    private static final int CLIENTS = 16;
    private static final int ENTITIES_OF_EACH = 7;
    private static final Duration ONE_FROZEN = Duration.ofSeconds(20);
    private static final Duration ASK_ANOTHER_AFTER = Duration.ofMillis(500);
    /**
     * The interval at which Cassandra recomputes how long it waits for a replica. Until then, it waits for half a
     * timeout.
     */
    private static final Duration MEASURED = Duration.ofSeconds(6);

    private static final String[] PRODUCTION = {"cassandra.request-timeout = 3s", "cassandra.resolve-timeout = 8s"};
    /** Ten requests are sent at once, and time out after three seconds; the rest is for a busy machine. */
    private static final Duration BREAKER_OPEN = Duration.ofSeconds(15);

    private static final int REFUSED_MIN = 2 * FirstAppends.BURST;
    /** The circuit breaker permits one request every half second. */
    private static final int TRIES_MAX = 6;

    /**
     * A request that is refused within this time was not sent, however busy the machine is: otherwise it would have
     * waited for its timeout.
     */
    private static final Duration NOT_SENT = Duration.ofSeconds(1);

    /** The maximum time until a request times out, including delays of the driver's timer and of a busy machine. */
    private static final Duration LATENCY_MAX = Duration.ofSeconds(4);

    private static final Duration ROUND = Duration.ofSeconds(1);
    /** The time within which a round without failures must begin. */
    private static final Duration SERVICE_BACK = Duration.ofSeconds(10);

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long HEAP_GROWTH_MAX = 16L << 20;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @TempDir
    Path folder = Path.of("");

    @Test
    void one_frozen_node_fails_no_append_and_a_frozen_cluster_causes_timely_refusals() throws InterruptedException {
        try (var servers = CassandraServers.start(3, folder, progress -> {})) {
            var contact = servers.contactPoint();
            var url = "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/stall";
            try (var store = OneNode.open(url, PRODUCTION)) {
                var load = new SteadyLoad(store, CLIENTS, ENTITIES_OF_EACH);
                var firstAppends = new FirstAppends(store);
                load.start();
                firstAppends.start();
                Thread.sleep(MEASURED.toMillis());
                await(SOON, () -> load.acknowledged() > 3L * CLIENTS * ENTITIES_OF_EACH);
                assertThat(load.takeFailures()).isEmpty();

                var one = freezeOne(servers, load, firstAppends);
                var all = freezeAll(servers, store, load, firstAppends);
                load.end();
                firstAppends.end();
                assertThat(load.takeFailures()).as("after the thaw").isEmpty();
                load.verify();
                firstAppends.verify();
                System.out.println("partial stall: " + one + "; " + all + "; " + load.acknowledged() + " appends and "
                        + firstAppends.all().size() + " first appends compared");
            }
        }
    }

    private static String freezeOne(CassandraServers servers, SteadyLoad load, FirstAppends firstAppends)
            throws InterruptedException {
        // The node of the control connection, whose loss is the worst case.
        var node = servers.nodes().get(0);
        var began = System.nanoTime();
        var before = load.acknowledgedOfEach();
        node.freeze();
        firstAppends.arriveTogether();
        try {
            Thread.sleep(ONE_FROZEN.toMillis());
        } finally {
            node.thaw();
        }
        var after = load.acknowledgedOfEach();
        var came = firstAppends.between(began, System.nanoTime());
        await(SOON, () -> came.stream().allMatch(Arrival::isAnswered));
        assertThat(load.takeFailures()).as("appends to known entities").isEmpty();
        assertThat(came.stream().filter(arrival -> arrival.failure().isPresent()))
                .as("first appends to new entities")
                .isEmpty();
        for (var n = 0; n < CLIENTS; n++) assertThat(after.get(n)).isGreaterThan(before.get(n));
        var hedged = came.stream()
                .filter(arrival -> arrival.latency().compareTo(ASK_ANOTHER_AFTER) > 0)
                .count();
        assertThat(hedged).as("first appends sent to the frozen node").isPositive();
        return "one frozen for " + ONE_FROZEN.toSeconds() + " s: " + (sum(after) - sum(before)) + " appends, "
                + came.size() + " first appends, none failed, " + hedged
                + " of those through the frozen node, the slowest took "
                + slowest(came).toMillis() + " ms";
    }

    private static String freezeAll(
            CassandraServers servers, EventStore store, SteadyLoad load, FirstAppends firstAppends)
            throws InterruptedException {
        // All lazily started threads are running by now.
        for (var n = 0; n < CLIENTS; n++) new StoreClient(store).records("load/" + n + "-0");
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {});
        var heap = heapInUse();
        var threads = THREADS.getThreadCount();
        THREADS.resetPeakThreadCount();
        var frozen = System.nanoTime();
        servers.nodes().forEach(CassandraServers.Node::freeze);
        String refused;
        long growth;
        try {
            refused = awaitRefusals(store, firstAppends, frozen);
            growth = heapInUse() - heap;
        } finally {
            servers.nodes().forEach(CassandraServers.Node::thaw);
        }
        var thawed = System.nanoTime();
        assertThat(growth).isLessThan(HEAP_GROWTH_MAX);
        var back = awaitFullService(load, firstAppends, thawed);
        assertThat(THREADS.getPeakThreadCount()).as("threads").isLessThanOrEqualTo(threads + 4);
        return "all frozen for " + Duration.ofNanos(thawed - frozen).toMillis() + " ms: " + refused + ", heap grown by "
                + growth / 1024 + " KiB, threads " + threads + " and at most " + THREADS.getPeakThreadCount()
                + ", full service " + back.toMillis() + " ms after the thaw";
    }

    /**
     * Verifies that almost all first appends are soon refused without being sent, and that nothing piles up. Returns a
     * summary.
     */
    private static String awaitRefusals(EventStore store, FirstAppends firstAppends, long frozen) {
        await(BREAKER_OPEN, () -> firstAppends.since(frozen).stream().anyMatch(PartialStallIT::isRefusedUnsent));
        var open = System.nanoTime();
        await(SOON, () -> firstAppends.since(open).size() >= REFUSED_MIN);
        var late = firstAppends.since(open);
        var sent = late.stream().filter(arrival -> !isRefusedUnsent(arrival)).toList();
        assertThat(sent.size()).as("trial requests: " + sent).isLessThanOrEqualTo(TRIES_MAX);
        await(SOON, () -> {
            var unanswered = firstAppends.between(System.nanoTime() - LATENCY_MAX.toNanos(), open);
            return store.stats().queued() <= CLIENTS + TRIES_MAX + unanswered.size();
        });
        return "refused after " + Duration.ofNanos(open - frozen).toMillis() + " ms, then "
                + (late.size() - sent.size()) + " of " + late.size() + " without being sent, "
                + store.stats().queued() + " waiting";
    }

    private static boolean isRefusedUnsent(Arrival arrival) {
        return arrival.isAnswered()
                && arrival.failure().filter(NotServing.class::isInstance).isPresent()
                && arrival.latency().compareTo(NOT_SENT) < 0;
    }

    /** Waits until every client makes progress and no first append of a round fails. */
    private static Duration awaitFullService(SteadyLoad load, FirstAppends firstAppends, long thawed)
            throws InterruptedException {
        while (System.nanoTime() - thawed < SERVICE_BACK.toNanos()) {
            load.takeFailures();
            var before = load.acknowledgedOfEach();
            var from = System.nanoTime();
            Thread.sleep(ROUND.toMillis());
            var came = firstAppends.between(from, System.nanoTime());
            await(SOON, () -> came.stream().allMatch(Arrival::isAnswered));
            var after = load.acknowledgedOfEach();
            if (load.takeFailures().isEmpty()
                    && IntStream.range(0, CLIENTS).allMatch(n -> after.get(n) > before.get(n))
                    && came.stream().allMatch(each -> each.failure().isEmpty())) return Duration.ofNanos(from - thawed);
        }
        throw new AssertionError("no full service within " + SERVICE_BACK + ": " + load.takeFailures());
    }

    /** Polls on this thread, because the test counts threads. */
    private static void await(Duration atMost, Callable<Boolean> condition) {
        Awaitility.await().pollInSameThread().atMost(atMost).until(condition);
    }

    private static Duration slowest(List<Arrival> arrivals) {
        return arrivals.stream().map(Arrival::latency).max(Duration::compareTo).orElseThrow();
    }

    private static long sum(List<Long> each) {
        return each.stream().mapToLong(n -> n).sum();
    }

    private static long heapInUse() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
