package dev.parvi.testkit.cluster;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Cuts single nodes off from the store. The drivers of all nodes connect from the same address, so each node runs with a group id of its own, by which
 * {@code iptables} tells their packets apart.
 */
final class StoreLinks implements AutoCloseable {
    private static final Pattern SERVERS = Pattern.compile(
            "(?:parvi\\.persistence\\.store=|--store=)?(?:\\w+:)*(?:postgres\\w*|cassandra)://([^/?]*).*");
    private static final Pattern PORT = Pattern.compile(":(\\d+)(?:,|$)");

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    /** Above the ids that groups usually have, and below the limit of containers that map ids. Clusters may share a server. */
    private final long firstGroup = 32_000 + (ProcessHandle.current().pid() + CLUSTERS.incrementAndGet()) % 1_000 * 32;

    private final RuleChain rules = new RuleChain(RuleChain.Hook.OUTPUT);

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
        ports.forEach(port -> rules.append(dropped(groupOf(node), port)));
    }

    void heal() {
        rules.clear();
    }

    @Override
    public void close() {
        rules.close();
    }

    private long groupOf(String node) {
        return firstGroup + node.charAt(0) - 'A';
    }

    private static List<String> dropped(long group, String port) {
        return List.of("-p", "tcp", "--dport", port, "-m", "owner", "--gid-owner", "" + group, "-j", "DROP");
    }
}
