package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.samples.bank.Account;
import dev.parvi.scenarios.pockets.Giro;
import dev.parvi.scenarios.pockets.GiroEntity;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.FaultRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Takes one cluster of three processes through pauses, crashes and a rolling update, while several workloads use it.
 * Each workload must make progress after each fault, and has its own checks. A feature that must survive these faults adds a workload, not a
 * cluster.
 */
@NullMarked
@Isolated("The load uses all processors, so nodes of other tests could not start.")
class FaultSeriesScenario {
    /** Too short for a removal. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private static final int CLIENTS = 4;
    private static final int ACCOUNTS = 20;

    private static final List<Class<?>> ENTITIES =
            List.of(GiroEntity.class, Pockets.Pocket.class, Pockets.Visit.class, Pockets.Profile.class);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    @Tag("cluster")
    @Test
    void on_cassandra_each_workload_keeps_its_guarantees() throws Exception {
        each_workload_keeps_its_guarantees(TestStore.CASSANDRA);
    }

    @Tag("nightly")
    @ParameterizedTest
    @EnumSource(names = {"SQLITE", "POSTGRES"})
    void each_workload_keeps_its_guarantees(TestStore kind) throws Exception {
        var arguments = Pockets.arguments(folder, ENTITIES);
        try (var site = new Site(kind, folder.resolve("source"));
                var store = site.open()) {
            // A is the oldest node, which has the shard coordinators, and the leader, which removes old events.
            var cluster = site.startNodes(1, arguments);
            cluster.apply(Fault.add("B", "C"));
            assertThat(cluster.byAge()).startsWith("A");
            try (var run = FaultRun.on(cluster)) {
                var retention = run.add(new RetentionLoad(cluster, store));
                var live = run.add(new LiveLoad(cluster.node("B")));
                var wires = run.add(new WireLoad(cluster));
                var deletions = run.add(new DeletionLoad(cluster, store));
                var subscribers = run.add(new SubscriberLoad(run.clients(), store, ACCOUNTS));
                var deposits = run.add(new DepositLoad(run.clients(), ACCOUNTS)).startClients(CLIENTS);
                var combined = run.add(new CombinedLoad(cluster::nodes)).startClient();
                run.awaitProgress();

                freeze(site, cluster, "A");
                Thread.sleep(PAUSE);
                run.apply(Fault.thaw("A"));
                run.apply(Fault.kill("A"));
                cluster.set(Map.of(Giro.SECOND_RELEASE, "true"));
                run.apply(Fault.restart("A"));
                run.apply(Fault.kill("C"));
                // The live values come through B, which is replaced next.
                run.finish(live, retention);

                var export = folder.resolve("export.parvi").toString();
                var exportedWires = wires.started();
                site.execute("export", export);
                run.apply(Fault.restart("C"), Fault.terminate("B"), Fault.restart("B"));
                freezeUntilRemoved(site, cluster, deposits);
                run.awaitProgress();
                run.finish(deposits, subscribers, combined);

                run.apply(Fault.kill("B"), Fault.kill("C"), Fault.restart("B"));
                assertThat(run.judge(new Account()).sentences()).isEmpty();
                cluster.close();
                deletions.checkStore();
                requireEndsInCopy(export, exportedWires, arguments);
            }
        }
    }

    /** A is now the oldest node again. It resumes with requests in its sockets, for entities to which its successors have written. */
    private void freezeUntilRemoved(Site site, TestCluster cluster, DepositLoad deposits) {
        freeze(site, cluster, "A");
        var successor = NodeApi.of(cluster.node("C"));
        eventually().until(() -> successor.management("/status").path("members").size() == 2);
        deposits.burst(cluster.node("C").url(), ACCOUNTS).join();
        var late = deposits.burst(cluster.node("A").url(), ACCOUNTS);
        cluster.apply(Fault.thaw("A"));
        eventually().until(() -> !cluster.node("A").isAlive());
        late.join();
    }

    /** A node that is frozen with the lock of an SQLite file is killed. */
    private static void freeze(Site site, TestCluster cluster, String name) {
        WriteLock.freeze(
                false, site.file(), () -> cluster.apply(Fault.freeze(name)), () -> cluster.apply(Fault.thaw(name)));
    }

    private void requireEndsInCopy(String export, int wires, List<String> arguments) throws Exception {
        try (var copy = new Site(TestStore.SQLITE, folder.resolve("copy"))) {
            copy.execute("import", export);
            copy.execute("store", "resume");
            var secondRelease = new ArrayList<>(arguments);
            secondRelease.add("--set=" + Giro.SECOND_RELEASE + "=true");
            WireLoad.requireEnds(NodeApi.of(copy.startNodesInThisJvm(1, secondRelease)), wires);
        }
    }
}
