package dev.parvi.testkit.harness;

import dev.parvi.servers.TestLimits;
import dev.parvi.testkit.harness.Sender.Answer;
import dev.parvi.testkit.harness.Sender.Meaning;
import dev.parvi.testkit.history.Checker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Deposits of 1 into new accounts of the sample {@code account}. Each must be acknowledged, and each running node must show all of them. */
public final class DepositLoad extends Workload {
    static final String TYPE = "account";

    private static final EntityRequest DEPOSIT = EntityRequest.deposit(1);
    private static final EntityRequest BALANCE = new EntityRequest(TYPE, "Get", "get", "{}");

    /** The processors are needed for starting nodes and for failure detectors, more than for many commands. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private static final int BETWEEN_FAULTS = 200;
    private static final int BURST_CLIENTS = 40;
    private static final long PACED_MAX = 100_000;

    private final ClientGroup clients;
    private final String prefix;
    private final Balances balances = new Balances();
    private volatile int accounts;

    /** Uses the accounts {@code e0}, {@code e1} and so on. Starts no client. */
    public DepositLoad(ClientGroup clients, int accounts) {
        this(clients, "e", accounts);
    }

    /** @param prefix the start of the ids, for a store that has other deposits */
    public DepositLoad(ClientGroup clients, String prefix, int accounts) {
        this.clients = clients;
        this.prefix = prefix;
        this.accounts = accounts;
    }

    /** Starts clients that choose random accounts. */
    public DepositLoad startClients(int count) {
        for (var n = 0; n < count; n++) {
            var client = clients.next();
            repeat(PAUSE, () -> deposit(client, ThreadLocalRandom.current().nextInt(accounts)));
        }
        return this;
    }

    /** Starts a client for each account, which deposits once in each period. If an account is unavailable, one request waits for it. */
    public DepositLoad startOneForEach(Duration period) {
        IntStream.range(0, accounts).forEach(account -> {
            var client = clients.next();
            pace(period.multipliedBy(account).dividedBy(accounts), period, PACED_MAX, () -> deposit(client, account));
        });
        return this;
    }

    /** Sets the number of accounts for later deposits. */
    public void widen(int more) {
        accounts = more;
    }

    /** Sends deposits to the accounts in turn, many at once and each first to this node. The result completes when all have an outcome. */
    public CompletableFuture<Void> burst(String node, int deposits) {
        var sent = new AtomicInteger();
        var width = accounts;
        var senders = Stream.generate(clients::next)
                .limit(Math.min(deposits, BURST_CLIENTS))
                .map(client -> start(() -> {
                    for (var n = sent.getAndIncrement(); n < deposits; n = sent.getAndIncrement())
                        deposit(client.through(node), n % width);
                }));
        return CompletableFuture.allOf(senders.toArray(CompletableFuture[]::new))
                .orTimeout(TestLimits.WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
    }

    private void deposit(RetryingClient client, int account) {
        var id = prefix + account;
        client.command(id, DEPOSIT, UUID.randomUUID().toString())
                .ifPresentOrElse(
                        answer -> balances.onAcknowledged(id, answer.revision(), answer.reply()),
                        () -> balances.onFailed(id));
    }

    public int acknowledged() {
        return balances.acknowledged();
    }

    @Override
    public Callable<Boolean> nextGoal() {
        var wanted = acknowledged() + BETWEEN_FAULTS;
        return () -> acknowledged() > wanted;
    }

    @Override
    public void check() {
        for (var node : clients.nodes().all()) balances.onEnd(revisions(node));
    }

    @Override
    public List<Checker> checkers() {
        return List.of(balances);
    }

    /** Returns the revision of each account that this node can read, by its id. */
    public Map<String, Long> revisions(String node) {
        var revisions = new HashMap<String, Long>();
        var client = clients.next();
        for (var account = 0; account < accounts; account++) {
            var answer = read(client, node, prefix + account);
            if (answer.meaning() == Meaning.DONE) revisions.put(prefix + account, answer.revision());
        }
        return revisions;
    }

    /** A shard may have no owner yet. */
    private static Answer read(RetryingClient client, String node, String id) {
        var begun = System.nanoTime();
        while (true) {
            var answer = client.through(node).query(id, BALANCE);
            if (answer.meaning() != Meaning.LATER && answer.meaning() != Meaning.UNKNOWN) return answer;
            if (System.nanoTime() - begun > TestLimits.WAIT_MAX.toNanos())
                throw new AssertionError(node + " answers " + answer.summary() + " for the account " + id);
            RetryingClient.pause();
        }
    }

    /** Returns the number of acknowledged deposits that this node does not show. */
    public long missingAt(String node) {
        return balances.missing(revisions(node));
    }
}
