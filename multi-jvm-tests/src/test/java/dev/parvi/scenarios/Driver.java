package dev.parvi.scenarios;

import static org.awaitility.Awaitility.await;

import dev.parvi.scenarios.History.Acknowledgement;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * A bounded load of deposits of one, each with its own key, to random entities through random nodes. A command without
 * an answer is retried with its key, through another node, until its outcome is known. Clients pause between commands:
 * the scenarios need CPU time for starting nodes and failure detectors, not many commands.
 */
final class Driver implements AutoCloseable {
    private static final Pattern BALANCE = Pattern.compile("\"balance\":\"(\\d+)\"");
    private static final Duration DECIDE_MAX = Duration.ofSeconds(180);
    private static final Duration AVOID = Duration.ofSeconds(10);
    private static final int COMMANDS_MAX = 20_000;
    private static final int BURST_THREADS = 40;

    private final List<? extends TestNode> nodes;
    private final String prefix;
    private final History history;
    private final AtomicBoolean isRunning = new AtomicBoolean(true);
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger bursts = new AtomicInteger();
    private volatile int entities;
    private volatile Duration timeout = DECIDE_MAX;
    private final Map<TestNode, Long> avoidedUntil = new ConcurrentHashMap<>();

    private Driver(List<? extends TestNode> nodes, String prefix, int entities, History history) {
        this.nodes = nodes;
        this.prefix = prefix;
        this.entities = entities;
        this.history = history;
    }

    static Driver start(List<? extends TestNode> nodes, int clients, int entities, History history) {
        return start(nodes, clients, "e", entities, history);
    }

    /** @param prefix the prefix of the entity ids, for a cluster that has served another load */
    static Driver start(List<? extends TestNode> nodes, int clients, String prefix, int entities, History history) {
        var driver = new Driver(nodes, prefix, entities, history);
        for (var client = 0; client < clients; client++) {
            var thread = new Thread(driver::run, "client-" + client);
            thread.setDaemon(true);
            driver.threads.add(thread);
            thread.start();
        }
        return driver;
    }

    /** Extends the timeout, for scenarios in which the cluster is unavailable until a node has restarted. */
    Driver withLongTimeout() {
        timeout = TestNode.START_MAX.plus(DECIDE_MAX);
        return this;
    }

    /** Sets the number of entities for later commands. */
    void widen(int more) {
        entities = more;
    }

    /** Sends this many commands to the node at once. Unanswered commands are retried through any node. */
    CompletableFuture<Void> burst(TestNode first, int commands) {
        var name = "burst-" + bursts.incrementAndGet() + "-";
        var pool = Executors.newFixedThreadPool(BURST_THREADS);
        var all = new ArrayList<CompletableFuture<Void>>();
        for (var n = 0; n < commands; n++) {
            var entity = prefix + n % entities;
            var key = name + n;
            all.add(CompletableFuture.runAsync(
                    () -> {
                        if (!sendOnce(first, entity, key)) decide(entity, key);
                    },
                    pool));
        }
        pool.shutdown();
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    /** Stops the load and waits until the outcome of every command is known. */
    @Override
    public void close() {
        isRunning.set(false);
        try {
            for (var thread : threads) thread.join(timeout.plusSeconds(20).toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the revision of every entity, read through this node. Omits entities that the node cannot read. */
    Map<String, Long> revisions(TestNode node) throws IOException {
        var revisions = new HashMap<String, Long>();
        for (var entity = 0; entity < entities; entity++) {
            var name = prefix + entity;
            // A shard may have no owner yet.
            var answer = await().atMost(DECIDE_MAX)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () -> TestNode.send("GET", node.url() + "/account/" + name, ""),
                            read -> read.statusCode() != 503 && read.statusCode() != 504);
            if (answer.statusCode() == 200) revisions.put(name, revision(answer));
            else System.out.println(name + " answers " + answer.body());
        }
        return revisions;
    }

    static long revision(HttpResponse<?> answer) {
        return Long.parseLong(answer.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
    }

    /** Sends one command to a random entity, and returns when its outcome is known. */
    void deposit(String key) {
        decide(prefix + ThreadLocalRandom.current().nextInt(entities), key);
    }

    private void run() {
        for (var n = 0; n < COMMANDS_MAX && isRunning.get(); n++) {
            deposit(Thread.currentThread().getName() + "-" + n);
            pause();
        }
    }

    private void decide(String entity, String key) {
        var begun = System.nanoTime();
        while (System.nanoTime() - begun < timeout.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            var node = choose();
            if (sendOnce(node, entity, key)) return;
            if (node.isAlive()) history.requestFailed();
            avoidedUntil.put(node, System.nanoTime() + AVOID.toNanos());
            pause();
        }
        history.undecided(entity, key);
    }

    /** As a load balancer does, leaves out a node that has just failed, unless all have. */
    private TestNode choose() {
        var now = System.nanoTime();
        var good = nodes.stream()
                .filter(node -> now - avoidedUntil.getOrDefault(node, now) >= 0)
                .toList();
        var candidates = good.isEmpty() ? nodes : good;
        return candidates.get(ThreadLocalRandom.current().nextInt(candidates.size()));
    }

    private boolean sendOnce(TestNode node, String entity, String key) {
        try {
            var answer = TestNode.send(
                    "POST",
                    node.url() + "/account/" + entity + "/deposit",
                    "{\"amount\":1}",
                    "Idempotency-Key",
                    key,
                    "Request-Timeout",
                    "8");
            if (answer.statusCode() != 200) return false;
            var balance = BALANCE.matcher(answer.body());
            if (!balance.find()) throw new IllegalStateException("200 with " + answer.body());
            history.acknowledged(new Acknowledgement(
                    entity, key, revision(answer), Long.parseLong(balance.group(1)), System.nanoTime()));
            return true;
        } catch (IOException noAnswer) {
            return false;
        }
    }

    private static void pause() {
        try {
            Thread.sleep(20);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
