package dev.parvi.testkit.onejvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.Link;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("A process that another test starts would keep a closed port open for a moment.")
@Tag("testkits")
final class RelaysIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private static final Link A_TO_B = new Link("A", "B");
    private static final Link B_TO_A = new Link("B", "A");
    private static final Duration A_WHILE = Duration.ofMillis(300);

    private final Relays relays = new Relays("relays");
    private final List<AutoCloseable> open = new ArrayList<>(List.of(relays));
    private Listener a = new Listener();
    private Listener b = new Listener();

    @BeforeEach
    void start() throws IOException {
        relays.enter("A", 1);
        relays.enter("B", 2);
        for (var listener : List.of(a, b)) {
            listener.start();
            open.add(listener.serverSocket);
        }
        a.reachedAt = relays.open("A", a.serverSocket.getLocalPort());
        b.reachedAt = relays.open("B", b.serverSocket.getLocalPort());
    }

    @AfterEach
    void stop() throws Exception {
        for (var each : open) each.close();
        await().atMost(TIMEOUT)
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("relay-")));
    }

    @Test
    void sent_data_arrives() throws IOException {
        var call = call(b, 1);
        send(call, "one ");
        send(call, "two");
        b.awaits("one two");
    }

    @Test
    void unknown_callers_are_refused() throws IOException {
        var call = call(b, 3);
        assertThat(call.getInputStream().read()).isEqualTo(-1);
        b.stays("");
    }

    @Test
    void a_cut_affects_one_direction_and_delays_its_data() throws IOException {
        var there = call(b, 1);
        var back = call(a, 2);
        relays.cut(Set.of(A_TO_B));
        send(there, "there");
        send(back, "back");
        a.awaits("back");
        send(call(b, 1), ", again");
        b.stays("");
        relays.heal();
        b.awaitsAllOf("there", ", again");
    }

    @Test
    void two_cuts_need_two_repairs() throws IOException {
        relays.cut(Set.of(A_TO_B, B_TO_A));
        relays.cut(Set.of(A_TO_B));
        relays.mend(Set.of(A_TO_B, B_TO_A));
        send(call(b, 1), "there");
        send(call(a, 2), "back");
        a.awaits("back");
        b.stays("");
        relays.mend(Set.of(A_TO_B));
        b.awaits("there");
        relays.mend(Set.of(A_TO_B));
    }

    @Test
    void lost_packets_arrive_later() throws IOException {
        var call = call(b, 1);
        relays.lose(A_TO_B, 1);
        send(call, "late");
        b.stays("");
        relays.heal();
        b.awaits("late");
        // Each loss in a row takes twice as long as the one before.
        relays.lose(A_TO_B, 0.2);
        for (var n = 0; n < 5; n++) send(call, "" + n);
        b.awaits("late01234");
    }

    @Test
    void a_disconnected_node_has_no_connections_and_accepts_none() throws IOException {
        var from = call(b, 1);
        var to = call(a, 2);
        send(from, "there");
        send(to, "back");
        b.awaits("there");
        a.awaits("back");
        relays.cut(Set.of(B_TO_A));
        send(to, ", held");
        relays.sever("A");
        assertThat(List.of(from, to)).allMatch(RelaysIT::hasEnded);
        assertThatThrownBy(() -> call(a, 2)).isInstanceOf(ConnectException.class);
        assertThat(call(b, 1).getInputStream().read())
                .as("its UID is no longer known")
                .isEqualTo(-1);

        assertThat(relays.open("A", a.serverSocket.getLocalPort())).isEqualTo(a.reachedAt);
        relays.heal();
        send(call(a, 2), ", again");
        a.awaits("back, again");
    }

    /** Includes the bytes before the first text: the magic number, the stream id, a length, and the start of a message up to its number. */
    private Socket call(Listener target, long uid) throws IOException {
        var call = new Socket(InetAddress.getLoopbackAddress(), target.reachedAt);
        open.add(call);
        var head = ByteBuffer.allocate(Listener.HEAD).order(ByteOrder.LITTLE_ENDIAN);
        head.putLong(Listener.HEAD - Long.BYTES, uid);
        call.getOutputStream().write(head.array());
        return call;
    }

    private static void send(Socket call, String text) throws IOException {
        call.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** The connection ends with a reset if the relay had unread data. */
    private static boolean hasEnded(Socket call) {
        try {
            return call.getInputStream().read() < 0;
        } catch (IOException reset) {
            return true;
        }
    }

    /** Collects the data that arrives at a node, without the headers of the connections. */
    private static final class Listener {
        private static final int HEAD = 21;

        private final ServerSocket serverSocket = serverSocket();
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private int reachedAt;

        private static ServerSocket serverSocket() {
            try {
                return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            } catch (IOException failure) {
                throw new IllegalStateException(failure);
            }
        }

        void start() {
            daemon(() -> {
                try {
                    while (true) {
                        var call = serverSocket.accept();
                        daemon(() -> listen(call));
                    }
                } catch (IOException closed) {
                    Relays.close(serverSocket);
                }
            });
        }

        private static void daemon(Runnable work) {
            var thread = new Thread(work, "listener");
            thread.setDaemon(true);
            thread.start();
        }

        private void listen(Socket call) {
            try (call) {
                call.getInputStream().readNBytes(HEAD);
                // Copied byte by byte, the texts of two connections could be mixed.
                call.getInputStream().transferTo(received);
            } catch (IOException ended) {
                Relays.close(call);
            }
        }

        void awaits(String text) {
            await().atMost(TIMEOUT)
                    .until(() -> received.toString(StandardCharsets.US_ASCII).equals(text));
        }

        void awaitsAllOf(String... texts) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(received.toString(StandardCharsets.US_ASCII))
                            .contains(texts));
        }

        void stays(String text) {
            await().during(A_WHILE)
                    .atMost(A_WHILE.plus(TIMEOUT))
                    .until(() -> received.toString(StandardCharsets.US_ASCII).equals(text));
        }
    }
}
