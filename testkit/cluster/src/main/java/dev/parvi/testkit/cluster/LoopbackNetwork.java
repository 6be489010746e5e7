package dev.parvi.testkit.cluster;

import dev.parvi.testkit.Link;
import dev.parvi.testkit.NodeNetwork;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Injects network faults between the nodes of one cluster. Each node has its own address in {@code 127.0.0.0/8}, and one chain of {@code
 * iptables} rules drops packets between two addresses or sends them to a {@link PacketQueue}. Clients and the store are not
 * affected, so that they can still reach an outdated owner, which is the dangerous case.
 */
final class LoopbackNetwork implements NodeNetwork {
    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    private static final int SUBNETS = 250;

    private final String subnet;
    private final RuleChain rules = new RuleChain(RuleChain.Hook.INPUT);
    private @Nullable PacketQueue queue;

    private LoopbackNetwork(String subnet) {
        this.subnet = subnet;
    }

    /** Chooses an address range that other processes rarely use and that no other cluster of this process has. */
    static LoopbackNetwork create() {
        var pid = ProcessHandle.current().pid();
        var number = CLUSTERS.incrementAndGet();
        var subnet = "127." + (1 + pid % SUBNETS) + '.' + (1 + (pid / SUBNETS + number) % SUBNETS) + '.';
        return new LoopbackNetwork(isLinux() ? subnet : "");
    }

    private static boolean isLinux() {
        return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("linux");
    }

    /** Returns what this machine lacks for network faults, or an empty string. */
    static String missing() {
        if (!isLinux()) return "Linux";
        return RuleChain.isAvailable() ? "" : "root and iptables";
    }

    /** Returns what this machine lacks for faults that delay or change packets, or an empty string. */
    static String missingForPackets() {
        var missing = missing();
        if (!missing.isEmpty()) return missing;
        try (var queue = PacketQueue.open()) {
            return RuleChain.accepts(queued(queue)) ? "" : "NFQUEUE in iptables";
        } catch (IllegalStateException | LinkageError absent) {
            return "NFQUEUE in the kernel (" + absent.getMessage() + ')';
        }
    }

    /** Returns the address of a node. Systems other than Linux have only one loopback address. */
    String hostOf(String node) {
        return subnet.isEmpty() ? "127.0.0.1" : subnet + (1 + node.charAt(0) - 'A');
    }

    @Override
    public void cut(Collection<Link> links) {
        for (var link : links) rules.prepend(dropped(link, List.of()));
    }

    @Override
    public void lose(Link link, double share) {
        var random = List.of("-m", "statistic", "--mode", "random", "--probability", String.valueOf(share));
        rules.prepend(dropped(link, random));
    }

    /** Resets the connections that the first node opens. Nodes send data only on their own connections, and only acknowledgements on the others. */
    void refuse(Link link) {
        var reset = List.of("-j", "REJECT", "--reject-with", "tcp-reset");
        rules.prepend(joined(match(link), List.of("-p", "tcp", "--syn"), reset));
        rules.prepend(joined(match(link), List.of("-p", "tcp", "--tcp-flags", "PSH", "PSH"), reset));
    }

    /** Delays packets of this link by a random time between the limits, in their order. */
    void delay(Link link, Duration min, Duration max) {
        treat(link, treatment -> treatment.delaying(min, max));
    }

    /** Delays a share of the packets of this link, so that later packets arrive first. */
    void reorder(Link link, double share) {
        treat(link, treatment -> treatment.reordering(share));
    }

    /** Flips a bit in a share of the packets of this link. */
    void corrupt(Link link, double share) {
        treat(link, treatment -> treatment.corrupting(share));
    }

    private void treat(Link link, UnaryOperator<Treatment> change) {
        if (queue == null) queue = PacketQueue.open();
        if (queue.treat(route(link), change)) rules.append(joined(match(link), queued(queue)));
    }

    /** Returns the number of packets that were lost because the queue was full. */
    long overflowed() {
        return queue == null ? 0 : queue.dropped();
    }

    @Override
    public void mend(Collection<Link> links) {
        for (var link : links) rules.delete(dropped(link, List.of()));
    }

    /** These rules come first in the chain, because packets that return from a queue continue with the rule after it. */
    private List<String> dropped(Link link, List<String> more) {
        return joined(match(link), more, List.of("-j", "DROP"));
    }

    /**
     * {@code --queue-bypass} lets packets pass if no process serves the queue, so that the rules of a killed test do not cut off nodes of
     * another one.
     */
    static List<String> queued(PacketQueue queue) {
        return List.of("-j", "NFQUEUE", "--queue-num", "" + queue.number(), "--queue-bypass");
    }

    @SafeVarargs
    private static List<String> joined(List<String>... parts) {
        var rule = new ArrayList<String>();
        for (var part : parts) rule.addAll(part);
        return rule;
    }

    private List<String> match(Link link) {
        return List.of("-s", hostOf(link.from()), "-d", hostOf(link.to()));
    }

    /** Returns the source and destination address as they are laid out in a packet. */
    private long route(Link link) {
        try {
            var addresses = ByteBuffer.allocate(Long.BYTES);
            addresses.put(InetAddress.getByName(hostOf(link.from())).getAddress());
            addresses.put(InetAddress.getByName(hostOf(link.to())).getAddress());
            return addresses.getLong(0);
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void heal() {
        if (queue != null) queue.clear();
        rules.clear();
    }

    @Override
    public void close() {
        rules.close();
        if (queue != null) queue.close();
        queue = null;
    }
}
