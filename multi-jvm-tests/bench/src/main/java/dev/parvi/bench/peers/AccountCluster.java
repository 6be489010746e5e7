package dev.parvi.bench.peers;

import dev.parvi.bench.meters.Meters;
import dev.parvi.entity.Entity;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.TestNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three nodes with accounts, either Parvi with all its samples or {@link PlainPekko}. All JVMs have the same options, but an installation may add its cache of classes. */
public final class AccountCluster implements AutoCloseable {
    public static final int NODES = 3;

    private static final String OUTBOUND = "pekko.remote.artery.advanced.tcp.outbound-client-hostname=";

    private static final List<String> PARVI_SUSPENDED = List.of(
            "parvi.sharding.passivate-after=2h",
            "parvi.node.failure.acceptable-pause=1h",
            "parvi.node.failure.stable-after=1h",
            "parvi.node.failure.unstable-after=3h");

    /** By default, the projection would be up to eight seconds behind, and do its work after the turn. */
    private static final List<String> PEKKO_SUSPENDED = List.of(
            "-Dpekko.cluster.failure-detector.acceptable-heartbeat-pause=1h",
            "-Dpekko.cluster.sharding.passivation.default-idle-strategy.idle-entity.timeout=2h",
            "-Ddatastax-java-driver.advanced.heartbeat.interval=2h",
            "-Dpekko.persistence.cassandra.events-by-tag.eventual-consistency-delay=200ms",
            "-Dpekko.persistence.cassandra.query.refresh-interval=500ms");

    private final Processes processes;
    private final ClusterStore store;
    private final List<Integer> ports = freePorts();
    private IntFunction<List<String>> launchers = node -> List.of();
    private boolean isApart;
    private boolean takesTurns;

    public AccountCluster(Path folder, ClusterStore store) throws IOException {
        this.processes = new Processes(Files.createDirectories(folder));
        this.store = store;
    }

    /**
     * Lets the nodes start as if on separate machines: each has its own address and folder, and the timeouts of the production overlay.
     *
     * @param launcher returns the command that starts the JVM of a node
     */
    public void keepApart(IntFunction<List<String>> launcher) {
        launchers = launcher;
        isApart = true;
    }

    /** Lets the nodes start apart and with both compilers, and with timeouts that allow {@link #suspend}. On Cassandra, Pekko then runs its projection. */
    public void takeTurns() {
        isApart = true;
        takesTurns = true;
    }

    /** Stops the nodes, so that they take no CPU time from the turn of another cluster. */
    public void suspend() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        var pids = nodes().stream().map(node -> " " + node.pid()).collect(Collectors.joining());
        try {
            new ProcessBuilder("sh", "-c", "kill -s " + name + pids)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns the address of a node that is kept apart. */
    public static String hostOf(int node) {
        return "127.0.1." + (node + 1);
    }

    /** @param classPath has the release and its samples */
    public void startParvi(String classPath) throws IOException, InterruptedException {
        var all = isApart ? classPath + File.pathSeparator + greedyEntity() : classPath;
        startParvi(node -> java(node, List.of("-cp", all, Parvi.class.getName())), List.of());
    }

    /** Starts the nodes with the launcher and the samples of an installation. */
    public void startInstalled(Path home, List<String> options) throws IOException, InterruptedException {
        var command = List.of(
                "env",
                "PARVI_JAVA_OPTS=" + Processes.JVM.get(0),
                home.resolve("bin/parvi").toString());
        var samples = Stream.of("--entities=" + home.resolve("samples"));
        startParvi(node -> command, Stream.concat(samples, options.stream()).toList());
    }

    private void startParvi(IntFunction<List<String>> command, List<String> options)
            throws IOException, InterruptedException {
        var management = freePorts();
        for (var n = 0; n < NODES; n++) {
            var arguments = new ArrayList<>(command.apply(n));
            arguments.addAll(List.of(
                    "run",
                    "--port",
                    "" + ports.get(n),
                    "--management-port",
                    "" + management.get(n),
                    "--data",
                    processes.folder(isApart ? "data" + n : "data").toString(),
                    "--set=parvi.persistence.auto-migrate=on",
                    // The first node waits until the others have started, which takes minutes on a slow machine.
                    "--set=parvi.node.formation.give-up-after=10m",
                    "--set=parvi.node.formation.nodes=" + NODES));
            arguments.addAll(store.parviOptions());
            if (isApart) arguments.addAll(parviApart(n, management));
            if (takesTurns) PARVI_SUSPENDED.forEach(setting -> arguments.add("--set=" + setting));
            arguments.addAll(options);
            processes.start(arguments.toArray(String[]::new));
            // Only one node at a time can create Cassandra's tables.
            if (n == 0) processes.awaitAnswer("GET", urls().get(0) + "/openapi.json", "");
        }
        for (var port : management) processes.awaitAnswer("GET", "http://127.0.0.1:" + port + "/ready", "");
    }

    private static List<String> parviApart(int node, List<Integer> management) {
        var contactPoints = IntStream.range(0, NODES).mapToObj(n -> hostOf(n) + ":" + management.get(n));
        return Stream.of(
                        "parvi.node.overlay=production",
                        "parvi.node.warm-up=0s",
                        "parvi.node.cluster=bench",
                        "parvi.node.host=" + hostOf(node),
                        "parvi.node.management.host=0.0.0.0",
                        "parvi.node.formation.contact-points=" + contactPoints.collect(Collectors.joining(",")),
                        "parvi.security.clients=open",
                        "parvi.security.operators=open",
                        OUTBOUND + hostOf(node))
                .map(setting -> "--set=" + setting)
                .toList();
    }

    /** The last property of a name counts. */
    private static List<String> pekkoApart(int node, int seed) {
        return Stream.of(
                        "pekko.remote.artery.canonical.hostname=" + hostOf(node),
                        "pekko.cluster.seed-nodes.0=pekko://bank@" + hostOf(0) + ":" + seed,
                        "pekko.cluster.min-nr-of-members=2",
                        "pekko.cluster.failure-detector.heartbeat-interval=1s",
                        "pekko.cluster.failure-detector.acceptable-heartbeat-pause=3s",
                        "pekko.cluster.split-brain-resolver.stable-after=6s",
                        "pekko.coordinated-shutdown.exit-jvm=on",
                        OUTBOUND + hostOf(node))
                .map(setting -> "-D" + setting)
                .toList();
    }

    private Path greedyEntity() throws IOException {
        Files.writeString(
                processes.folder("greedy/META-INF/services").resolve(Entity.class.getName()),
                Meters.Greedy.class.getName());
        return processes.folder("greedy");
    }

    public void startPekko(boolean tags) throws IOException, InterruptedException {
        var seed = TestNode.freePort();
        var settings =
                store.preparePekko(tags).stream().map(setting -> "-D" + setting).toList();
        for (var n = 0; n < NODES; n++) {
            var arguments = new ArrayList<>(List.of(
                    "-Dpekko.remote.artery.canonical.port=" + (n == 0 ? seed : 0),
                    "-Dpekko.cluster.seed-nodes.0=pekko://bank@127.0.0.1:" + seed,
                    "-Dpekko.cluster.min-nr-of-members=" + NODES,

                    // With two cores, the JDK would start a thread for each stage of a future.
                    "-Djava.util.concurrent.ForkJoinPool.common.parallelism="
                            + Math.max(2, Runtime.getRuntime().availableProcessors() - 1),
                    "-cp",
                    System.getProperty("java.class.path"),
                    PlainPekko.class.getName(),
                    "" + ports.get(n),
                    tags ? "" + NODES : "0"));
            if (takesTurns && store instanceof ClusterStore.Cassandra) arguments.add("" + n);
            arguments.addAll(0, settings);
            if (isApart) arguments.addAll(arguments.indexOf("-cp"), pekkoApart(n, seed));
            if (takesTurns) arguments.addAll(arguments.indexOf("-cp"), PEKKO_SUSPENDED);
            processes.start(java(n, arguments).toArray(String[]::new));
        }
        var first = PeerRequest.DEPOSIT.of("first");
        for (var url : urls()) processes.awaitAnswer(first.method(), url + first.path(), first.body());
    }

    private List<String> java(int node, List<String> arguments) {
        return Stream.of(
                        launchers.apply(node),
                        List.of(Processes.JAVA),
                        Processes.jvmOfNode(takesTurns ? 1 : NODES),
                        arguments)
                .flatMap(List::stream)
                .toList();
    }

    private static List<Integer> freePorts() throws IOException {
        var free = new ArrayList<Integer>();
        while (free.size() < NODES) free.add(TestNode.freePort());
        return free;
    }

    /** Returns the nodes and their database server. */
    public List<ProcessHandle> servers() {
        return Stream.concat(nodes().stream(), Stream.of(store.server())).toList();
    }

    public List<String> urls() {
        return ports.stream().map(port -> "http://127.0.0.1:" + port).toList();
    }

    public List<ProcessHandle> nodes() {
        return processes.programs();
    }

    /** Returns the delays of every hundredth event of the projection so far, in milliseconds. */
    public List<Long> projectionDelays() {
        return DepositCount.delaysIn(processes);
    }

    /** Waits until the projection has come to rest, and returns its {@link #projectionDelays}. */
    public List<Long> awaitProjection() {
        for (var known = projectionDelays(); ; ) {
            LockSupport.parkNanos(Duration.ofMillis(1_500).toNanos());
            var now = projectionDelays();
            if (now.size() == known.size()) return now;
            known = now;
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}
