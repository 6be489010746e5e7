package dev.parvi.bench.peers;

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
import java.util.stream.Stream;

/** Three nodes with accounts on Cassandra, either Parvi with all its samples or {@link PlainPekko}. All JVMs have the same options. */
public final class AccountCluster implements AutoCloseable {
    public static final int NODES = 3;

    private final Processes processes;
    private final CassandraServers ring;
    private final String keyspace;
    private final List<Integer> ports = freePorts();

    public AccountCluster(Path folder, CassandraServers ring, String keyspace) throws IOException {
        this.processes = new Processes(Files.createDirectories(folder));
        this.ring = ring;
        this.keyspace = keyspace;
    }

    /** @param classPath has the release and its samples */
    public void startParvi(String classPath, boolean projects) throws IOException, InterruptedException {
        var all = projects ? classPath + File.pathSeparator + projection() : classPath;
        var management = freePorts();
        for (var n = 0; n < NODES; n++) {
            start(List.of(
                    "-cp",
                    all,
                    Parvi.class.getName(),
                    "run",
                    "--port",
                    "" + ports.get(n),
                    "--management-port",
                    "" + management.get(n),
                    "--data",
                    processes.folder("data").toString(),
                    "--store",
                    "cassandra://" + address() + "/" + keyspace,
                    "--set=parvi.persistence.auto-migrate=on",
                    "--set=parvi.node.formation.nodes=" + NODES));
            // Only one node at a time can create Cassandra's tables.
            if (n == 0) processes.awaitAnswer("GET", urls().get(0) + "/openapi.json", "");
        }
        for (var port : management) processes.awaitAnswer("GET", "http://127.0.0.1:" + port + "/ready", "");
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
            start(arguments);
        }
        var first = PeerRequest.DEPOSIT.of("first");
        for (var url : urls()) processes.awaitAnswer(first.method(), url + first.path(), first.body());
    }

    private void start(List<String> arguments) throws IOException {
        processes.start(Stream.of(List.of(Processes.JAVA), Processes.jvmOfNode(NODES), arguments)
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
