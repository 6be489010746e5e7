package dev.parvi.testkit.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Cuts or delays the way of single nodes to the store. The drivers of all nodes connect from the same address, so each node runs with a group id of its own, by which
 * {@code iptables} tells their packets apart.
 */
final class StoreLinks implements AutoCloseable {
    private static final Pattern SERVERS = Pattern.compile(
            "(?:parvi\\.persistence\\.store=|--store=)?(?:\\w+:)*(?:postgres\\w*|cassandra)://([^/?]*).*");
    private static final Pattern PORT = Pattern.compile(":(\\d+)(?:,|$)");

    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    /** 127.0.0.1, from which drivers connect. Servers have this address and the next ones. */
    private static final long LOOPBACK = 0x7F00_0001;

    private static final int SERVERS_MAX = 8;

    /** Above the ids that groups usually have, and below the limit of containers that map ids. Clusters may share a server. */
    private final long firstGroup = 32_000 + (ProcessHandle.current().pid() + CLUSTERS.incrementAndGet()) % 1_000 * 32;

    private final RuleChain rules = new RuleChain(RuleChain.Hook.OUTPUT);
    private @Nullable PacketQueue queue;

    /** Returns what this machine lacks, or an empty string. */
    static String missing() {
        var missing = LoopbackNetwork.missing();
        if (!missing.isEmpty()) return missing;
        if (!SystemCommand.succeeds("setpriv", "--version")) return "setpriv of util-linux";
        return RuleChain.accepts(dropped(0, "1")) ? "" : "the owner match of iptables";
    }

    /** Returns the command that starts the JVM of the node, which keeps its process id. */
    List<String> launcherOf(String node) {
        return List.of("setpriv", "--regid", String.valueOf(groupOf(node)), "--keep-groups");
    }

    /** @param arguments those of {@code parvi run}, whose last URL of a store counts */
    void cut(String node, List<String> arguments) {
        portsIn(arguments).forEach(port -> rules.prepend(dropped(groupOf(node), port)));
    }

    /** All delayed nodes get the time of the last call, because their packets have the same addresses. */
    void delay(String node, List<String> arguments, Duration each) {
        var ports = portsIn(arguments);
        if (queue == null) queue = PacketQueue.open();
        for (var server = 0; server < SERVERS_MAX; server++)
            queue.treat(LOOPBACK << Integer.SIZE | (LOOPBACK + server), treatment -> treatment.delaying(each, each));
        for (var port : ports)
            rules.append(Stream.concat(match(groupOf(node), port).stream(), LoopbackNetwork.queued(queue).stream())
                    .toList());
    }

    private static List<String> portsIn(List<String> arguments) {
        var ports = arguments.stream()
                .map(SERVERS::matcher)
                .filter(url -> url.matches())
                .reduce((earlier, later) -> later)
                .map(url -> PORT.matcher(url.group(1))
                        .results()
                        .map(port -> port.group(1))
                        .toList())
                .orElse(List.of());
        if (ports.isEmpty())
            throw new IllegalStateException(
                    "only PostgreSQL or Cassandra on this machine can be cut off, with the port in its URL: use"
                            + " @ClusterTest(store = TestStore.POSTGRES)");
        return ports;
    }

    void heal() {
        if (queue != null) queue.clear();
        rules.clear();
    }

    @Override
    public void close() {
        rules.close();
        if (queue != null) queue.close();
    }

    private long groupOf(String node) {
        return firstGroup + node.charAt(0) - 'A';
    }

    private static List<String> dropped(long group, String port) {
        return Stream.concat(match(group, port).stream(), Stream.of("-j", "DROP"))
                .toList();
    }

    private static List<String> match(long group, String port) {
        return List.of("-p", "tcp", "--dport", port, "-m", "owner", "--gid-owner", "" + group);
    }
}
