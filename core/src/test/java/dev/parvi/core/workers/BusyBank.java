package dev.parvi.core.workers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Slices;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Transfers money between ledgers, at once or by a timer. Its store lets the work go on between any two requests of a copier. */
final class BusyBank {
    static final long MONEY = 1_000;

    private static final int ACCOUNTS = 10;
    private static final int TRANSFERS_MAX = 5_000;

    final VirtualNode node = withTransfers(new VirtualNode());

    /** The number of transfers that were acknowledged, by time. */
    final TreeMap<Instant, Integer> acknowledged = new TreeMap<>();

    double killChance;
    boolean hasCuts = true;

    /** The workers are divided just before the copier reads timers this many more times; never if it is 0. */
    int timerReadsUntilDivision;

    private final Random random;
    private final Thread owner = Thread.currentThread();
    private int transfers;

    /** Ends a copier like a crash. */
    static final class Killed extends RuntimeException {}

    BusyBank(long seed) {
        random = new Random(seed);
        for (var n = 0; n < ACCOUNTS; n++) node.add("a" + n, MONEY / ACCOUNTS);
        node.start();
        for (var n = 0; n < 20; n++) work();
    }

    static VirtualNode withTransfers(VirtualNode node) {
        for (var n = 0; n < TRANSFERS_MAX; n++) {
            var choice = new Random(n * 7_919L);
            var from = "a" + choice.nextInt(ACCOUNTS);
            var to = "a" + choice.nextInt(ACCOUNTS);
            var amount = 1 + choice.nextInt(120);
            var seconds = choice.nextBoolean() ? 0 : 1 + choice.nextInt(20);
            node.reactions.put(
                    "s" + n,
                    context -> VirtualNode.send(context, from, "Take", amount).thenAccept(taken -> {
                        if (taken instanceof CommandOutcome.Completed)
                            VirtualNode.send(
                                    seconds == 0
                                            ? context
                                            : context.at(context.time().plusSeconds(seconds * 10L)),
                                    to,
                                    "Split",
                                    amount);
                    }));
        }
        return node;
    }

    /** Lets the consumer of a copy finish, and returns the money in it. */
    static long moneyAfterFinish(VirtualNode copy) {
        copy.clockErrorMillis = Duration.ofDays(1).toMillis();
        withTransfers(copy).start().pass(30);
        return IntStream.range(0, ACCOUNTS).mapToLong(n -> copy.total("a" + n)).sum();
    }

    /** Returns the number of transfers in a copy. Fails unless they are the first ones. */
    int transfersIn(VirtualNode copy) {
        var found = IntStream.range(0, transfers)
                .filter(n -> copy.total("s" + n) > 0)
                .toArray();
        assertThat(found).isEqualTo(IntStream.range(0, found.length).toArray());
        return found.length;
    }

    void work() {
        if (random.nextBoolean()) node.add("s" + transfers++, 1);
        acknowledged.put(node.now(), transfers);
        node.pass(0.001 + random.nextDouble() * 0.08);
    }

    /** Returns the store for a copier. Its pages are short, so that much happens during a listing. */
    EventStore store() {
        return (EventStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EventStore.class}, (self, method, arguments) -> {
                    if (Thread.currentThread() == owner && random.nextDouble() < killChance) throw new Killed();
                    if (Thread.currentThread() == owner && random.nextInt(3) == 0) work();
                    if (method.getName().equals("timers") && --timerReadsUntilDivision == 0) node.divide();
                    if (method.getName().equals("entities")) arguments[2] = 7;
                    if (method.getName().equals("feed") && arguments[0].equals(Slices.ALL)) {
                        if (!hasCuts)
                            return CompletableFuture.completedFuture(new FeedPage(List.of(), List.of(), "", true));
                        arguments[3] = 23;
                    }
                    return method.invoke(node.events, arguments);
                });
    }
}
