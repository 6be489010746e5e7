package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.client.ClientOptions;
import dev.parvi.client.Command;
import dev.parvi.client.NotServingException;
import dev.parvi.client.OutcomeUnknownException;
import dev.parvi.client.ParviClient;
import dev.parvi.client.Reply;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.harness.Workload;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * Sends bursts of deposits through one Java client, which combines them. Each has another amount, so the balances show a deposit that is lost or applied twice,
 * and a caller that has got the reply of another.
 */
@NullMarked
final class CombinedLoad extends Workload {
    private static final int BURST = 24;
    private static final int ACCOUNTS = 10;
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Supplier<List<? extends TestNode>> nodes;
    private final AtomicInteger bursts = new AtomicInteger();

    /** By account and revision. */
    private final Map<String, TreeMap<Long, Deposit>> acknowledged = new HashMap<>();

    private List<String> urls;
    private ParviClient client;

    private record Deposit(long amount, long balance) {}

    CombinedLoad(Supplier<List<? extends TestNode>> nodes) {
        this.nodes = nodes;
        this.urls = runningUrls();
        this.client = connect(urls);
    }

    CombinedLoad startClient() {
        repeat(PAUSE, this::burst);
        return this;
    }

    private List<String> runningUrls() {
        return nodes.get().stream().filter(TestNode::isAlive).map(TestNode::url).toList();
    }

    private static ParviClient connect(List<String> urls) {
        return ParviClient.connect(
                ClientOptions.of(urls.stream().map(URI::create).toArray(URI[]::new))
                        .withTimeout(Duration.ofSeconds(8)));
    }

    /** Keeps the client while the nodes are the same, so that it learns their owners and whether they serve batches. */
    private ParviClient client() {
        var running = runningUrls();
        if (!running.isEmpty() && !urls.containsAll(running)) {
            client.close();
            urls = running;
            client = connect(urls);
        }
        return client;
    }

    /** Returns when each deposit is acknowledged. */
    void burst() {
        var first = (long) bursts.get() * BURST + 1;
        var open = new HashSet<>(LongStream.range(first, first + BURST).boxed().toList());
        var begun = System.nanoTime();
        while (!open.isEmpty()) {
            assertThat(Duration.ofNanos(System.nanoTime() - begun))
                    .as("the time without an outcome for %s", open)
                    .isLessThan(WAIT_MAX);
            var parvi = client();
            var sent = new HashMap<Long, CompletableFuture<Reply<Balance>>>();
            open.forEach(amount -> sent.put(
                    amount, deposit(parvi, amount).withKey("k" + amount).sendAsync()));
            sent.forEach((amount, reply) -> {
                if (take(amount, reply)) open.remove(amount);
            });
        }
        bursts.incrementAndGet();
    }

    private static String accountOf(long amount) {
        return "combined-" + amount % ACCOUNTS;
    }

    private static Command<Balance> deposit(ParviClient parvi, long amount) {
        return parvi.command(
                "account",
                accountOf(amount),
                "deposit",
                DepositRequest.newBuilder().setAmount(amount).build(),
                Balance.getDefaultInstance());
    }

    private boolean take(long amount, CompletableFuture<Reply<Balance>> sent) {
        try {
            var reply = sent.join();
            var other = acknowledged
                    .computeIfAbsent(accountOf(amount), first -> new TreeMap<>())
                    .put(reply.revision(), new Deposit(amount, reply.value().getBalance()));
            assertThat(other)
                    .as("another deposit with the revision of " + amount)
                    .isNull();
            return true;
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof OutcomeUnknownException
                    || failure.getCause() instanceof NotServingException) return false;
            throw failure;
        }
    }

    @Override
    public Callable<Boolean> nextGoal() {
        var wanted = bursts.get() + 2;
        return () -> bursts.get() >= wanted;
    }

    @Override
    public void check() {
        assertThat(acknowledged).hasSize(ACCOUNTS);
        acknowledged.forEach((id, deposits) -> {
            var sum = 0L;
            for (var deposit : deposits.values()) {
                sum += deposit.amount;
                assertThat(deposit.balance)
                        .as("the reply to the deposit of %d into %s", deposit.amount, id)
                        .isEqualTo(sum);
            }
            var last = client().query(
                            "account", id, "get", GetRequest.getDefaultInstance(), Balance.getDefaultInstance())
                    .within(WAIT_MAX)
                    .send();
            assertThat(last.value().getBalance()).as("the balance of " + id).isEqualTo(sum);
        });
    }

    @Override
    public void close() {
        super.close();
        client.close();
    }
}
