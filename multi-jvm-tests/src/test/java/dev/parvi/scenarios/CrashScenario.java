package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.FaultRun;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code {A, B, C}} under load: a crash loses nothing and applies nothing twice. {@link FaultSeriesScenario} has more faults. */
@Order(3)
class CrashScenario {
    private static final int CLIENTS = 6;
    private static final int ENTITIES = 40;

    /** A killed node is recognised by its closed port. So slow nodes need not be removed, and a busy machine fails no test. */
    private static final List<String> PATIENT = Stream.concat(
                    QuietNodes.ARGUMENTS.stream(),
                    Stream.of(
                            "--set=parvi.node.failure.acceptable-pause=2m",
                            "--set=pekko.cluster.sharding.updating-state-timeout=5s"))
            .toList();

    @TempDir
    Path folder;

    /** The oldest node runs the shard coordinator. */
    @Test
    @Tag("quick")
    void a_crash_of_the_oldest_node_under_load_loses_nothing() throws Exception {
        try (var cluster = TestCluster.start(folder, 3, PATIENT);
                var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            run.apply(Fault.kill(cluster.byAge().getFirst()));

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.byAge()).hasSize(2);
        }
    }

    /** The node holds the write lock that all nodes need, and is never resumed. */
    @Tag("cluster")
    @Test
    void a_node_frozen_inside_a_write_does_not_stop_the_others_for_long() throws Exception {
        try (var cluster = TestCluster.start(folder, 3, QuietNodes.ARGUMENTS);
                var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            var frozen = cluster.process(cluster.byAge().getLast());
            WriteLock.freeze(true, folder.resolve("parvi.db"), frozen::freeze, frozen::thaw);
            await().atMost(WAIT_MAX).until(() -> !frozen.isAlive());
            run.awaitProgress();

            assertThat(run.judge(new Account()).sentences()).isEmpty();
            assertThat(cluster.byAge()).hasSize(2);
        }
    }

    @Test
    void a_crash_of_all_nodes_loses_nothing() throws Exception {
        try (var cluster = TestCluster.start(folder, 3, PATIENT);
                var run = FaultRun.withDeposits(cluster, CLIENTS, ENTITIES)) {
            run.apply(Fault.kill("A"), Fault.kill("B"), Fault.kill("C"), Fault.restart("A"));

            assertThat(run.judge(new Account()).sentences()).isEmpty();
        }
    }
}
