package dev.parvi.scenarios;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A name server on loopback for one name. It answers an SRV query with the registered ports on 127.0.0.1, as the
 * headless service of a StatefulSet lists its pods: one target each, with its address as an additional record (RFC
 * 1035, RFC 2782).
 */
final class SrvServer implements AutoCloseable {
    private static final int HEADER = 12;
    private static final int MESSAGE_MAX = 512;
    private static final int ANSWERED = 0x8580;
    private static final int NO_SUCH_NAME = 0x8583;
    private static final int SRV = 33;
    private static final int A = 1;
    private static final int INTERNET = 1;
    private static final int TTL_SECONDS = 5;

    private final byte[] known;
    private final DatagramSocket socket;
    private final List<Integer> ports = new CopyOnWriteArrayList<>();
    private final AtomicInteger asked = new AtomicInteger();

    private SrvServer(String known, DatagramSocket socket) {
        this.known = name(known);
        this.socket = socket;
    }

    static SrvServer start(String known) throws IOException {
        var server = new SrvServer(known, new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        var thread = new Thread(server::serve, "name-server");
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    int port() {
        return socket.getLocalPort();
    }

    /** Returns the number of queries received. */
    int asked() {
        return asked.get();
    }

    /** Adds the port to later answers. */
    void list(int port) {
        ports.add(port);
    }

    void unlist(int port) {
        ports.remove((Integer) port);
    }

    @Override
    public void close() {
        socket.close();
    }

    private void serve() {
        var buffer = new byte[MESSAGE_MAX];
        while (!socket.isClosed()) {
            var query = new DatagramPacket(buffer, buffer.length);
            try {
                socket.receive(query);
                asked.incrementAndGet();
                var answer = answer(Arrays.copyOf(buffer, query.getLength()));
                socket.send(new DatagramPacket(answer, answer.length, query.getSocketAddress()));
            } catch (IOException closed) {
                if (!socket.isClosed()) throw new UncheckedIOException(closed);
            }
        }
    }

    /** Builds a response with the question, a record for each port, and the addresses of all targets. */
    private byte[] answer(byte[] query) throws IOException {
        var question = Arrays.copyOfRange(query, HEADER, endOfQuestion(query));
        var isForServices = ByteBuffer.wrap(question, question.length - 4, 2).getShort() == SRV;
        var isKnown = Arrays.equals(known, Arrays.copyOf(question, question.length - 4));
        var listed = isKnown && isForServices ? List.copyOf(ports) : List.<Integer>of();
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.write(query, 0, 2);
        out.writeShort(isKnown ? ANSWERED : NO_SUCH_NAME);
        for (var count : new int[] {1, listed.size(), 0, listed.size()}) out.writeShort(count);
        out.write(question);
        for (var port : listed) {
            var target = name("node-" + port + ".nodes.parvi.test");
            record(out, new byte[] {(byte) 0xc0, HEADER}, SRV, 6 + target.length);
            for (var word : new int[] {0, 0, port}) out.writeShort(word);
            out.write(target);
        }
        for (var port : listed) {
            record(out, name("node-" + port + ".nodes.parvi.test"), A, 4);
            out.write(InetAddress.getLoopbackAddress().getAddress());
        }
        return bytes.toByteArray();
    }

    private static void record(DataOutputStream out, byte[] name, int type, int length) throws IOException {
        out.write(name);
        out.writeShort(type);
        out.writeShort(INTERNET);
        out.writeInt(TTL_SECONDS);
        out.writeShort(length);
    }

    private static int endOfQuestion(byte[] query) {
        var at = HEADER;
        while (query[at] != 0) at += query[at] + 1;
        return at + 1 + 4;
    }

    private static byte[] name(String dotted) {
        var bytes = new ByteArrayOutputStream();
        for (var label : dotted.split("\\.")) {
            bytes.write(label.length());
            bytes.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
        }
        bytes.write(0);
        return bytes.toByteArray();
    }
}
