package dev.parvi.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(60)
@Isolated("It lists the sockets of the JVM.")
class SocketServerIT {
    private static final int LENGTH = 20_000_000;

    private final ActorSystem system = ActorSystem.create(
            "sockets-test",
            ConfigFactory.parseString("pekko.loglevel = OFF, pekko.daemonic = on")
                    .withFallback(ConfigFactory.load()));

    @AfterEach
    void terminate() {
        system.terminate();
    }

    private SocketServer start(Flow<ByteString, ByteString, NotUsed> answer) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return SocketServer.bind(
                system,
                address,
                100,
                socket -> Flow.fromGraph(socket).join(answer).run(system));
    }

    private static Socket connect(SocketServer server) throws IOException {
        return new Socket(server.address().getAddress(), server.address().getPort());
    }

    @Test
    void data_arrives_complete_if_both_sides_have_to_wait() throws Exception {
        var sent = new byte[LENGTH];
        new Random(1).nextBytes(sent);
        try (var client = connect(start(Flow.create()))) {
            var sending = CompletableFuture.runAsync(() -> {
                try {
                    client.getOutputStream().write(sent);
                    client.shutdownOutput();
                } catch (IOException failure) {
                    throw new IllegalStateException(failure);
                }
            });
            // All buffers between the two directions fill up.
            Thread.sleep(500);
            assertThat(sending).isNotDone();

            assertThat(client.getInputStream().readAllBytes()).isEqualTo(sent);
            sending.join();
        }
    }

    @Test
    void the_last_data_is_sent_after_both_sides_of_the_stream_have_ended() throws Exception {
        var answer = ByteString.fromArray(new byte[LENGTH]);
        try (var client = connect(start(Flow.<ByteString>create().take(1).map(any -> answer)))) {
            client.getOutputStream().write(1);
            Thread.sleep(500);

            assertThat(client.getInputStream().readAllBytes()).hasSize(LENGTH);
        }
    }

    @Test
    void a_failure_in_the_stream_resets_the_connection() throws Exception {
        var failing = Flow.<ByteString>create().map(any -> {
            if (any.nonEmpty()) throw new IllegalStateException("for the test");
            return any;
        });
        try (var client = connect(start(failing))) {
            client.getOutputStream().write(1);

            assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void the_port_is_free_after_unbind_while_connections_continue() throws Exception {
        var server = start(Flow.create());
        try (var client = connect(server)) {
            client.getOutputStream().write(7);
            assertThat(client.getInputStream().read()).isEqualTo(7);

            server.unbind().get(10, TimeUnit.SECONDS);

            new ServerSocket(server.address().getPort(), 1, server.address().getAddress()).close();
            client.getOutputStream().write(8);
            assertThat(client.getInputStream().read()).isEqualTo(8);
        }
    }

    @Test
    void closed_connections_release_their_file_descriptors() throws Exception {
        var server = start(Flow.create());
        echoOnce(server);
        var before = openSockets();

        for (var n = 0; n < 100; n++) connect(server).close();
        // The server accepts in order, so it has seen the others when it answers.
        echoOnce(server);

        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(openSockets()).isSubsetOf(before));
    }

    private static void echoOnce(SocketServer server) throws IOException {
        try (var client = connect(server)) {
            client.getOutputStream().write(7);
            assertThat(client.getInputStream().read()).isEqualTo(7);
        }
    }

    /** Returns names such as {@code socket:[4711]}, which a new socket does not reuse, unlike the number of a descriptor. */
    private static Set<String> openSockets() throws IOException {
        var sockets = new HashSet<String>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var descriptor : descriptors) {
                try {
                    var name = Files.readSymbolicLink(descriptor).toString();
                    if (name.startsWith("socket:")) sockets.add(name);
                } catch (NoSuchFileException closed) {
                    // It was closed after it had been listed.
                }
            }
        }
        return sockets;
    }
}
