package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Clients that deposit, transfer, hold auctions and set reminders. They repeat each command with its key at random nodes until it is answered, and
 * keep a receipt.
 */
@NullMarked
final class Customers implements AutoCloseable {
    /** The start of all their idempotency keys. */
    static final String KEY_PREFIX = "customer-";

    static final int ACCOUNTS = 8;

    private static final int CLIENTS = 4;
    private static final int TIMER_SECONDS_MAX = 12;
    private static final long PAUSE_MILLIS = 50;
    private static final long PAUSE_MILLIS_MAX = 1_500;
    private static final Duration ANSWER_MAX = Duration.ofMinutes(8);

    /** Every winner can pay. One who cannot is asked again only after hours. */
    private static final long FUNDS = 1_000_000;

    private final List<String> urls = new CopyOnWriteArrayList<>();
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean isStopped;

    /** A command of a client. */
    record Order(String entity, String method, String body, String key) {
        String path() {
            return "/" + entity + "/" + method;
        }
    }

    /**
     * An acknowledged command.
     *
     * @param sent the time of its first attempt
     * @param node the URL of the node that has acknowledged it
     */
    record Receipt(Order order, long revision, Instant sent, Instant answered, String node) {
        String key() {
            return order.key();
        }
    }

    /** Funds the accounts, and starts the clients. */
    void start(List<TestNode> nodes) throws InterruptedException {
        alsoUse(nodes);
        for (var account = 0; account < ACCOUNTS; account++) send(deposit(account, FUNDS));
        for (var client = 0; client < CLIENTS; client++) {
            var random = new Random(client);
            clients.add(threads.submit(() -> {
                while (!isStopped) {
                    var begun = Instant.now();
                    act(random);
                    // On a busy machine, the load must leave processor time for the copier.
                    var millis = Duration.between(begun, Instant.now()).toMillis();
                    Thread.sleep(Math.min(PAUSE_MILLIS + 10 * millis, PAUSE_MILLIS_MAX));
                }
                return null;
            }));
        }
    }

    /** Adds a client that only sets reminders, so that some are pending at any time. */
    void keepRemindersPending(int seconds) {
        clients.add(threads.submit(() -> {
            while (!isStopped) {
                send(reminder(numbers.incrementAndGet(), seconds));
                Thread.sleep(PAUSE_MILLIS);
            }
            return null;
        }));
    }

    void alsoUse(List<TestNode> nodes) {
        nodes.forEach(node -> urls.add(node.url()));
    }

    private void act(Random random) throws InterruptedException {
        var one = random.nextInt(ACCOUNTS);
        var other = random.nextInt(ACCOUNTS);
        var amount = 1 + random.nextInt(100);
        var seconds = 2 + random.nextInt(TIMER_SECONDS_MAX - 1);
        var id = numbers.incrementAndGet();
        switch (random.nextInt(6)) {
            case 0, 1 -> send(deposit(one, amount));
            case 2, 3 -> {
                var asked = amount % 10 == 0 ? FUNDS * 100 : amount;
                send(order("transfer/t" + id, "start", "{'from':'a%d','to':'a%d','amount':%d}", one, other, asked));
            }
            case 4 -> send(reminder(id, seconds));
            default -> {
                var end = Instant.now().plusSeconds(seconds);
                send(order("auction/u" + id, "open", "{'seller':'a%d','endsAt':'%s'}", one, end));
                send(order("auction/u" + id, "bid", "{'bidder':'a%d','amount':%d}", other, amount));
            }
        }
    }

    Order deposit(int account, long amount) {
        return order("account/a" + account, "deposit", "{'amount':%d}", amount);
    }

    private Order reminder(int id, int seconds) {
        return order("reminder/r" + id, "set", "{'text':'ring','seconds':%d}", seconds);
    }

    private Order order(String entity, String method, String body, Object... values) {
        return new Order(
                entity, method, body.formatted(values).replace('\'', '"'), KEY_PREFIX + numbers.incrementAndGet());
    }

    /** Repeats a command until it is answered. Only a bid may be rejected, because its auction may have ended. */
    void send(Order order) throws InterruptedException {
        var sent = Instant.now();
        while (true) {
            assertThat(Instant.now()).as("no answer to %s", order).isBefore(sent.plus(ANSWER_MAX));
            var node = urls.get(ThreadLocalRandom.current().nextInt(urls.size()));
            try {
                var answer = TestNode.send("POST", node + order.path(), order.body(), "Idempotency-Key", order.key());
                if (answer.body().contains("the auction is not open")) return;
                if (answer.statusCode() < 503) {
                    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
                    var tag = answer.headers().firstValue("ETag").orElseThrow();
                    receipts.add(new Receipt(order, Long.parseLong(tag.replace("\"", "")), sent, Instant.now(), node));
                    return;
                }
            } catch (IOException unanswered) {
                // The node is frozen or has ended.
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    List<Receipt> receipts() {
        return List.copyOf(receipts);
    }

    /** Waits until this many more commands are acknowledged, or a client has failed. */
    void awaitMore(int commands) throws InterruptedException, ExecutionException {
        var wanted = receipts.size() + commands;
        NodeApi.eventually()
                .until(() -> receipts.size() >= wanted || clients.stream().anyMatch(Future::isDone));
        for (var client : clients) if (client.isDone()) client.get();
    }

    /** Returns when each client has the answer to its last command. */
    void stop() throws InterruptedException, ExecutionException, TimeoutException {
        isStopped = true;
        for (var client : clients) client.get(ANSWER_MAX.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
