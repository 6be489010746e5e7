package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.CONSUMER;
import static dev.parvi.scenarios.NodeApi.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Attempts of a withdrawal wait in the socket of a paused node. Its successor rejects the withdrawal, the account gets money, and then the
 * paused node resumes with attempts that are still valid.
 *
 * <p>The store is PostgreSQL, because a node that is paused with the lock of an SQLite file is killed.
 */
@ClusterTest(
        nodes = 3,
        store = TestStore.POSTGRES,
        needs = {Needs.CLOCK, Needs.NETWORK})
@NullMarked
@Tag("cluster")
class PausedReceiverScenario {
    private static final int TRANSFERS = 40;

    @Test
    void late_attempts_of_a_rejected_withdrawal_take_no_money(TestCluster cluster) {
        var bank = NodeApi.of(cluster.node("A"));
        warmUp(cluster);

        cluster.apply(Fault.freeze("C"));
        inParallel(TRANSFERS, n -> {
            assertThat(bank.transfer("t" + n, "payer" + n, "bob", 70)).isEqualTo(REFUSED);
            bank.deposit("payer" + n, 100);
        });
        // Without these two, C must win races: attempts are valid for ten seconds, and it soon learns of its removal.
        cluster.apply(Fault.jumpClock("C", Duration.ofMinutes(-10)));
        cluster.apply(Fault.partition("A B | C"));
        cluster.apply(Fault.thaw("C"));
        NodeApi.eventually().until(() -> !cluster.node("C").isAlive());

        bank.awaitIdle(CONSUMER);
        // The owners' memory may not have what the paused node has stored, but histories do.
        assertThat(IntStream.range(0, TRANSFERS).mapToObj(n -> "/account/payer" + n + "/events"))
                .filteredOn(history -> bank.answer(history).body().contains("withdrawn"))
                .isEmpty();
        assertThat(bank.held(CONSUMER)).isEmpty();
    }

    /** Gives each node shards of both types, and loads the classes that the paused node needs before it notices its removal. */
    private static void warmUp(TestCluster cluster) {
        var banks = cluster.nodes().stream().map(NodeApi::of).toList();
        inParallel(30, client -> {
            var bank = banks.get(client % banks.size());
            for (var n = 0; n < 20; n++) {
                bank.status("warm" + client + "-" + n);
                bank.deposit("warm" + client + "-" + n, 1);
            }
            bank.transfer("warm" + client, "warm" + client + "-0", "sink", 1);
        });
        banks.get(0).awaitIdle(CONSUMER);
    }

    private static void inParallel(int count, IntConsumer work) {
        List<CompletableFuture<Void>> all = IntStream.range(0, count)
                .mapToObj(n -> CompletableFuture.runAsync(() -> work.accept(n), task -> new Thread(task).start()))
                .toList();
        all.forEach(CompletableFuture::join);
    }
}
