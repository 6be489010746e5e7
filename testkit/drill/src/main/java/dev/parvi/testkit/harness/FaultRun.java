package dev.parvi.testkit.harness;

import dev.parvi.entity.Entity;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.TestLimits;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.history.Journal;
import dev.parvi.testkit.history.Judge;
import dev.parvi.testkit.history.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Takes a cluster through faults while workloads use it, and judges what their clients saw. For use by one thread. */
public final class FaultRun implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final TestCluster cluster;
    private final ClientGroup clients;
    private final List<Workload> running = new ArrayList<>();
    private final List<Workload> finished = new ArrayList<>();

    public FaultRun(TestCluster cluster, ClientGroup clients) {
        this.cluster = cluster;
        this.clients = clients;
    }

    /** Returns a run whose clients reach all running nodes through a load balancer. Closing it leaves the cluster running. */
    public static FaultRun on(TestCluster cluster) {
        var nodes = NodeChoice.balanced(() -> NodeChoice.running(cluster.nodes()));
        return new FaultRun(cluster, new ClientGroup(nodes, Sender.withoutSignIn()));
    }

    /** Returns a run with {@link DepositLoad}, after their first progress. */
    public static FaultRun withDeposits(TestCluster cluster, int clients, int accounts) throws Exception {
        var run = on(cluster);
        try {
            run.add(new DepositLoad(run.clients, accounts)).startClients(clients);
            run.awaitProgress();
            return run;
        } catch (Exception | AssertionError failure) {
            run.close();
            throw failure;
        }
    }

    public ClientGroup clients() {
        return clients;
    }

    public <T extends Workload> T add(T workload) {
        running.add(workload);
        return workload;
    }

    /** Applies the faults one after the other, and then waits for progress. */
    public void apply(Fault... faults) throws Exception {
        for (var fault : faults) cluster.apply(fault);
        awaitProgress();
    }

    /** Waits until each workload has reached its next goal. Throws the failure of a client at once. */
    public void awaitProgress() throws Exception {
        var goals = new LinkedHashMap<Workload, Callable<Boolean>>();
        for (var workload : running) goals.put(workload, workload.nextGoal());
        for (var goal : goals.entrySet()) await(goal.getKey(), goal.getValue());
    }

    private void await(Workload workload, Callable<Boolean> goal) throws Exception {
        var name = workload.getClass().getSimpleName();
        var begun = System.nanoTime();
        while (!goal.call()) {
            running.forEach(Workload::throwFailureOfClient);
            if (System.nanoTime() - begun > TestLimits.WAIT_MAX.toNanos())
                throw new AssertionError(name + " makes no progress: " + clients.waits());
            Thread.sleep(POLL_INTERVAL);
        }
        cluster.note(name + " has made progress");
    }

    /** Lets no client begin a further request. Open commands are still retried. */
    public void stop() {
        running.forEach(Workload::stop);
        clients.nodes().clearFailures();
    }

    /**
     * Stops all workloads, and waits until their commands have an outcome.
     *
     * @param limit the time after which the clients give up, so that their commands count as undecided
     * @param meanwhile called repeatedly, for example to start nodes that have ended
     */
    public void awaitOutcomes(Duration limit, Repair meanwhile) throws InterruptedException {
        awaitOutcomes(running, limit, meanwhile);
    }

    private void awaitOutcomes(List<Workload> workloads, Duration limit, Repair meanwhile) throws InterruptedException {
        workloads.forEach(Workload::stop);
        clients.nodes().clearFailures();
        var begun = System.nanoTime();
        while (workloads.stream().anyMatch(Workload::isBusy)) {
            if (System.nanoTime() - begun > limit.toNanos()) clients.giveUp();
            meanwhile.run();
            Thread.sleep(POLL_INTERVAL);
        }
        workloads.forEach(Workload::throwFailureOfClient);
    }

    /** Stops and checks these workloads, while the others continue. */
    public void finish(Workload... workloads) throws Exception {
        awaitOutcomes(List.of(workloads), TestLimits.WAIT_MAX, () -> {});
        for (var workload : workloads) {
            workload.check();
            workload.close();
            running.remove(workload);
            finished.add(workload);
        }
    }

    /**
     * Finishes all workloads, and compares the history with the cluster's store.
     *
     * @param entities the code that must be able to replay the stored events
     */
    public Verdict judge(Entity<?, ?>... entities) throws Exception {
        finish(running.toArray(Workload[]::new));
        try (var store = EventStore.open(cluster.settings())) {
            return judge(Judge.of(entities), Journal.of(store));
        }
    }

    /** Compares the history with a journal, with the checkers of the judge and of the workloads. All commands must have ended. */
    public Verdict judge(Judge judge, Journal journal) {
        for (var workload : workloads()) for (var checker : workload.checkers()) judge = judge.with(checker);
        return judge.judge(clients.history(), journal);
    }

    private List<Workload> workloads() {
        return Stream.concat(finished.stream(), running.stream()).toList();
    }

    @Override
    public void close() {
        clients.giveUp();
        running.forEach(Workload::close);
    }

    /** Repairs the cluster while a run waits. */
    public interface Repair {
        void run() throws InterruptedException;
    }
}
