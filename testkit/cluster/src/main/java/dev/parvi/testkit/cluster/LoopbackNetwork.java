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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Injects network faults between the nodes of one cluster. Each node has its own address in {@code 127.0.0.0/8}, and one chain of {@code
 * iptables} rules drops packets between two addresses or sends them to a {@link PacketQueue}. Clients and the store are not
 * affected, so that they can still reach an outdated owner, which is the dangerous case.
 *
 * <p>The name of a chain contains the process id, so that the next cluster removes the chains of processes that have ended.
 */
final class LoopbackNetwork implements NodeNetwork {
    private static final Pattern CHAIN = Pattern.compile("-N (PARVI-(\\d+)-\\d+)");
    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    private static final int SUBNETS = 250;

    private final String subnet;
    private final String chain;
    private boolean hasChain;
    private @Nullable PacketQueue queue;

    private LoopbackNetwork(String subnet, String chain) {
        this.subnet = subnet;
        this.chain = chain;
    }

    /** Chooses an address range that other processes rarely use and that no other cluster of this process has. */
    static LoopbackNetwork create() {
        var pid = ProcessHandle.current().pid();
        var number = CLUSTERS.incrementAndGet();
        var subnet = "127." + (1 + pid % SUBNETS) + '.' + (1 + (pid / SUBNETS + number) % SUBNETS) + '.';
        return new LoopbackNetwork(isLinux() ? subnet : "", "PARVI-" + pid + '-' + number);
    }

    private static boolean isLinux() {
        return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("linux");
    }

    /** Returns what this machine lacks for network faults, or an empty string. */
    static String missing() {
        if (!isLinux()) return "Linux";
        return tried("-L", "INPUT", "-n") ? "" : "root and iptables";
    }

    /** Returns what this machine lacks for faults that delay or change packets, or an empty string. */
    static String missingForPackets() {
        var missing = missing();
        if (!missing.isEmpty()) return missing;
        // No rule refers to this chain, so it receives no packets.
        var trial = "PARVI-" + ProcessHandle.current().pid() + '-' + CLUSTERS.incrementAndGet();
        try (var queue = PacketQueue.open()) {
            tried("-N", trial);
            return tried(queued("-A", trial, queue, List.of())) ? "" : "NFQUEUE in iptables";
        } catch (IllegalStateException | LinkageError absent) {
            return "NFQUEUE in the kernel (" + absent.getMessage() + ')';
        } finally {
            tried("-F", trial);
            tried("-X", trial);
        }
    }

    /** Returns the address of a node. Systems other than Linux have only one loopback address. */
    String hostOf(String node) {
        return subnet.isEmpty() ? "127.0.0.1" : subnet + (1 + node.charAt(0) - 'A');
    }

    @Override
    public void cut(Collection<Link> links) {
        begin();
        for (var link : links) change(dropped("-I", link, List.of()));
    }

    @Override
    public void lose(Link link, double share) {
        begin();
        var random = List.of("-m", "statistic", "--mode", "random", "--probability", String.valueOf(share));
        change(dropped("-I", link, random));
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
        begin();
        if (queue == null) queue = PacketQueue.open();
        if (queue.treat(route(link), change)) change(queued("-A", chain, queue, match(link)));
    }

    /** Returns the number of packets that were lost because the queue was full. */
    long overflowed() {
        return queue == null ? 0 : queue.dropped();
    }

    @Override
    public void mend(Collection<Link> links) {
        if (hasChain) for (var link : links) tried(dropped("-D", link, List.of()));
    }

    /** These rules come first in the chain, because packets that return from a queue continue with the rule after it. */
    private String[] dropped(String change, Link link, List<String> more) {
        var rule = new ArrayList<>(List.of(change, chain));
        rule.addAll(match(link));
        rule.addAll(more);
        rule.addAll(List.of("-j", "DROP"));
        return rule.toArray(String[]::new);
    }

    /**
     * {@code --queue-bypass} lets packets pass if no process serves the queue, so that the rules of a killed test do not cut off nodes of
     * another one.
     */
    private static String[] queued(String change, String chain, PacketQueue queue, List<String> match) {
        var rule = new ArrayList<>(List.of(change, chain));
        rule.addAll(match);
        rule.addAll(List.of("-j", "NFQUEUE", "--queue-num", "" + queue.number(), "--queue-bypass"));
        return rule.toArray(String[]::new);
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
        if (hasChain) change("-F", chain);
    }

    @Override
    public void close() {
        if (hasChain) remove(chain);
        hasChain = false;
        if (queue != null) queue.close();
        queue = null;
    }

    private void begin() {
        if (hasChain) return;
        removeLeftovers();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        change("-N", chain);
        hasChain = true;
        change("-I", "INPUT", "-i", "lo", "-j", chain);
    }

    /** Removes chains of test processes that were killed. */
    private static void removeLeftovers() {
        var chains = CHAIN.matcher(SystemCommand.run(iptables("-S")));
        while (chains.find())
            if (ProcessHandle.of(Long.parseLong(chains.group(2))).isEmpty()) remove(chains.group(1));
    }

    private static void remove(String chain) {
        tried("-D", "INPUT", "-i", "lo", "-j", chain);
        tried("-F", chain);
        tried("-X", chain);
    }

    private static void change(String... arguments) {
        SystemCommand.run(iptables(arguments));
    }

    /** Returns whether the command succeeded. Removing a rule that does not exist is not an error. */
    private static boolean tried(String... arguments) {
        return SystemCommand.succeeds(iptables(arguments));
    }

    private static String[] iptables(String... arguments) {
        return Stream.concat(Stream.of("iptables", "-w"), Stream.of(arguments)).toArray(String[]::new);
    }
}
