package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On Cassandra, the change feed repeats the last event of an entity when another process loads it. */
@ClusterTest(nodes = 1, store = TestStore.CASSANDRA)
@NullMarked
@Tag("cluster")
class RepeatedFeedScenario {
    private static final String CONSUMER = "auction-steps";

    @Test
    void a_query_after_a_restart_does_not_charge_a_winner_whose_payment_was_rejected(TestCluster cluster) {
        var bank = NodeApi.of(cluster.node("A"));
        // The first command is slow, and the bid must arrive before the end.
        bank.deposit("warm", 1);
        bank.answer("/auction/vase");
        bank.post(
                "/auction/vase/open",
                "{\"seller\":\"bob\",\"endsAt\":\"" + Instant.now().plusSeconds(10) + "\"}");
        bank.post("/auction/vase/bid", "{\"bidder\":\"ann\",\"amount\":70}");
        // The next attempt to collect the money is due in six hours.
        NodeApi.eventually()
                .until(() -> bank.management("/explain/auction/vase").toString().contains("\"Remind\""));
        bank.awaitIdle(CONSUMER);
        bank.deposit("ann", 100);

        cluster.apply(Fault.terminate("A"));
        cluster.apply(Fault.restart("A"));
        var restarted = NodeApi.of(cluster.node("A"));
        assertThat(restarted.answer("/auction/vase").body()).contains("STATUS_SOLD");

        // When a later transfer has ended, the feed shows the repeated event too.
        restarted.transfer("later", "warm", "sink", 1);
        restarted.awaitIdle(CONSUMER);
        assertThat(restarted.balance("ann")).isEqualTo(100);
        assertThat(restarted.balance("bob")).isZero();
        assertThat(restarted.held(CONSUMER)).isEmpty();
    }
}
