package dev.parvi.evidence;

import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.FaultRun;
import dev.parvi.testkit.harness.NodeChoice;
import dev.parvi.testkit.harness.Sender;
import dev.parvi.testkit.harness.Waits;
import dev.parvi.testkit.history.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A {@link FaultRun} on three nodes that fail one after the other. Each failure begins only after the cluster has recovered from the previous one.
 */
final class MeasuredCluster implements AutoCloseable {
    private static final List<String> NAMES = List.of("A", "B", "C");
    private static final int KEYS = 40;
    /** The minimum number of entities on each node of a balanced cluster. */
    private static final int SHARE_MIN = KEYS / NAMES.size() / 2;

    private static final Pattern LIVE = Pattern.compile("\"live\":(\\d+)");
    private static final Duration CALM = Duration.ofSeconds(3);
    private static final Duration SETTLED_MAX = Duration.ofSeconds(180);

    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final FaultRun run;
    private volatile Supplier<List<TestNode>> targets;
    private int measurements;

    private MeasuredCluster(TestCluster cluster) {
        this.cluster = cluster;
        this.targets = cluster::nodes;
        var nodes =
                NodeChoice.blind(() -> targets.get().stream().map(TestNode::url).toList());
        this.run = new FaultRun(
                cluster, new ClientGroup(nodes, Sender.withoutSignIn().waiting(ANSWER_MAX)));
    }

    static MeasuredCluster start(Path folder, List<String> arguments) {
        return of(TestCluster.start(folder, NAMES.size(), arguments));
    }

    /** @param cluster a cluster of three nodes, which is closed together with this object */
    static MeasuredCluster of(TestCluster cluster) {
        var measuredCluster = new MeasuredCluster(cluster);
        measuredCluster.settle();
        return measuredCluster;
    }

    /**
     * Causes a failure of one node while clients write through the others. Measures the effects for some time, and then repairs the
     * cluster.
     */
    Waits measure(Failure failure, Duration observationTime) throws Exception {
        var victim = cluster.byAge().get(failure.victimByAge());
        var others = NAMES.stream()
                .filter(name -> !name.equals(victim))
                .map(cluster::node)
                .toList();
        try {
            return measure(() -> others, () -> {
                var begun = System.nanoTime();
                failure.of(victim).forEach(cluster::apply);
                pause(observationTime.minusNanos(System.nanoTime() - begun));
            });
        } finally {
            replace(victim);
        }
    }

    /** Restarts all nodes in turn, while clients write through the nodes that report that they are ready. */
    Waits roll() throws Exception {
        try (var ready = new ReadyNodes(cluster)) {
            return measure(ready, () -> {
                for (var name : cluster.byAge()) {
                    cluster.apply(Fault.terminate(name));
                    replace(name);
                }
            });
        }
    }

    /** A request that is still open after the faults counts with its whole wait. */
    private Waits measure(Supplier<List<TestNode>> through, Runnable faults) throws Exception {
        targets = through;
        var deposits = run.add(new DepositLoad(run.clients(), "m" + ++measurements + "-", KEYS));
        deposits.startOneForEach(PERIOD);
        spread();
        run.clients().resetWaits();
        faults.run();
        run.finish(deposits);
        return run.clients().waits();
    }

    /** Checks the deposits of all measurements. */
    Verdict judge() throws Exception {
        return run.judge(new Account());
    }

    private void replace(String name) {
        cluster.apply(Fault.kill(name));
        if (Fault.heal().needs().missing().isEmpty()) cluster.apply(Fault.heal());
        cluster.apply(Fault.restart(name));
        settle();
    }

    /** Waits until each node reports all nodes as members. */
    private void settle() {
        await("the cluster did not recover", MeasuredCluster::seesAll);
    }

    /** Waits until the active entities are balanced among the nodes, and then for a short pause. */
    private void spread() {
        await("a node has too few entities", MeasuredCluster::hasItsShare);
        pause(CALM);
    }

    private void await(String failure, Predicate<TestNode> condition) {
        var until = System.nanoTime() + SETTLED_MAX.toNanos();
        while (!cluster.nodes().stream().allMatch(condition)) {
            if (System.nanoTime() > until) throw new IllegalStateException(failure);
            pause(Duration.ofMillis(100));
        }
    }

    private static boolean hasItsShare(TestNode node) {
        var live = LIVE.matcher(status(node));
        return live.find() && Integer.parseInt(live.group(1)) >= SHARE_MIN;
    }

    private static boolean seesAll(TestNode node) {
        return status(node).split("\"state\":\"Up\"", -1).length - 1 == NAMES.size();
    }

    private static String status(TestNode node) {
        try {
            return TestNode.send("GET", node.managementUrl() + "/status", "").body();
        } catch (IOException noAnswer) {
            return "";
        }
    }

    private static void pause(Duration time) {
        if (time.isNegative()) return;
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        run.close();
        cluster.close();
    }
}
