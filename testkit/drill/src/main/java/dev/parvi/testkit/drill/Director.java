package dev.parvi.testkit.drill;

import dev.parvi.runtime.config.StartFailure;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;

/**
 * Executes a schedule and restarts nodes as a StatefulSet does: a node that ended on its own, as it should after a partition or a freeze,
 * starts again after the episode. Each episode begins with all nodes up. For use by one thread.
 */
final class Director {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** These limits only turn a node that never starts into a failure. A starved one may give up its start, and gets another. */
    private static final Duration READY_MAX = Duration.ofMinutes(15);

    private static final int STARTS_MAX = 10;
    private static final Duration FULL_HEAP_MAX = Duration.ofMinutes(3);

    /** A fault may still end a node this long after its repair: on SQLite, the others kill a removed node that holds the lock. */
    private static final Duration AFTERMATH = Duration.ofSeconds(10);

    private final TestCluster cluster;
    private final List<String> names;
    private final DrillLog log;
    private final DrillOperator operator;
    private final RandomRequests workload;
    private final Set<String> down = ConcurrentHashMap.newKeySet();

    /** The repairs of the faults that are active. */
    private final Set<Fault> undos = new LinkedHashSet<>();

    private final Set<String> failures = new CopyOnWriteArraySet<>();
    private final List<String> crashes = new CopyOnWriteArrayList<>();
    /** The nodes that do not start. Nothing waits for them again. */
    private final Set<String> givenUp = new TreeSet<>();

    private boolean hasFailedDisk;
    private Duration late = Duration.ZERO;
    private Duration broken = Duration.ZERO;
    private volatile boolean isStopped;
    private volatile boolean isInEpisode;
    private volatile Duration calmAt = Duration.ZERO;

    Director(TestCluster cluster, int count, DrillLog log, DrillOperator operator, RandomRequests workload) {
        this.operator = operator;
        this.cluster = cluster;
        this.names = TestCluster.names(count);
        this.log = log;
        this.workload = workload;
    }

    /** Ends the drill early. Waiting methods return soon afterwards. */
    void stop() {
        isStopped = true;
    }

    /** Returns a sentence for each node that did not recover as it should, and for each task of the operator that failed. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns a sentence for each node that ended during its start, or during a fault that need not end it. */
    List<String> crashes() {
        return List.copyOf(crashes);
    }

    /**
     * Executes the episodes that fit into the time. If nodes take longer than expected, all later steps are delayed by as much. An episode
     * that would begin after the end is skipped.
     *
     * @return the number of episodes that were completed
     */
    int play(FaultSchedule schedule, Duration end) throws InterruptedException {
        var played = 0;
        for (var episode : schedule.episodes()) {
            if (!awaitBegin(episode) || log.elapsed().compareTo(end) > 0) break;
            play(episode);
            if (isStopped) break;
            played++;
        }
        waitUntil(end, true);
        return played;
    }

    private void play(Episode episode) throws InterruptedException {
        var begun = log.elapsed();
        isInEpisode = true;
        for (var step : episode.steps()) {
            if (!waitUntil(step.at().plus(late), false)) break;
            late = max(late, log.elapsed().minus(step.at()));
            if (step instanceof Episode.FaultStep failing) apply(failing.fault());
            else if (step instanceof Episode.TaskStep planned) perform(planned.task(), planned.seed());
            else if (step instanceof Episode.ServiceCheck check) checkService(episode.kind(), check.sick());
        }
        calmAt = log.elapsed().plus(AFTERMATH);
        isInEpisode = false;
        broken = broken.plus(log.elapsed().minus(begun));
    }

    private void checkService(FaultKind kind, List<String> sick) throws InterruptedException {
        var begun = log.elapsed();
        var longest = Duration.ZERO;
        while (log.elapsed().minus(begun).compareTo(LastingFault.OBSERVED) < 0) {
            if (!waitUntil(log.elapsed().plus(POLL_INTERVAL), false)) return;
            var waited = List.of(
                    workload.clients().counts().currentWait(), log.elapsed().minus(begun));
            longest = max(longest, Collections.min(waited));
        }
        failures.addAll(LastingFault.violations(kind, sick, down, longest));
    }

    /** Returns the total time with faults, from the first fault of each episode to its last repair. */
    Duration broken() {
        return broken;
    }

    /**
     * Waits for the start of the episode, and for the minimum calm if the last repair took longer than planned. Returns false if the drill
     * is to end early.
     */
    private boolean awaitBegin(Episode episode) throws InterruptedException {
        var begin = episode.begin().plus(late);
        var isLate = log.elapsed().compareTo(begin) > 0;
        if (!waitUntil(begin, true)) return false;
        settle();
        return !isLate || waitUntil(log.elapsed().plus(FaultSchedule.CALM_MIN), true);
    }

    /** Repairs all active faults and waits until all nodes are ready. */
    void repair() throws InterruptedException {
        for (var undo : List.copyOf(undos)) apply(undo);
        settle();
    }

    private void perform(DrillOperator.Task task, long seed) throws InterruptedException {
        try {
            operator.perform(task, seed);
        } catch (IllegalStateException | UncheckedIOException failure) {
            failures.add(task.name().toLowerCase(Locale.ROOT) + ": " + firstLine(failure));
        }
    }

    /** Detects nodes that ended on their own. Thread-safe. */
    void detectExits() {
        for (var name : names) {
            if (cluster.node(name).isAlive() || !down.add(name)) continue;
            var code = cluster.node(name).exitCode();
            var why = code == 0 && isStopped ? ": it received a signal to stop, such as Ctrl-C in a terminal" : "";
            log.note(DrillLog.Type.EXITED, name, name + " ended on its own, with exit code " + code + why);
            if (why.isEmpty()) judgeExit(name, code);
        }
    }

    /** A node may learn of its removal long after the repair. */
    private void judgeExit(String name, int code) {
        if (code == StartFailure.Exit.REMOVED.code()) return;
        if (isInEpisode || isStopped || log.elapsed().compareTo(calmAt) < 0) crashes.add(exitOf(name, code) + ".");
        else failures.add(exitOf(name, code) + " without a fault");
    }

    private String exitOf(String name, int code) {
        return name + " ended at " + DrillLog.clock(log.elapsed()) + " with exit code " + code;
    }

    /** The heap fills in the background. A restart before the exit would hide a node that hangs. */
    private void awaitFullHeap(String name) throws InterruptedException {
        var node = cluster.node(name);
        var until = log.elapsed().plus(FULL_HEAP_MAX);
        while (node.isAlive() && !isStopped && log.elapsed().compareTo(until) < 0)
            Thread.sleep(POLL_INTERVAL.toMillis());
        if (!node.isAlive())
            log.note(DrillLog.Type.EXITED, name, name + " ended on its own, with exit code " + node.exitCode());
        else if (!isStopped) failures.add(name + " did not end although its heap was full");
    }

    /** Detects nodes that ended on their own and starts them again. */
    void restartExited() throws InterruptedException {
        detectExits();
        var wanted = new TreeSet<>(down);
        wanted.removeAll(givenUp);
        if (!wanted.isEmpty()) start(wanted);
    }

    private void settle() throws InterruptedException {
        restartExited();
        var until = System.nanoTime() + READY_MAX.toNanos();
        for (var name : names) {
            while (!givenUp.contains(name) && !isReady(name)) {
                if (System.nanoTime() > until) {
                    failures.add(name + " was not ready " + READY_MAX.toMinutes() + " minutes after the repair");
                    givenUp.add(name);
                    return;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
                restartExited();
            }
        }
    }

    private boolean isReady(String name) {
        try {
            return TestNode.send("GET", cluster.node(name).managementUrl() + "/ready", "")
                            .statusCode()
                    == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    private void start(Set<String> wanted) throws InterruptedException {
        start(wanted, Fault.restart(new TreeSet<>(wanted).toArray(String[]::new)));
    }

    /** Applies a fault that starts these nodes, and waits until they are ready. Only those that have ended are started again. */
    private void start(Set<String> wanted, Fault first) throws InterruptedException {
        var begun = System.nanoTime();
        var missing = new TreeSet<>(wanted);
        var starts = 1;
        launch(first);
        while (starts <= STARTS_MAX && System.nanoTime() - begun < READY_MAX.toNanos()) {
            for (var name : List.copyOf(missing))
                if (isReady(name) && missing.remove(name)) noteReady(names.contains(name) ? name : "", name, begun);
            if (missing.isEmpty()) break;
            var ended = missing.stream()
                    .filter(name -> !cluster.node(name).isAlive())
                    .toArray(String[]::new);
            for (var name : ended) crashes.add(exitOf(name, cluster.node(name).exitCode()) + " during its start.");
            if (ended.length == 0) Thread.sleep(POLL_INTERVAL.toMillis());
            else if (++starts <= STARTS_MAX) launch(Fault.restart(ended));
        }
        for (var name : missing) failures.add(name + " does not start");
        givenUp.addAll(missing);
        down.removeAll(wanted);
    }

    private void launch(Fault fault) {
        log.fault(fault.toString());
        try {
            cluster.apply(fault);
        } catch (IllegalStateException unready) {
            log.note("", "not all nodes have started: " + firstLine(unready));
        }
    }

    private void noteReady(String lane, String what, long begun) {
        var seconds = (System.nanoTime() - begun) / 1e9;
        log.note(
                DrillLog.Type.READY,
                lane,
                String.format(Locale.ROOT, "%s is ready, %.1f s after its start", what, seconds));
    }

    private void apply(Fault fault) throws InterruptedException {
        var started = started(fault);
        if (!started.isEmpty()) {
            start(started, fault);
            if (!names.containsAll(started)) fault.undo().ifPresent(undos::add);
            return;
        }
        for (var added : nodesOf("remove", fault))
            if (!cluster.node(added).isAlive())
                judgeExit(added, cluster.node(added).exitCode());
        var thawed = nodeOf(Fault::thaw, fault);
        if (thawed.isPresent()) {
            sendBurst(thawed.get());
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        log.fault(fault.toString());
        // Marked before the fault is applied, so that {@link #detectExits} does not report a node that ended on its
        // own.
        nodeOf(Fault::kill, fault).or(() -> nodeOf(Fault::terminate, fault)).ifPresent(down::add);
        var exhausted = nodeOf(Fault::exhaustHeap, fault);
        exhausted.ifPresent(down::add);
        if (stopsAllNodes(fault)) down.addAll(names);
        var begun = System.nanoTime();
        try {
            cluster.apply(fault);
        } catch (IllegalStateException unready) {
            failures.add(fault + ": " + firstLine(unready));
        }
        if (exhausted.isPresent()) awaitFullHeap(exhausted.get());
        if (fault.equals(Fault.startStore())) noteReady("store", "the store", begun);
        nodeOf(Fault::freeze, fault).ifPresent(this::sendBurst);
        if (fault.equals(Fault.failDisk())) hasFailedDisk = true;
        if (fault.equals(Fault.mendDisk())) hasFailedDisk = false;
        undos.remove(fault);
        // Nodes that are down are all started together: a single one may have to wait for the others.
        fault.undo().filter(undo -> started(undo).isEmpty()).ifPresent(undos::add);
    }

    private void sendBurst(String name) {
        workload.sendBurst(cluster.node(name));
    }

    /** A power loss ends all nodes. So does the repair of a failed disk, because it is mounted again. */
    private boolean stopsAllNodes(Fault fault) {
        return fault.equals(Fault.losePower()) || fault.equals(Fault.mendDisk()) && hasFailedDisk;
    }

    /** Returns the node that a fault of this kind affects, if the fault is of this kind. */
    private Optional<String> nodeOf(Function<String, Fault> kind, Fault fault) {
        return names.stream().filter(name -> kind.apply(name).equals(fault)).findFirst();
    }

    private static Set<String> started(Fault fault) {
        return nodesOf("restart|add", fault);
    }

    private static Set<String> nodesOf(String verbs, Fault fault) {
        var words = List.of(fault.toString().split(" "));
        return words.get(0).matches(verbs) ? Set.copyOf(words.subList(1, words.size())) : Set.of();
    }

    /** Returns false if the drill is to end early. */
    private boolean waitUntil(Duration at, boolean startsNodes) throws InterruptedException {
        while (!isStopped && log.elapsed().compareTo(at) < 0) {
            if (startsNodes) restartExited();
            else detectExits();
            var left = at.minus(log.elapsed());
            Thread.sleep(Math.max(1, Math.min(POLL_INTERVAL.toMillis(), left.toMillis())));
        }
        return !isStopped;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static String firstLine(Throwable failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
