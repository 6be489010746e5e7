package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code kill A B C; restart A B C}, and all clients return at once: every entity is requested before any is in memory.
 * Use {@code -Dparvi.scenario.storm=100000} for a hundred thousand entities.
 */
class StormScenario {
    private static final int ENTITIES = Integer.getInteger("parvi.scenario.storm", 2_000);
    /** More entities than concurrent requests. */
    private static final int FEW = 600;
    /** The number of concurrent requests, which exceeds the limit of a node. */
    private static final int IN_FLIGHT = 512;

    private static final String ANSWER = "{\"balance\":\"1\"}";
    private static final Duration ALL_MAX = Duration.ofMinutes(15);

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicLong repeats = new AtomicLong();

    @Tag("features")
    @Test
    @ClusterTest(inOneJvm = true)
    void some_entities_are_requested_at_once_after_a_restart(TestCluster cluster) throws InterruptedException {
        killAndAsk(cluster, FEW);
    }

    @Tag("nightly")
    @Test
    @ClusterTest(nodes = 3)
    void all_entities_are_requested_at_once_after_a_restart(TestCluster cluster) throws InterruptedException {
        killAndAsk(cluster, ENTITIES);
    }

    private void killAndAsk(TestCluster cluster, int entities) throws InterruptedException {
        var writing = System.nanoTime();
        all(cluster, entities);
        var wrote = System.nanoTime();
        for (var node : cluster.nodes()) node.kill();
        cluster.apply(Fault.restart("A", "B", "C"));
        repeats.set(0);

        var asking = System.nanoTime();
        all(cluster, entities);
        System.out.printf(
                "restart storm: %d entities made in %.1f s; after kill -9 of all nodes all answered in %.1f s, %d attempts repeated%n",
                entities, (wrote - writing) / 1e9, (System.nanoTime() - asking) / 1e9, repeats.get());
        assertThat(wrong).isEmpty();
        assertThat(cluster.nodes()).allMatch(node -> node.isAlive());
    }

    /** Sends the first deposit to each entity. A later call uses the same keys and gets the stored answers. */
    private void all(TestCluster cluster, int entities) throws InterruptedException {
        var places = new Semaphore(IN_FLIGHT);
        var left = new CountDownLatch(entities);
        for (var n = 0; n < entities; n++) {
            places.acquire();
            send(new Deposit(cluster, n, System.nanoTime(), () -> {
                places.release();
                left.countDown();
            }));
        }
        assertThat(left.await(ALL_MAX.toSeconds(), TimeUnit.SECONDS))
                .as("all are answered")
                .isTrue();
    }

    private void send(Deposit deposit) {
        http.sendAsync(deposit.request(), BodyHandlers.ofString())
                .whenComplete((answer, failure) -> answered(deposit, answer, failure));
    }

    private void answered(Deposit deposit, @Nullable HttpResponse<String> answer, @Nullable Throwable failure) {
        if (answer != null && answer.statusCode() == 200 && answer.body().equals(ANSWER)) {
            deposit.whenDone.run();
            return;
        }
        var mayBeRepeated = answer == null || answer.statusCode() >= 429;
        if (mayBeRepeated && System.nanoTime() - deposit.begunNanos < ALL_MAX.toNanos()) {
            repeats.incrementAndGet();
            var later = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);
            later.execute(() -> send(deposit));
            return;
        }
        wrong.add("account " + deposit.number + ": " + (answer == null ? failure : answer + " " + answer.body()));
        deposit.whenDone.run();
    }

    /** Retries one command until it is answered. */
    private record Deposit(TestCluster cluster, int number, long begunNanos, Runnable whenDone) {
        HttpRequest request() {
            return HttpRequest.newBuilder(URI.create(cluster.url() + "/account/storm-" + number + "/deposit"))
                    .POST(BodyPublishers.ofString("{\"amount\":1}"))
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Key", "first")
                    .timeout(Duration.ofSeconds(20))
                    .build();
        }
    }
}
