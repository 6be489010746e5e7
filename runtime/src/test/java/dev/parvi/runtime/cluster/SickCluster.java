package dev.parvi.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.membership.FailureDetector;
import dev.parvi.core.membership.FailureTimes;
import dev.parvi.core.membership.Quorums;
import dev.parvi.core.membership.Roster;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Machines with a supervisor each, a matrix of links, and a store, in virtual time and with the settings of the production overlay. Each change of the
 * roster is checked against all leases.
 */
final class SickCluster {
    /** Within this time of a lasting fault, the remaining nodes must serve. */
    static final long SERVED_WITHIN = 30_000;

    private static final long RESTART_MILLIS = 4_000;
    private static final int TRACE_LINES = 60;

    final FailureTimes settings = new FailureTimes(3_000, 6_000, 120_000);
    final EventLoop loop;
    final RosterLog store;
    final Quorums quorums;
    final List<SickMachine> machines;
    final boolean usesLeases;

    /** The machines whose member has lost its place since the cluster was whole, once for each time. */
    final List<SickMachine> lost = new ArrayList<>();

    /** The machines whose process was admitted since the cluster was whole. */
    final List<SickMachine> admitted = new ArrayList<>();

    private final List<String> trace = new ArrayList<>();
    private final List<NodeProcess> processes = new ArrayList<>();
    private List<SickMachine> byAge = List.of();
    private int faults;

    private SickCluster(int size, long seed) {
        loop = new EventLoop(seed, trace);
        loop.allowSteps(Integer.MAX_VALUE);
        store = new RosterLog(loop, this::onRoster);
        quorums = Quorums.of(size / 2 + 1, size);
        usesLeases = size <= 5;
        machines = IntStream.range(0, size)
                .mapToObj(number -> new SickMachine(number, loop))
                .toList();
    }

    /** Runs the script on a cluster that has formed, and whose nodes are no longer new. A failure shows the end of the trace. */
    static void run(int size, long seed, Consumer<SickCluster> script) {
        var cluster = new SickCluster(size, seed);
        cluster.loop.after(0, () -> {
            cluster.form();
            script.accept(cluster);
            cluster.loop.end();
        });
        var violation = cluster.loop.run();
        if (violation == null) return;
        var lines = cluster.trace;
        var end = lines.subList(Math.max(0, lines.size() - TRACE_LINES), lines.size());
        throw new AssertionError(
                size + " nodes, seed " + seed + ": " + violation.getMessage() + "\n" + String.join("\n", end),
                violation.getCause());
    }

    /** The order of the starts, and so the age of the nodes, is independent of their addresses. */
    private void form() {
        machines.forEach(machine -> loop.after(loop.below(2_000), () -> start(machine)));
        awaitWhole();
        loop.sleep(FailureDetector.START_MILLIS);
        byAge = members().get(0).gossip.listening().stream()
                .map(process -> process.machine)
                .toList();
        lost.clear();
        admitted.clear();
        store.writers.clear();
        store.checks = 0;
        trace.clear();
    }

    /** Returns a machine by the age that its process had when the cluster was whole; 0 is the oldest. */
    SickMachine machine(int rank) {
        return byAge.get(rank);
    }

    List<SickMachine> allBut(SickMachine machine) {
        return machines.stream().filter(other -> other != machine).toList();
    }

    NodeProcess process(long id) {
        return processes.get((int) id - 1);
    }

    List<NodeProcess> members() {
        return store.roster().ids().stream().map(this::process).toList();
    }

    private void start(SickMachine machine) {
        if (!machine.hasPower) {
            loop.after(RESTART_MILLIS, () -> start(machine));
            return;
        }
        machine.process = new NodeProcess(processes.size() + 1, machine, this);
        processes.add(machine.process);
    }

    void kill(SickMachine machine) {
        if (machine.process != null) machine.process.end("it is killed");
    }

    void onEnded(NodeProcess process, String reason) {
        loop.trace(() -> process + " ends: " + reason);
        process.machine.process = null;
        if (process.isAdmitted && !store.roster().hasRemoved(process.id)) lost.add(process.machine);
        loop.after(RESTART_MILLIS, () -> start(process.machine));
    }

    void onAdmitted(NodeProcess process) {
        loop.trace(() -> process + " is admitted");
        admitted.add(process.machine);
    }

    private void onRoster(Roster roster) {
        if (!roster.list().getChallenged())
            loop.trace(
                    () -> "roster: " + members() + ", reports: " + roster.list().getRollCallCount());
        for (var process : processes) {
            if (!process.isAlive() || !process.isAdmitted || !roster.hasRemoved(process.id)) continue;
            if (process.membership.isCertain()) loop.fail(process + " holds a lease after its removal");
            if (!process.isCountedAsLost) lost.add(process.machine);
            process.isCountedAsLost = true;
        }
    }

    /** Repeats the two steps until all faults are healed. */
    void alternate(long firstMillis, Runnable first, long secondMillis, Runnable second) {
        var number = faults;
        first.run();
        loop.after(firstMillis, () -> {
            if (number == faults) alternate(secondMillis, second, firstMillis, first);
        });
    }

    void heal() {
        loop.trace(() -> "all faults end");
        faults++;
        machines.forEach(SickMachine::heal);
        store.readMillis = 2;
        store.writeMillis = 10;
    }

    /** Returns whether all entities are served: each listed node runs, may load entities, and reaches the store and all others. */
    boolean serves() {
        var members = members();
        return !members.isEmpty()
                && members.stream()
                        .allMatch(each -> each.isAlive()
                                && each.machine.canWork()
                                && !each.machine.isPaused()
                                && each.gossip.isSettled()
                                && each.view().others().size() == members.size() - 1
                                && each.membership.roster().ids().size() == members.size()
                                && members.stream()
                                        .allMatch(other ->
                                                each.machine.to(other.machine).isSound()));
    }

    /** Returns how long it has taken until all entities are served. */
    long awaitService(long millisMax) {
        return await("all entities are served", millisMax, this::serves);
    }

    void awaitWhole() {
        await("all nodes serve", 200_000, () -> members().size() == machines.size() && serves());
    }

    void requireServiceFor(long millis) {
        for (var end = loop.now() + millis; loop.now() < end; loop.sleep(500))
            assertThat(serves()).as("all entities are still served").isTrue();
    }

    long await(String what, long millisMax, BooleanSupplier condition) {
        var begun = loop.now();
        for (; !condition.getAsBoolean(); loop.sleep(100))
            assertThat(loop.now() - begun).as("milliseconds until " + what).isLessThan(millisMax);
        return loop.now() - begun;
    }
}
