package dev.parvi.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One of the kernel's queues of packets that wait for a verdict, in the messages of {@code nfnetlink_queue}. The kernel computes the
 * checksum of each packet before it passes it on, and verifies it again after a change.
 */
final class QueueSocket implements AutoCloseable {
    private static final Path COUNTERS = Path.of("/proc/net/netfilter/nfnetlink_queue");
    private static final int COUNTED_FULL = 5;
    private static final int COUNTED_UNDELIVERED = 6;

    private static final int SUBSYSTEM = 3 << 8;
    private static final int PACKET = SUBSYSTEM;
    private static final int VERDICT = SUBSYSTEM | 1;
    private static final int CONFIG = SUBSYSTEM | 2;
    private static final int ERROR = 2;

    private static final int FLAG_REQUEST = 1;
    private static final int FLAG_ACK = 4;
    private static final int MESSAGE_HEADER = 16;
    private static final int HEADERS = MESSAGE_HEADER + 4;
    private static final int ATTRIBUTE_HEADER = 4;
    private static final int ATTRIBUTE_MAX = 0xffff;

    private static final int CONFIG_COMMAND = 1;
    private static final int CONFIG_PARAMS = 2;
    private static final int CONFIG_LENGTH_MAX = 3;
    private static final byte COMMAND_BIND = 1;
    private static final byte COPY_PACKET = 2;
    private static final int PACKET_HEADER = 1;
    private static final int VERDICT_HEADER = 2;
    private static final int PAYLOAD = 10;
    private static final int ACCEPT = 1;

    private static final int EPERM = 1;
    private static final int EBUSY = 16;
    private static final int ANSWER_MILLIS = 10_000;

    /** A packet that waits for a verdict, with its IP and TCP headers. The bytes are valid until the next packet is received. */
    record Packet(int id, ByteBuffer bytes) {}

    private final Netlink netlink;
    private final int number;
    private final ByteBuffer incoming = Netlink.buffer(2 * ATTRIBUTE_MAX);
    private final ByteBuffer outgoing = Netlink.buffer(2 * ATTRIBUTE_MAX);

    private QueueSocket(Netlink netlink, int number) {
        this.netlink = netlink;
        this.number = number;
    }

    /**
     * Creates the queue with this number. Returns an empty result if another process uses it.
     *
     * @param lengthMax the maximum number of packets
     */
    static Optional<QueueSocket> bind(int number, int lengthMax) {
        var socket = new QueueSocket(Netlink.open(), number);
        var error = socket.configure(CONFIG_COMMAND, socket.value(4).put(COMMAND_BIND));
        if (error == 0)
            error = socket.configure(CONFIG_LENGTH_MAX, socket.value(4).putInt(lengthMax));
        if (error == 0)
            error = socket.configure(
                    CONFIG_PARAMS, socket.value(5).putInt(ATTRIBUTE_MAX).put(COPY_PACKET));
        if (error == 0) return Optional.of(socket);
        socket.close();
        if (error == EPERM || error == EBUSY) return Optional.empty();
        throw new IllegalStateException("the kernel refuses queue " + number + " with error " + error);
    }

    int number() {
        return number;
    }

    boolean awaits(int millis) {
        return netlink.awaits(millis);
    }

    /** Returns the next packet, or null if there is none. */
    @Nullable
    Packet receive() {
        do {
            netlink.receive(incoming);
            if (incoming.limit() < HEADERS) return null;
        } while (typeOf(incoming) != PACKET);
        return read(incoming);
    }

    /** Releases the packet, unchanged or with other bytes. */
    void accept(int id, @Nullable ByteBuffer changed) {
        begin(VERDICT, FLAG_REQUEST);
        append(VERDICT_HEADER, value(8).putInt(ACCEPT).putInt(id));
        if (changed != null) append(PAYLOAD, changed.position(changed.limit()));
        send();
    }

    /** Returns the number of packets that the kernel has dropped because the queue or the socket's buffer was full. */
    long dropped() {
        try (var lines = Files.lines(COUNTERS)) {
            return lines.map(line -> line.strip().split("\\s+"))
                    .filter(counters -> Integer.parseInt(counters[0]) == number)
                    .mapToLong(counters ->
                            Long.parseLong(counters[COUNTED_FULL]) + Long.parseLong(counters[COUNTED_UNDELIVERED]))
                    .sum();
        } catch (IOException unreadable) {
            throw new UncheckedIOException("the counters of queue " + number + " cannot be read", unreadable);
        }
    }

    /** Closes the queue. The kernel drops packets that still wait. */
    @Override
    public void close() {
        netlink.close();
    }

    private static Packet read(ByteBuffer message) {
        var id = 0;
        var bytes = message.duplicate();
        var at = HEADERS;
        while (at + ATTRIBUTE_HEADER <= message.limit()) {
            var length = Short.toUnsignedInt(message.getShort(at));
            var type = message.getShort(at + 2);
            if (type == PACKET_HEADER) id = big(message).getInt(at + ATTRIBUTE_HEADER);
            if (type == PAYLOAD) bytes = big(message.slice(at + ATTRIBUTE_HEADER, length - ATTRIBUTE_HEADER));
            at += aligned(length);
        }
        return new Packet(id, bytes);
    }

    /** Returns the error code, or 0. Until packets are requested, the kernel sends only answers. */
    private int configure(int attribute, ByteBuffer value) {
        begin(CONFIG, FLAG_REQUEST | FLAG_ACK);
        append(attribute, value.position(value.capacity()));
        send();
        if (!netlink.awaits(ANSWER_MILLIS)) throw new IllegalStateException("the kernel does not answer");
        netlink.receive(incoming);
        if (incoming.limit() < HEADERS || typeOf(incoming) != ERROR)
            throw new IllegalStateException("unexpected answer of the kernel");
        return -incoming.getInt(MESSAGE_HEADER);
    }

    private static int typeOf(ByteBuffer message) {
        return message.getShort(4);
    }

    private void begin(int type, int flags) {
        outgoing.clear();
        outgoing.putInt(0)
                .putShort((short) type)
                .putShort((short) flags)
                .putInt(0)
                .putInt(0);
        outgoing.putShort((short) 0).putShort(Short.reverseBytes((short) number));
    }

    /** Appends an attribute with the bytes before the position of the value. */
    private void append(int type, ByteBuffer value) {
        value.flip();
        var end = outgoing.position() + aligned(ATTRIBUTE_HEADER + value.limit());
        outgoing.putShort((short) (ATTRIBUTE_HEADER + value.limit())).putShort((short) type);
        outgoing.put(value);
        outgoing.position(end);
    }

    private void send() {
        outgoing.putInt(0, outgoing.position());
        netlink.send(outgoing);
    }

    private ByteBuffer value(int size) {
        return ByteBuffer.allocate(size);
    }

    private static ByteBuffer big(ByteBuffer buffer) {
        return buffer.duplicate().order(ByteOrder.BIG_ENDIAN);
    }

    private static int aligned(int length) {
        return (length + 3) & ~3;
    }
}
