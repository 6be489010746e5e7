package dev.parvi.samples.bank;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestSettings;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Sends frames of HTTP/2 that no client library would, to the port for gRPC of a node that it has started. */
@NullMarked
final class GrpcLimitsIT {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int CONTINUATION = 9;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final byte[] NONE = new byte[0];

    private final int port = TestNode.freePort();

    GrpcLimitsIT() throws IOException {}

    @TestSettings
    Map<String, String> settings() {
        return Map.of(
                "parvi.http.grpc-port",
                Integer.toString(port),
                "parvi.http.head-timeout",
                "1s",
                "parvi.http.answer-timeout",
                "1s");
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void a_client_beyond_a_limit_loses_only_its_own_connection(TestCluster cluster) throws IOException {
        try (var good = new Peer(NONE)) {
            good.call(1);
            assertThat(good.awaitEnd(1)).isTrue();

            requireCut("an endless head", NONE, peer -> {
                peer.send(HEADERS, 0, 1, head());
                for (var n = 0; n < 4; n++) peer.send(CONTINUATION, 0, 1, new byte[16_000]);
            });
            requireCut("empty parts of a head", NONE, peer -> {
                peer.send(HEADERS, 0, 1, head());
                for (var n = 0; n < 100; n++) peer.send(CONTINUATION, 0, 1, NONE);
            });
            requireCut("many references to a header", NONE, peer -> {
                var references = new byte[1_000];
                Arrays.fill(references, (byte) 0x90);
                peer.send(HEADERS, 0, 1, head());
                peer.send(CONTINUATION, END_HEADERS, 1, references);
            });
            requireCut("a long frame", NONE, peer -> peer.send(DATA, 0, 1, new byte[20_000]));
            requireCut("cancellations", NONE, peer -> {
                for (var stream = 1; stream < 6_000; stream += 2) {
                    peer.call(stream);
                    peer.send(RESET, 0, stream, new byte[] {0, 0, 0, 8});
                }
            });
            requireCut("a window without room", new byte[] {0, 4, 0, 0, 0, 0}, peer -> peer.call(1));
            requireCut("cancelled uploads", NONE, peer -> {
                for (var stream = 1; stream < 40; stream += 2) {
                    peer.send(HEADERS, END_HEADERS, stream, head());
                    peer.send(DATA, 0, stream, new byte[16_000]);
                    peer.send(RESET, 0, stream, new byte[] {0, 0, 0, 8});
                }
            });
            try (var silent = new Socket(InetAddress.getLoopbackAddress(), port)) {
                silent.setSoTimeout(10_000);
                assertThat(silent.getInputStream().readAllBytes()).hasSizeLessThan(100);
            }

            good.send(PING, 0, 0, new byte[8]);
            good.call(3);
            assertThat(good.awaitEnd(3)).isTrue();
        }
        assertThat(cluster.node("A").logged()).doesNotContain("ERROR");
    }

    private interface Misuse {
        void by(Peer peer) throws IOException;
    }

    private void requireCut(String what, byte[] settings, Misuse misuse) throws IOException {
        try (var peer = new Peer(settings)) {
            misuse.by(peer);
            assertThat(peer.awaitEnd(Integer.MAX_VALUE)).as(what).isFalse();
        } catch (SocketTimeoutException open) {
            throw new AssertionError("the connection is still open after " + what, open);
        } catch (SocketException reset) {
            assertThat(reset).as(what).hasMessageMatching(".*(reset|pipe).*");
        }
    }

    private static byte[] head() {
        var block = new ByteArrayOutputStream();
        for (var field : List.of(
                ":method POST",
                ":scheme http",
                ":authority localhost",
                ":path /bank.v1.Account/Get",
                "content-type application/grpc",
                "parvi-id a")) {
            block.write(0);
            for (var text : field.split(" ", -1)) {
                block.write(text.length());
                block.writeBytes(text.getBytes(US_ASCII));
            }
        }
        return block.toByteArray();
    }

    private final class Peer implements AutoCloseable {
        private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        private final DataInputStream in = new DataInputStream(socket.getInputStream());

        Peer(byte[] settings) throws IOException {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
            send(SETTINGS, 0, 0, settings);
        }

        void call(int stream) throws IOException {
            send(HEADERS, END_HEADERS, stream, head());
            send(DATA, END_STREAM, stream, new byte[5]);
        }

        void send(int type, int flags, int stream, byte[] payload) throws IOException {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(9 + payload.length)
                            .putInt(payload.length << 8 | type)
                            .put((byte) flags)
                            .putInt(stream)
                            .put(payload)
                            .array());
        }

        /** Returns false if the connection ends before the stream. */
        boolean awaitEnd(int stream) throws IOException {
            for (var head = in.readNBytes(9); head.length == 9; head = in.readNBytes(9)) {
                var frame = ByteBuffer.wrap(head);
                in.readNBytes(frame.getInt(0) >>> 8);
                if (head[3] == HEADERS && (head[4] & END_STREAM) != 0 && frame.getInt(5) == stream) return true;
            }
            return false;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
