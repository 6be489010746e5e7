package dev.parvi.testkit.cluster;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Delays, reorders or corrupts packets, as {@code tc netem} does if the kernel has it. The kernel passes packets to an {@code NFQUEUE}, and
 * a thread returns them over netlink, by calls to libc. Packets of links without a {@link Treatment} continue at once.
 *
 * <p>The rules have {@code --queue-bypass}: packets pass when this process has ended, so that a killed test does not cut off the nodes of
 * the next one. A corrupted packet always fails its checksum, so applications see a loss.
 */
final class PacketQueue implements AutoCloseable {
    /** Holds the small packets of the busiest link for one second. */
    private static final int LENGTH_MAX = 1 << 16;

    private static final int NUMBERS = 1 << 16;
    private static final int ATTEMPTS = 100;
    private static final int POLL_MILLIS = 20;
    private static final long OVERTAKEN_MIN = Duration.ofMillis(10).toNanos();
    private static final long OVERTAKEN_MAX = Duration.ofMillis(100).toNanos();
    private static final int SOURCE_AND_DESTINATION = 12;

    private record Held(
            long at, long count, int id, @Nullable ByteBuffer changed) {}

    private final QueueSocket socket;
    private final Thread thread = new Thread(this::run, "packets");
    private final Random random = new Random();
    private final Map<Long, Treatment> treatments = new HashMap<>();
    private final Map<Long, Long> lastOn = new HashMap<>();
    private final PriorityQueue<Held> held =
            new PriorityQueue<>(Comparator.comparingLong(Held::at).thenComparingLong(Held::count));
    private long count;
    private volatile boolean isClosing;
    private volatile @Nullable RuntimeException failure;

    private PacketQueue(QueueSocket socket) {
        this.socket = socket;
        thread.setDaemon(true);
    }

    /** Opens a queue with a number that no other cluster of this machine uses. */
    static PacketQueue open() {
        return open(LENGTH_MAX);
    }

    static PacketQueue open(int lengthMax) {
        var first = (int) (ProcessHandle.current().pid() * ATTEMPTS % NUMBERS);
        for (var n = 0; n < ATTEMPTS; n++) {
            var socket = QueueSocket.bind((first + n) % NUMBERS, lengthMax);
            if (socket.isPresent()) return started(new PacketQueue(socket.get()));
        }
        throw new IllegalStateException("the kernel's queues " + first + " and those after it are taken");
    }

    private static PacketQueue started(PacketQueue queue) {
        queue.thread.start();
        return queue;
    }

    /** Returns the number that {@code iptables} rules refer to. */
    int number() {
        return socket.number();
    }

    /**
     * Changes the treatment of future packets.
     *
     * @param route the addresses of source and destination, as in a packet
     * @return whether the route had no treatment before
     */
    synchronized boolean treat(long route, UnaryOperator<Treatment> change) {
        requireRunning();
        var before = treatments.getOrDefault(route, Treatment.NONE);
        return treatments.put(route, change.apply(before)) == null;
    }

    /** Ends all treatments and releases the delayed packets in their planned order. */
    synchronized void clear() {
        requireRunning();
        treatments.clear();
        lastOn.clear();
        release(Long.MAX_VALUE);
    }

    synchronized int held() {
        return held.size();
    }

    /** Returns the number of packets that were lost because the queue was full. */
    long dropped() {
        return socket.dropped();
    }

    /** Releases the delayed packets. No rule may refer to the queue any more. */
    @Override
    public void close() {
        isClosing = true;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void requireRunning() {
        var why = failure;
        if (why != null) throw new IllegalStateException("the queue has failed, so packets pass unchanged", why);
    }

    private void run() {
        try (socket) {
            while (!isClosing) {
                socket.awaits(millisToWait());
                step();
            }
            finish();
        } catch (RuntimeException unexpected) {
            failure = unexpected;
        }
    }

    private synchronized void finish() {
        treatments.clear();
        step();
        release(Long.MAX_VALUE);
    }

    private synchronized void step() {
        release(System.nanoTime());
        for (var packet = socket.receive(); packet != null; packet = socket.receive()) {
            take(packet);
            release(System.nanoTime());
        }
    }

    private synchronized int millisToWait() {
        var next = held.peek();
        if (next == null) return POLL_MILLIS;
        var nanos = next.at - System.nanoTime();
        return (int) Math.max(0, Math.min(POLL_MILLIS, (nanos + 999_999) / 1_000_000));
    }

    private void take(QueueSocket.Packet packet) {
        var bytes = packet.bytes();
        var route = bytes.getLong(SOURCE_AND_DESTINATION);
        var treatment = treatments.getOrDefault(route, Treatment.NONE);
        var changed = random.nextDouble() < treatment.corrupted() ? flipped(bytes) : null;
        held.add(new Held(leavesAt(route, treatment), count++, packet.id(), changed));
    }

    /** Returns the time of release. A packet that is not reordered leaves after the previous one of its route. */
    private long leavesAt(long route, Treatment treatment) {
        var now = System.nanoTime();
        var at = now
                + between(treatment.delayMin().toNanos(), treatment.delayMax().toNanos());
        if (random.nextDouble() < treatment.reordered()) return at + between(OVERTAKEN_MIN, OVERTAKEN_MAX);
        var inOrder = Math.max(at, lastOn.getOrDefault(route, now));
        lastOn.put(route, inOrder);
        return inOrder;
    }

    private long between(long min, long max) {
        return min + (long) (random.nextDouble() * (max - min));
    }

    /** Flips a bit after the IP header, which the kernel has already verified and would not check again. */
    private ByteBuffer flipped(ByteBuffer bytes) {
        var header = 4 * (bytes.get(0) & 0xf);
        var changed = new byte[bytes.limit()];
        bytes.get(0, changed);
        var bit = random.nextInt(8 * (changed.length - header));
        changed[header + bit / 8] ^= (byte) (1 << bit % 8);
        return ByteBuffer.wrap(changed);
    }

    private void release(long until) {
        while (!held.isEmpty() && held.peek().at <= until) {
            var next = held.remove();
            socket.accept(next.id, next.changed);
        }
    }
}
