package dev.parvi.testkit.cluster;

import com.typesafe.config.Config;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.Link;
import dev.parvi.testkit.NodeNetwork;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * A cluster of nodes with one store, each in its own JVM or all in this one, with the faults that are applied to it. {@link ClusterTest}
 * provides one to a test. Apply faults from one thread; all other methods are thread-safe.
 */
public final class TestCluster implements AutoCloseable {
    /** Nodes are named by single letters. */
    static final int NODES_MAX = 26;

    private static final int LINES_SHOWN = 200;

    private final Path folder;
    private final NodeArguments arguments;
    private final LoopbackNetwork loopback = LoopbackNetwork.create();
    private final @Nullable OneJvm oneJvm;
    private final NodeNetwork network;
    private final CpuQuota cpu = CpuQuota.create();
    private final TimeLine timeLine = new TimeLine();
    private final @Nullable StoreServer store;
    private final @Nullable DiskMount disk;
    private final @Nullable NodeClocks clocks;
    private final @Nullable StoreLinks storeLinks;
    private final @Nullable LogPipes logPipes;
    private volatile Map<String, TestNode> nodes = Map.of();

    private TestCluster(
            Path folder, List<String> more, @Nullable StoreServer store, Set<Needs> needs, @Nullable OneJvm oneJvm) {
        this.folder = folder;
        this.oneJvm = oneJvm;
        this.network = oneJvm == null ? loopback : oneJvm.network();
        this.arguments = new NodeArguments(more);
        this.store = store;
        this.disk = needs.contains(Needs.DISK) ? DiskMount.on(dataIn(folder)) : null;
        this.clocks = needs.contains(Needs.CLOCK) ? new NodeClocks(folder) : null;
        this.storeLinks = needs.contains(Needs.STORE_LINKS) ? new StoreLinks() : null;
        this.logPipes = needs.contains(Needs.LOG_PIPES) ? new LogPipes(folder) : null;
    }

    /**
     * Starts nodes, all at once, and returns when they are ready.
     *
     * <p>If a node does not become ready, the exception contains the logs of all nodes.
     *
     * @param folder the folder for the nodes' data and logs
     * @param nodes the number of nodes, 1 to {@value #NODES_MAX}
     * @param arguments further arguments of {@code parvi run} for each node, such as {@code --store} and a URL
     */
    public static TestCluster start(Path folder, int nodes, List<String> arguments) {
        return start(folder, nodes, arguments, Set.of());
    }

    /**
     * Starts nodes whose disk or clocks can be made to fail. If the machine does not support that, it throws the exception with which JUnit
     * skips a test.
     *
     * @param folder the folder for the nodes' logs, and for their data unless they have their own disk
     * @param needs the requirements of the faults to be applied. With {@link Needs#DISK}, the nodes' data is in {@link #dataIn}
     */
    public static TestCluster start(Path folder, int nodes, List<String> arguments, Set<Needs> needs) {
        return prepared(folder, arguments, null, needs).started(nodes);
    }

    /**
     * Starts nodes on a store with its own server, to which faults can be applied. The server is closed with the cluster, even if the
     * cluster does not start.
     */
    public static TestCluster start(
            Path folder, int nodes, StoreServer store, List<String> arguments, Set<Needs> needs) {
        var all = new ArrayList<>(StoreTables.arguments(store.settings()));
        all.addAll(arguments);
        return prepared(folder, all, store, needs).started(nodes);
    }

    private static TestCluster prepared(
            Path folder, List<String> arguments, @Nullable StoreServer store, Set<Needs> needs) {
        for (var each : needs) {
            var missing = each.missing();
            if (!missing.isEmpty()) throw new TestAbortedException("skipped, not passed: it needs " + missing);
        }
        return new TestCluster(folder, arguments, store, needs, null);
    }

    /**
     * Starts nodes in this JVM, all at once, and returns when they are ready. Nodes can stop, start, join, leave, be partitioned and lose
     * their store, as processes can; other faults throw an {@link IllegalStateException}.
     *
     * @param arguments further arguments of {@code parvi run} for each node
     */
    public static TestCluster startInOneJvm(Path folder, int nodes, List<String> arguments) {
        return startInOneJvm(folder, nodes, arguments, List.of());
    }

    /**
     * Starts nodes in this JVM with test doubles.
     *
     * @param doubles entities, consumers and Kafka handlers, as {@link TestDouble} describes them
     */
    public static TestCluster startInOneJvm(Path folder, int nodes, List<String> arguments, List<?> doubles) {
        return startInOneJvm(folder, nodes, null, arguments, doubles);
    }

    static TestCluster startInOneJvm(
            Path folder, int nodes, @Nullable StoreServer store, List<String> arguments, List<?> doubles) {
        var all = new ArrayList<>(store == null ? List.<String>of() : StoreTables.arguments(store.settings()));
        all.addAll(arguments);
        return new TestCluster(folder, all, store, Set.of(), new OneJvm(folder, doubles)).started(nodes);
    }

    private TestCluster started(int count) {
        try {
            if (count < 1 || count > NODES_MAX)
                throw new IllegalArgumentException("a cluster has 1 to " + NODES_MAX + " nodes, not " + count);
            startAll(names(count));
            return this;
        } catch (RuntimeException failure) {
            explain(failure);
            close();
            throw failure;
        }
    }

    /** Returns the names of the nodes in a cluster of this size. */
    public static List<String> names(int nodes) {
        return IntStream.range(0, nodes)
                .mapToObj(n -> String.valueOf((char) ('A' + n)))
                .toList();
    }

    private void startAll(List<String> names) {
        for (var name : names) {
            var started = new TreeMap<>(nodes);
            started.put(name, start(name));
            nodes = started;
        }
        for (var name : names) node(name).awaitReady();
        note("ready: " + String.join(", ", nodes.keySet()));
    }

    private TestNode start(String name) {
        if (oneJvm != null) return oneJvm.start(name, arguments.forStartOf(name));
        var environment = clocks == null ? Map.<String, String>of() : clocks.environmentOf(name);
        var launcher = new ArrayList<String>();
        if (logPipes != null) launcher.addAll(logPipes.launcherOf(name));
        if (storeLinks != null) launcher.addAll(storeLinks.launcherOf(name));
        return ProcessNode.start(
                launcher,
                ProcessNode.Jvm.own(ProcessNode.SMALL_JVM),
                environment,
                data(),
                folder,
                arguments.forStartOf(name, loopback.hostOf(name)));
    }

    private Path data() {
        return disk == null ? folder : disk.folder();
    }

    /**
     * Returns the settings that all nodes get at their next start, with which a judge can open their store.
     *
     * @hidden
     */
    public Config settings() {
        var all = new ArrayList<>(List.of("--data", data().toString()));
        all.addAll(arguments.current());
        return Parvi.settingsOfRun(all).effective();
    }

    /** Returns the folder for the data of nodes with their own disk. It exists until the cluster is closed. */
    public static Path dataIn(Path folder) {
        return folder.resolve("disk");
    }

    /** Returns the node of this name in its latest run. */
    public TestNode node(String name) {
        var node = nodes.get(name);
        if (node != null) return node;
        throw new IllegalArgumentException(
                "there is no node " + name + "; there is " + String.join(", ", nodes.keySet()));
    }

    /** Returns the node as a process. Throws an {@link IllegalStateException} if the nodes run in this JVM. */
    public ProcessNode process(String name) {
        if (node(name) instanceof ProcessNode process) return process;
        throw new IllegalStateException("node " + name + " is not a process: it runs in the JVM of the test");
    }

    /** Returns all nodes in the order of their names, including those that have stopped. */
    public List<TestNode> nodes() {
        return List.copyOf(nodes.values());
    }

    /**
     * Returns the names of the running nodes, the oldest first. The oldest runs the shard coordinators, and may be any of the nodes that have
     * started together. Waits until all running nodes report each other as members, and throws an {@link IllegalStateException} if they do
     * not, as while one is frozen or cut off.
     */
    public List<String> byAge() {
        var begun = System.nanoTime();
        while (System.nanoTime() - begun < TestNode.START_MAX.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            var names = NodeAges.agreed(nodes);
            if (names.isPresent()) return names.get();
            pause(Duration.ofMillis(100));
        }
        throw new IllegalStateException("the running nodes do not report the same members in /status");
    }

    /** Returns the client URL of a random node whose process is alive. */
    public String url() {
        var alive = nodes.values().stream().filter(TestNode::isAlive).toList();
        if (alive.isEmpty()) throw new IllegalStateException("no node of the cluster runs");
        return alive.get(ThreadLocalRandom.current().nextInt(alive.size())).url();
    }

    /**
     * Applies a fault and adds it to the time line. If the machine does not support the fault, it throws the exception with which JUnit
     * skips a test. Throws an {@link IllegalArgumentException} if there is no such node, and an {@link IllegalStateException} if the fault
     * needs a store server that belongs to this cluster alone, or nodes that are processes.
     */
    public void apply(Fault fault) {
        if (oneJvm != null && !fault.needs().isMetInOneJvm())
            throw new IllegalStateException(
                    "\"" + fault + "\" requires nodes that are processes, but these run in the JVM of the"
                            + " test: remove inOneJvm from @ClusterTest");
        var missing = oneJvm == null ? fault.needs().missing() : "";
        if (!missing.isEmpty())
            throw new TestAbortedException("skipped, not passed: \"" + fault + "\" needs " + missing);
        note(fault.toString());
        fault.applyTo(this);
    }

    /**
     * Changes settings, as for {@code parvi run --set}. Each node gets them at its next start, for which it uses new ports and a new log
     * file. Call it from the thread that applies faults.
     */
    public void set(Map<String, String> settings) {
        note("set " + new TreeMap<>(settings));
        arguments.set(settings, nodes.keySet());
    }

    /** Adds a line to the time line. */
    public void note(String what) {
        timeLine.note(what);
    }

    /** Returns the last {@code linesMax} lines of the notes and of the nodes' logs, merged by time. */
    public String timeLine(int linesMax) {
        return timeLine.read(nodes, linesMax);
    }

    /** Adds the time line to the failure of a test. */
    void explain(Throwable failure) {
        failure.addSuppressed(
                new TimeLineOfFailure(this + ", data and logs in " + folder + ", " + timeLine(LINES_SHOWN)));
    }

    /**
     * Stops all nodes at once, removes faults of the network and CPU limits, closes the cluster's own store server, and unmounts the nodes'
     * disk.
     */
    @Override
    public void close() {
        try {
            if (oneJvm != null) oneJvm.close();
        } finally {
            closeProcesses();
        }
    }

    private void closeProcesses() {
        loopback.close();
        if (storeLinks != null) storeLinks.close();
        if (logPipes != null) logPipes.close();
        nodes.values().forEach(TestNode::close);
        cpu.close();
        if (clocks != null) clocks.close();
        if (disk != null) disk.close();
        if (store != null) store.close();
    }

    /** Returns the cluster's own store server. */
    StoreServer store() {
        if (store != null) return store;
        throw new IllegalStateException(
                "this cluster has no store server of its own (a file has none, and others are shared): use"
                        + " @ClusterTest(store = TestStore.POSTGRES, ownStore = true), or pass a StoreServer to TestCluster.start");
    }

    void add(List<String> names) {
        for (var name : names) {
            if (!name.matches("[A-Z]"))
                throw new IllegalArgumentException("a node is named by a capital letter, not \"" + name + '"');
            var before = nodes.get(name);
            if (before != null && before.isAlive())
                throw new IllegalArgumentException("node " + name + " already exists");
        }
        startAll(names);
    }

    void restart(List<String> names) {
        names.forEach(this::node);
        for (var name : names) {
            var restarted = new TreeMap<>(nodes);
            restarted.put(name, startAgain(name));
            nodes = restarted;
        }
        for (var name : names) node(name).awaitReady();
    }

    private TestNode startAgain(String name) {
        if (!arguments.haveChangedFor(name)) return node(name).restart();
        node(name).kill();
        return start(name);
    }

    void cut(Collection<Link> links) {
        links.forEach(this::requireNodes);
        network.cut(links);
    }

    void lose(Link link, double share) {
        requireNodes(link);
        network.lose(link, share);
    }

    void flap(Collection<Link> links, int times, Duration period) {
        links.forEach(this::requireNodes);
        for (var n = 0; n < times && !Thread.currentThread().isInterrupted(); n++) {
            network.cut(links);
            pause(period.dividedBy(2));
            network.mend(links);
            pause(period.dividedBy(2));
        }
    }

    void treat(Link link, BiConsumer<LoopbackNetwork, Link> action) {
        requireNodes(link);
        action.accept(loopback, link);
    }

    void cutStore(String name) {
        storeLinks(name).cut(name, arguments.current());
    }

    void delayStore(String name, Duration each) {
        storeLinks(name).delay(name, arguments.current(), each);
    }

    LogPipes logPipes(String name) {
        node(name);
        if (logPipes == null)
            throw new IllegalStateException("this cluster was not started for blocked logs: add Needs.LOG_PIPES");
        return logPipes;
    }

    private StoreLinks storeLinks(String name) {
        node(name);
        if (storeLinks == null)
            throw new IllegalStateException(
                    "this cluster was not started for cuts of the store: add Needs.STORE_LINKS");
        return storeLinks;
    }

    void heal() {
        network.heal();
        if (storeLinks != null) storeLinks.heal();
        var lost = loopback.overflowed();
        if (lost > 0) note(lost + " packets were lost so far because the queue was full");
    }

    void starve(String name, double share) {
        cpu.limit(name, process(name).pid(), share);
    }

    void feed(String name) {
        node(name);
        cpu.lift(name);
    }

    void fillDisk() {
        disk().fill();
    }

    void clearDisk() {
        disk().clear();
    }

    void failDisk() {
        disk().fail();
    }

    void slowDisk(Duration each) {
        disk().slowDown(each);
    }

    void mendDisk() {
        if (disk().isFailing()) nodes.values().forEach(TestNode::kill);
        disk().mend();
    }

    /** The disk stops answering first: a node that waits for it must not acknowledge a command while another node is killed. */
    void losePower() {
        disk().hold();
        for (var name : nodes.keySet()) ProcessHandle.of(process(name).pid()).ifPresent(ProcessHandle::destroyForcibly);
        disk().cutPower();
        nodes.values().forEach(TestNode::kill);
        disk().powerOn();
    }

    /** Returns the clocks, which include the one of this node. */
    NodeClocks clocks(String name) {
        node(name);
        if (clocks != null) return clocks;
        throw new IllegalStateException("this cluster was not started for faults of the clock: add Needs.CLOCK");
    }

    void exhaustHeap(String name) {
        try {
            HeapAgent.exhaust(process(name).pid(), folder);
        } catch (IOException failure) {
            if (node(name).isAlive()) throw new UncheckedIOException("cannot fill the heap of " + name, failure);
        }
    }

    private DiskMount disk() {
        if (disk != null) return disk;
        throw new IllegalStateException("this cluster was not started for faults of the disk: add Needs.DISK");
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void requireNodes(Link link) {
        node(link.from());
        node(link.to());
    }

    @Override
    public String toString() {
        return "cluster of " + String.join(", ", nodes.keySet());
    }
}
