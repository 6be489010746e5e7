package dev.parvi.bench.peers;

import dev.parvi.bench.meters.Meters;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.TestNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three nodes with accounts on Cassandra, either Parvi with all its samples or {@link PlainPekko}. All JVMs have the same options. */
public final class AccountCluster implements AutoCloseable {
    public static final int NODES = 3;

    private static final String OUTBOUND = "pekko.remote.artery.advanced.tcp.outbound-client-hostname=";

    private final Processes processes;
    private final CassandraServers ring;
    private final String keyspace;
    private final List<Integer> ports = freePorts();
    private IntFunction<List<String>> launchers = node -> List.of();
    private boolean isApart;

    public AccountCluster(Path folder, CassandraServers ring, String keyspace) throws IOException {
        this.processes = new Processes(Files.createDirectories(folder));
        this.ring = ring;
        this.keyspace = keyspace;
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

    /** Returns the address of a node that is kept apart. */
    public static String hostOf(int node) {
        return "127.0.1." + (node + 1);
    }

    /** @param classPath has the release and its samples */
    public void startParvi(String classPath, boolean projects) throws IOException, InterruptedException {
        var all = projects ? classPath + File.pathSeparator + projection() : classPath;
        if (isApart) all += File.pathSeparator + greedyEntity();
        var management = freePorts();
        for (var n = 0; n < NODES; n++) {
            var arguments = new ArrayList<>(List.of(
                    "-cp",
                    all,
                    Parvi.class.getName(),
                    "run",
                    "--port",
                    "" + ports.get(n),
                    "--management-port",
                    "" + management.get(n),
                    "--data",
                    processes.folder(isApart ? "data" + n : "data").toString(),
                    "--store",
                    "cassandra://" + address() + "/" + keyspace,
                    "--set=parvi.persistence.auto-migrate=on",
                    "--set=parvi.node.formation.nodes=" + NODES));
            if (isApart) arguments.addAll(parviApart(n, management));
            start(n, arguments);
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

    private Path projection() throws IOException {
        var name = DepositCount.class.getSimpleName() + ".class";
        try (var bytes = Objects.requireNonNull(DepositCount.class.getResourceAsStream(name))) {
            Files.copy(
                    bytes,
                    processes
                            .folder("projection/"
                                    + DepositCount.class.getPackageName().replace('.', '/'))
                            .resolve(name));
        }
        Files.writeString(
                processes.folder("projection/META-INF/services").resolve(EventConsumer.class.getName()),
                DepositCount.class.getName());
        return processes.folder("projection");
    }

    /** The keyspace must have the plugin's tables, and one for offsets. */
    public void startPekko(boolean tags, boolean projects) throws IOException, InterruptedException {
        var seed = TestNode.freePort();
        for (var n = 0; n < NODES; n++) {
            var arguments = new ArrayList<>(List.of(
                    "-Dpekko.remote.artery.canonical.port=" + (n == 0 ? seed : 0),
                    "-Dpekko.cluster.seed-nodes.0=pekko://bank@127.0.0.1:" + seed,
                    "-Dpekko.cluster.min-nr-of-members=" + NODES,
                    "-Dpekko.persistence.cassandra.journal.keyspace=" + keyspace,
                    "-Dpekko.persistence.cassandra.snapshot.keyspace=" + keyspace,
                    "-Dpekko.persistence.cassandra.events-by-tag.enabled=" + tags,
                    "-Ddatastax-java-driver.basic.contact-points.0=" + address(),
                    "-Ddatastax-java-driver.basic.load-balancing-policy.local-datacenter=" + ring.datacenter(),
                    // With two cores, the JDK would start a thread for each stage of a future.
                    "-Djava.util.concurrent.ForkJoinPool.common.parallelism="
                            + Math.max(2, Runtime.getRuntime().availableProcessors() - 1),
                    "-cp",
                    System.getProperty("java.class.path"),
                    PlainPekko.class.getName(),
                    "" + ports.get(n),
                    tags ? "" + NODES : "0"));
            if (projects) arguments.add("" + n);
            if (isApart) arguments.addAll(arguments.indexOf("-cp"), pekkoApart(n, seed));
            start(n, arguments);
        }
        var first = PeerRequest.DEPOSIT.of("first");
        for (var url : urls()) processes.awaitAnswer(first.method(), url + first.path(), first.body());
    }

    private void start(int node, List<String> arguments) throws IOException {
        processes.start(Stream.of(launchers.apply(node), List.of(Processes.JAVA), Processes.jvmOfNode(NODES), arguments)
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    private static List<Integer> freePorts() throws IOException {
        var free = new ArrayList<Integer>();
        while (free.size() < NODES) free.add(TestNode.freePort());
        return free;
    }

    private String address() {
        return ring.contactPoint().getHostString() + ":" + ring.contactPoint().getPort();
    }

    public List<String> urls() {
        return ports.stream().map(port -> "http://127.0.0.1:" + port).toList();
    }

    public List<ProcessHandle> nodes() {
        return processes.programs();
    }

    /** Returns about how many events the projection has had. */
    public long projected() throws IOException {
        try (var lines = Files.lines(processes.log())) {
            return DepositCount.STEP * lines.filter(DepositCount.LINE::equals).count();
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}
