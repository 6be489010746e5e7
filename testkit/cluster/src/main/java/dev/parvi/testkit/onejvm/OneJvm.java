package dev.parvi.testkit.onejvm;

import dev.parvi.testkit.NodeNetwork;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs the nodes of one cluster in this JVM, with separate ports and a network that can be cut. */
public final class OneJvm implements AutoCloseable {
    private static final List<String> REGISTERS_AT_START =
            List.of("--set", "pekko.extensions=[\"" + NodeThreadGroup.Entry.class.getName() + "\"]");

    /** A fatal error ends only the node, not the JVM of the test. */
    private static final List<String> KEEPS_JVM_RUNNING = List.of("--set", "pekko.jvm-exit-on-fatal-error=off");

    /** Nodes answer at once during a shutdown, or never if they are disconnected. */
    private static final List<String> ENDS_SOON =
            List.of("--set", "pekko.remote.artery.advanced.shutdown-flush-timeout=100ms");

    private final Path folder;
    private final List<Object> doubles;
    private final Relays relays;
    private final NodeLogs logs = NodeLogs.open();
    private final Map<String, JvmNode> nodes = new TreeMap<>();

    /**
     * @param folder the folder for the nodes' data and logs
     * @param doubles instances that all nodes use instead of their own
     */
    public OneJvm(Path folder, List<?> doubles) {
        this.doubles = List.copyOf(doubles);
        this.folder = folder;
        this.relays = new Relays(nameOf(folder));
        // Starts the JVM's single timer thread here. Otherwise it would belong to the group of the node that needs it
        // first.
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS).execute(() -> {});
    }

    private static String nameOf(Path folder) {
        return String.valueOf(folder.toAbsolutePath().getFileName());
    }

    /** The ports at which clients, operators and other nodes reach a node. */
    public record Ports(int http, int management, int cluster) {
        public static Ports free() {
            try {
                return new Ports(TestNode.freePort(), TestNode.freePort(), TestNode.freePort());
            } catch (IOException failure) {
                throw new UncheckedIOException("there is no free port", failure);
            }
        }
    }

    /** Starts a node on the shared data folder, with further arguments of {@code parvi run}. Does not wait until it is ready. */
    public TestNode start(String name, List<String> arguments) {
        return start(name, folder, Ports.free(), arguments);
    }

    /** Starts a node with this folder for its data and its log. An earlier node of this name must have ended. */
    public synchronized TestNode start(String name, Path data, Ports ports, List<String> arguments) {
        try {
            Files.createDirectories(data);
            relays.assign(name, ports.cluster);
            var all = new ArrayList<>(List.of("--port", "" + ports.http, "--management-port", "" + ports.management));
            all.addAll(List.of("--data", data.toString(), "--set", "parvi.node.name=" + name));
            all.addAll(List.of("--set", "parvi.node.formation.give-up-after=" + TestNode.START_MAX.toSeconds() + "s"));
            all.addAll(REGISTERS_AT_START);
            all.addAll(KEEPS_JVM_RUNNING);
            all.addAll(ENDS_SOON);
            all.addAll(arguments);
            var log = data.resolve("node-" + ports.http + ".log");
            return started(new JvmNode.Launch(nameOf(folder), name, ports.http, ports.management, log, all, doubles));
        } catch (IOException failure) {
            throw new UncheckedIOException("node " + name + " could not be started", failure);
        }
    }

    private JvmNode started(JvmNode.Launch launch) throws IOException {
        var node = JvmNode.start(launch, relays, this::restarted);
        nodes.put(launch.name(), node);
        return node;
    }

    private synchronized JvmNode restarted(JvmNode.Launch launch) {
        try {
            return started(launch);
        } catch (IOException failure) {
            throw new UncheckedIOException("node " + launch.name() + " could not be started again", failure);
        }
    }

    /** Returns the network between the nodes. It works on any machine, but not with TLS between nodes. */
    public NodeNetwork network() {
        return relays;
    }

    /** Stops all nodes at once, and then the network. */
    @Override
    public synchronized void close() {
        nodes.values().forEach(JvmNode::end);
        try {
            nodes.values().forEach(JvmNode::awaitEnd);
        } finally {
            relays.close();
            logs.close();
        }
    }
}
