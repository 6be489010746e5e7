package dev.parvi.testkit.cluster;

import dev.parvi.testkit.Link;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fault in a cluster, or its repair, as a value. {@link TestCluster#apply} executes it. Two faults with the same notation are equal.
 *
 * <p>Except for {@link #cutStore} and {@link #delayStore}, network faults affect only traffic between nodes. Clients and the store can always reach every node.
 *
 * <h2>What each fault needs</h2>
 *
 * <p>If the machine lacks what a fault needs, the test is skipped.
 *
 * <ul>
 *   <li>{@code kill}, {@code terminate}, {@code restart}, {@code add} and {@code remove} need nothing.
 *   <li>{@code freeze}, {@code thaw} and {@code exhaustHeap} need nodes in processes of their own, on Linux or macOS.
 *   <li>{@code partition}, {@code cut}, {@code bridge}, {@code ring}, {@code lose}, {@code flap} and {@code heal} need Linux, root and
 *       {@code iptables}, unless the nodes run {@linkplain ClusterTest#inOneJvm in one JVM}.
 *   <li>{@code delay}, {@code reorder}, {@code corrupt} and {@code refuse} need Linux, root, {@code iptables} and {@code NFQUEUE}.
 *   <li>{@code cutStore} needs {@code needs = STORE_LINKS} in {@link ClusterTest}, PostgreSQL or Cassandra, Linux, root, {@code iptables} and
 *       {@code setpriv}. {@code delayStore} also needs {@link Needs#PACKETS}.
 *   <li>{@code blockLog} and {@code readLog} need {@code needs = LOG_PIPES} and {@code bash}.
 *   <li>{@code starve} and {@code feed} need Linux, root and control groups.
 *   <li>{@code losePower}, {@code fillDisk}, {@code clearDisk}, {@code failDisk}, {@code slowDisk} and {@code mendDisk} need {@code needs = DISK},
 *       Linux, root, and the Debian packages {@code libnbd-bin} and {@code fuse3}.
 *   <li>{@code jumpClock}, {@code driftClock} and {@code setClockRight} need {@code needs = CLOCK} and the Debian package {@code faketime}.
 *   <li>{@code stopStore}, {@code startStore}, {@code freezeStore} and {@code thawStore} need {@code ownStore = true}.
 *   <li>{@code killServer} and {@code freezeServer} need three Cassandra servers from {@link StoreServer#startRing}.
 * </ul>
 *
 * <p>Parvi's guarantees hold under all these faults. While the disk is full or the store is unavailable, commands get a 503 or 504. If a network
 * fault lasts, the cluster removes nodes. The loss of the oldest node is the hardest case, because that node coordinates the cluster. It need not be
 * {@code A}: take the first name from {@link TestCluster#byAge}.
 */
public final class Fault {
    private static final int FLAPS_MAX = 1_000;
    private static final Duration PERIOD_MIN = Duration.ofMillis(20);
    private static final Duration FLAPPING_MAX = Duration.ofMinutes(10);
    private static final double STARVED_MIN = 0.01;
    private static final Duration SLOWNESS_MAX = Duration.ofMinutes(1);
    private static final Duration JUMP_MAX = Duration.ofDays(366);
    private static final double DRIFT_MIN = 0.1;

    private final String notation;
    private final Needs needs;
    private final Consumer<TestCluster> action;
    private final @Nullable Fault undo;

    private Fault(String notation, Needs needs, Consumer<TestCluster> action) {
        this(notation, needs, action, null);
    }

    private Fault(String notation, Needs needs, Consumer<TestCluster> action, @Nullable Fault undo) {
        this.notation = notation;
        this.needs = needs;
        this.action = action;
        this.undo = undo;
    }

    /**
     * Ends the process with {@code kill -9}. A node in the JVM of the test is disconnected from the others and then stopped without notice;
     * until then it can reach only its clients and the store.
     */
    public static Fault kill(String node) {
        return ofNode("kill", node, TestNode::kill).undoneBy(restart(node));
    }

    /** Stops the process with {@code SIGSTOP}, with its connections open, until it is thawed. */
    public static Fault freeze(String node) {
        return ofProcess("freeze", node, ProcessNode::freeze).undoneBy(thaw(node));
    }

    /** Resumes a frozen process. */
    public static Fault thaw(String node) {
        return ofProcess("thaw", node, ProcessNode::thaw);
    }

    /** Asks the node to stop: it drains and leaves the cluster. Returns when its process has ended. */
    public static Fault terminate(String node) {
        return ofNode("terminate", node, TestNode::terminate).undoneBy(restart(node));
    }

    /** Starts nodes again on their ports, all at once. Kills those that still run. Returns when they are ready. */
    public static Fault restart(String... nodes) {
        if (nodes.length == 0) throw new IllegalArgumentException("name at least one node to restart");
        var names = List.of(nodes);
        return new Fault("restart " + String.join(" ", names), Needs.NODES, cluster -> cluster.restart(names));
    }

    /** Adds nodes that do not exist or have left, all at once. Returns when they are ready. */
    public static Fault add(String... nodes) {
        if (nodes.length == 0) throw new IllegalArgumentException("name at least one node to add");
        var names = List.of(nodes);
        return new Fault("add " + String.join(" ", names), Needs.NODES, cluster -> cluster.add(names))
                .undoneBy(remove(nodes));
    }

    /** Asks nodes to stop, one after the other: they drain and leave. Returns when their processes have ended. */
    public static Fault remove(String... nodes) {
        if (nodes.length == 0) throw new IllegalArgumentException("name at least one node to remove");
        var names = List.of(nodes);
        return new Fault(
                "remove " + String.join(" ", names),
                Needs.NODES,
                cluster -> names.forEach(name -> cluster.node(name).terminate()));
    }

    /**
     * Limits the node to a share of one CPU, until it is {@link #feed fed} or its process ends.
     *
     * @param share from 0.01 to 1
     */
    public static Fault starve(String node, double share) {
        if (!(share >= STARVED_MIN && share <= 1))
            throw new IllegalArgumentException("the share of a CPU is from " + STARVED_MIN + " to 1, not " + share);
        return new Fault(
                String.format(Locale.ROOT, "starve %s %s", node, share),
                Needs.CPU,
                cluster -> cluster.starve(node, share),
                feed(node));
    }

    /** Removes the CPU limit of a node. */
    public static Fault feed(String node) {
        return new Fault("feed " + node, Needs.CPU, cluster -> cluster.feed(node));
    }

    /**
     * Cuts all traffic between nodes of different sides, until the network is {@link #heal healed}.
     *
     * @param sides the names separated by spaces, and the sides by bars, such as {@code "A B | C"}
     */
    public static Fault partition(String sides) {
        var split = Sides.parse(sides);
        return ofNetwork("partition " + split, split.between());
    }

    /** Drops what one node sends to the other. The other direction works. */
    public static Fault cut(String from, String to) {
        return ofNetwork("cut " + from + " -> " + to, Set.of(new Link(from, to)));
    }

    /** Resets the connections that one node opens to the other, as a firewall does. Its messages are lost, and those of the other node arrive. */
    public static Fault refuse(String from, String to) {
        return ofPackets("refuse " + from + " -> " + to, new Link(from, to), LoopbackNetwork::refuse);
    }

    /** Drops what the node sends to the store, also after a restart, until the network is {@link #heal healed}. Other nodes keep the store. */
    public static Fault cutStore(String node) {
        return new Fault("cut " + node + " -> database", Needs.STORE_LINKS, cluster -> cluster.cutStore(node), heal());
    }

    /**
     * Delays what the node sends to the store, also after a restart, until the network is {@link #heal healed}. It also needs {@link Needs#PACKETS}.
     *
     * @param each from 1 millisecond to ten seconds
     */
    public static Fault delayStore(String node, Duration each) {
        Treatment.requireDelay(each, each);
        return new Fault(
                "delay " + node + " -> database " + each.toMillis() + " ms",
                Needs.STORE_LINKS,
                cluster -> cluster.delayStore(node, each),
                heal());
    }

    /** Stops reading the output of the node, also after a restart, until {@link #readLog}. */
    public static Fault blockLog(String node) {
        return new Fault(
                "block log " + node,
                Needs.LOG_PIPES,
                cluster -> cluster.logPipes(node).block(node),
                readLog(node));
    }

    /** Reads the output of the node again. */
    public static Fault readLog(String node) {
        return new Fault(
                "read log " + node,
                Needs.LOG_PIPES,
                cluster -> cluster.logPipes(node).unblock(node));
    }

    /** Cuts all traffic between two nodes, while a third can reach both, so that the nodes have different views of the cluster. */
    public static Fault bridge(String one, String between, String other) {
        return ofNetwork(
                "bridge " + one + " - " + between + " - " + other, Set.of(new Link(one, other), new Link(other, one)));
    }

    /**
     * Drops a share of the packets from one node to another. TCP sends them again.
     *
     * @param share above 0, up to 1
     */
    public static Fault lose(String from, String to, double share) {
        requireShare("of lost packets", share);
        var link = new Link(from, to);
        return new Fault(
                String.format(Locale.ROOT, "lose %s -> %s %s", from, to, share),
                Needs.NETWORK,
                cluster -> cluster.lose(link, share),
                heal());
    }

    /**
     * Cuts all traffic between two nodes in the first half of each period. Returns after the last period. Other cuts remain.
     *
     * @param times the number of periods, 1 to {@value #FLAPS_MAX}
     * @param period at least 20 milliseconds; all periods together take at most ten minutes
     */
    public static Fault flap(String one, String other, int times, Duration period) {
        if (times < 1 || times > FLAPS_MAX)
            throw new IllegalArgumentException("a link flaps 1 to " + FLAPS_MAX + " times, not " + times);
        if (period.compareTo(PERIOD_MIN) < 0 || period.multipliedBy(times).compareTo(FLAPPING_MAX) > 0)
            throw new IllegalArgumentException("a link flaps every " + PERIOD_MIN.toMillis() + " ms or slower, and for "
                    + FLAPPING_MAX.toMinutes() + " minutes at most, not " + times + " times " + period);
        var links = List.of(new Link(one, other), new Link(other, one));
        return new Fault(
                "flap " + one + " - " + other + ' ' + times + " x " + period.toMillis() + " ms",
                Needs.NETWORK,
                cluster -> cluster.flap(links, times, period));
    }

    /** Ends all network faults. Delayed packets arrive at once. */
    public static Fault heal() {
        return new Fault("heal", Needs.NETWORK, TestCluster::heal);
    }

    /** Ends all processes of the store's server with {@code kill -9}. The cluster must have its own {@link StoreServer}. */
    public static Fault stopStore() {
        return ofStore("stop store", StoreServer::stop).undoneBy(startStore());
    }

    /** Starts a stopped store again with its data. Returns when it accepts connections. */
    public static Fault startStore() {
        return ofStore("start store", StoreServer::start);
    }

    /** Stops the processes of the store's server with {@code SIGSTOP}, with their connections open, until they are thawed. */
    public static Fault freezeStore() {
        return ofStore("freeze store", StoreServer::freeze).undoneBy(thawStore());
    }

    /** Ends one server of a {@linkplain StoreServer#startRing ring} with {@code kill -9}, until {@link #startStore}. They are numbered from 1. */
    public static Fault killServer(int number) {
        return ofStore("stop server-" + number, store -> store.kill(number)).undoneBy(startStore());
    }

    /** Stops one server of a {@linkplain StoreServer#startRing ring} with {@code SIGSTOP}, until {@link #thawStore}. */
    public static Fault freezeServer(int number) {
        return ofStore("freeze server-" + number, store -> store.freeze(number)).undoneBy(thawStore());
    }

    /** Resumes a frozen store. */
    public static Fault thawStore() {
        return ofStore("thaw store", StoreServer::thaw);
    }

    /** Fills the disk of the nodes, until it is {@link #clearDisk cleared}. */
    public static Fault fillDisk() {
        return ofDisk("fill disk", TestCluster::fillDisk).undoneBy(clearDisk());
    }

    /** Frees the space of a disk that was filled. */
    public static Fault clearDisk() {
        return ofDisk("clear disk", TestCluster::clearDisk);
    }

    /** Makes each write and each sync of the nodes' disk fail, until it is {@link #mendDisk mended}. Reads still work. */
    public static Fault failDisk() {
        return ofDisk("fail disk", TestCluster::failDisk).undoneBy(mendDisk());
    }

    /**
     * Delays each write and each sync of the disk, one after the other, until it is {@link #mendDisk mended}.
     *
     * @param each from a millisecond to a minute
     */
    public static Fault slowDisk(Duration each) {
        if (each.toMillis() < 1 || each.compareTo(SLOWNESS_MAX) > 0)
            throw new IllegalArgumentException(
                    "the delay of a slow disk is from a millisecond to a minute, not " + each);
        return ofDisk("slow disk " + each.toMillis() + " ms", cluster -> cluster.slowDisk(each))
                .undoneBy(mendDisk());
    }

    /**
     * Ends failures and delays of the disk. A disk that failed is mounted again, so nodes that still run are killed first; {@link #restart}
     * starts them again.
     */
    public static Fault mendDisk() {
        return ofDisk("mend disk", TestCluster::mendDisk);
    }

    /** Ends all nodes at once and discards all data that was not synced. {@link #restart} starts them again. */
    public static Fault losePower() {
        return ofDisk("power loss", TestCluster::losePower);
    }

    /**
     * Changes the time of day of one node; its timers are not affected. Takes effect within two seconds.
     *
     * @param by a negative duration sets the clock back; up to a year
     */
    public static Fault jumpClock(String node, Duration by) {
        if (by.abs().compareTo(JUMP_MAX) > 0)
            throw new IllegalArgumentException("a clock jumps by at most a year, not " + by);
        return ofClock(
                        "jump " + node + ' ' + by,
                        cluster -> cluster.clocks(node).jump(node, by))
                .undoneBy(setClockRight(node));
    }

    /**
     * Makes the clock of a node too fast or too slow.
     *
     * @param factor the number of its seconds that pass in one second, from 0.1 to 10
     */
    public static Fault driftClock(String node, double factor) {
        if (!(factor >= DRIFT_MIN && factor <= 1 / DRIFT_MIN))
            throw new IllegalArgumentException("a clock drifts by a factor of 0.1 to 10, not " + factor);
        return ofClock(
                        "drift " + node + ' ' + factor,
                        cluster -> cluster.clocks(node).drift(node, factor))
                .undoneBy(setClockRight(node));
    }

    /** Sets the clock of a node to the time and speed of the machine's clock. */
    public static Fault setClockRight(String node) {
        return ofClock("right " + node, cluster -> cluster.clocks(node).setRight(node));
    }

    /** Fills the heap of the node's process and keeps it full. Does not wait for the consequences. */
    public static Fault exhaustHeap(String node) {
        return new Fault("exhaust " + node, Needs.PROCESSES, cluster -> cluster.exhaustHeap(node));
    }

    private static Fault ofDisk(String notation, Consumer<TestCluster> action) {
        return new Fault(notation, Needs.DISK, action);
    }

    private static Fault ofClock(String notation, Consumer<TestCluster> action) {
        return new Fault(notation, Needs.CLOCK, action);
    }

    /**
     * Connects each node only to its two neighbours. The last node is a neighbour of the first.
     *
     * @param nodes at least four, because three nodes in a ring can all reach each other
     */
    public static Fault ring(String... nodes) {
        var names = List.of(nodes);
        return ofNetwork("ring " + String.join(" ", names), Link.beyondNeighbours(names));
    }

    /**
     * Delays packets from one node to another, each by a random time, without loss or reordering. Replaces an earlier delay in the same
     * direction.
     *
     * @param min from 0, in whole milliseconds
     * @param max at least {@code min}, from 1 millisecond to ten seconds
     */
    public static Fault delay(String from, String to, Duration min, Duration max) {
        Treatment.requireDelay(min, max);
        var shortest = Duration.ofMillis(min.toMillis());
        var longest = Duration.ofMillis(max.toMillis());
        return ofPackets(
                String.format(
                        Locale.ROOT, "delay %s -> %s %d to %d ms", from, to, shortest.toMillis(), longest.toMillis()),
                new Link(from, to),
                (network, link) -> network.delay(link, shortest, longest));
    }

    /**
     * Delays a share of the packets from one node to another by a further 10 to 100 milliseconds, so that later packets arrive first. No
     * packet is lost. TCP restores the order, but may send packets again.
     *
     * @param share above 0, up to 1
     */
    public static Fault reorder(String from, String to, double share) {
        requireShare("of reordered packets", share);
        return ofPackets(
                String.format(Locale.ROOT, "reorder %s -> %s %s", from, to, share),
                new Link(from, to),
                (network, link) -> network.reorder(link, share));
    }

    /**
     * Flips one bit in a share of the packets from one node to another, in the TCP header or after it. The kernel detects every single-bit
     * error by the checksum and drops the packet, and TCP sends it again, so nodes never read a wrong byte. The effect equals that of
     * {@link #lose}. Errors that the checksum misses, which only TLS detects, are not simulated.
     *
     * @param share above 0, up to 1
     */
    public static Fault corrupt(String from, String to, double share) {
        requireShare("of corrupted packets", share);
        return ofPackets(
                String.format(Locale.ROOT, "corrupt %s -> %s %s", from, to, share),
                new Link(from, to),
                (network, link) -> network.corrupt(link, share));
    }

    private static Fault ofPackets(String notation, Link link, BiConsumer<LoopbackNetwork, Link> action) {
        return new Fault(notation, Needs.PACKETS, cluster -> cluster.treat(link, action)).undoneBy(heal());
    }

    private static void requireShare(String which, double share) {
        if (!(share > 0 && share <= 1))
            throw new IllegalArgumentException("the share " + which + " is above 0 and up to 1, not " + share);
    }

    private static Fault ofNode(String verb, String node, Consumer<TestNode> action) {
        return new Fault(verb + ' ' + node, Needs.NODES, cluster -> action.accept(cluster.node(node)));
    }

    private static Fault ofProcess(String verb, String node, Consumer<ProcessNode> action) {
        return new Fault(verb + ' ' + node, Needs.PROCESSES, cluster -> action.accept(cluster.process(node)));
    }

    private static Fault ofStore(String notation, Consumer<StoreServer> action) {
        return new Fault(notation, Needs.STORE, cluster -> action.accept(cluster.store()));
    }

    private static Fault ofNetwork(String notation, Set<Link> links) {
        return new Fault(notation, Needs.NETWORK, cluster -> cluster.cut(links), heal());
    }

    /** Returns what the machine must support. Otherwise the test is skipped. */
    public Needs needs() {
        return needs;
    }

    /**
     * Returns the fault that reverts this one, such as {@code thaw A} for {@code freeze A}. Empty if this fault ends on its own or is a
     * repair.
     */
    public Optional<Fault> undo() {
        return Optional.ofNullable(undo);
    }

    private Fault undoneBy(Fault other) {
        return new Fault(notation, needs, action, other);
    }

    void applyTo(TestCluster cluster) {
        action.accept(cluster);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Fault fault && fault.notation.equals(notation);
    }

    @Override
    public int hashCode() {
        return notation.hashCode();
    }

    /** Returns the notation, such as {@code partition A B | C}. */
    @Override
    public String toString() {
        return notation;
    }
}
