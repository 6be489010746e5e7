package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.FaultRun;
import dev.parvi.testkit.harness.NodeChoice;
import dev.parvi.testkit.harness.Sender;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * {@code freeze A; thaw A} on Cassandra: the other nodes take over the entities of A, which then resumes with outdated states and with
 * commands in its sockets. Each step waits for a condition, and the load is a fixed number of commands, so a busy machine only slows the
 * test down. {@link FreezeAndCutScenario} has the long form, with three servers, a partition and controls.
 */
@Order(3)
class CassandraTakeoverScenario {
    /** So many that each node owns some. */
    private static final int ENTITIES = 30;

    private static final int EXIT_REMOVED = 5;

    @Test
    @ClusterTest(
            store = TestStore.CASSANDRA,
            settings = {
                // Nodes that are only short of processor time must stay members.
                "parvi.node.failure.acceptable-pause=20s",
                "pekko.cluster.sharding.updating-state-timeout=5s",
                // See QuietNodes.
                "parvi.node.consumers=off",
                "pekko.scheduler.tick-duration=40ms"
            })
    void the_takeover_of_a_frozen_node_loses_nothing_and_applies_nothing_twice(TestCluster cluster) throws Exception {
        var frozen = cluster.node("A");
        var survivors = List.of(cluster.node("B").url(), cluster.node("C").url());
        try (var run =
                new FaultRun(cluster, new ClientGroup(NodeChoice.balanced(() -> survivors), Sender.withoutSignIn()))) {
            var deposits = run.add(new DepositLoad(run.clients(), ENTITIES));
            deposits.burst(frozen.url(), ENTITIES).join();

            cluster.apply(Fault.freeze("A"));
            // These stay in the sockets of A, while their clients repeat them through the other nodes.
            var repeated = deposits.burst(frozen.url(), ENTITIES);
            // Returns when the others own all entities and have written to each.
            deposits.burst(survivors.get(0), ENTITIES).join();
            repeated.join();
            var late = deposits.burst(frozen.url(), ENTITIES);
            cluster.apply(Fault.thaw("A"));
            late.join();
            eventually().until(() -> !frozen.isAlive());
            // If A has stored anything, the next append of the new owner meets it.
            deposits.burst(survivors.get(1), ENTITIES).join();

            assertThat(frozen.exitCode()).isEqualTo(EXIT_REMOVED);
            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(deposits.revisions(survivors.get(0)).values())
                    .as("one event for each burst")
                    .hasSize(ENTITIES)
                    .containsOnly(5L);
        }
    }
}
