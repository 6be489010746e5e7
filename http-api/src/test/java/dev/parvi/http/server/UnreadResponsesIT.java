package dev.parvi.http.server;

import static dev.parvi.http.server.TestListener.get;
import static dev.parvi.http.server.TestListener.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.parvi.http.admission.Reason;
import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a response is counted for as long as it is in memory, and is released with its connection. */
@Execution(ExecutionMode.CONCURRENT)
class UnreadResponsesIT {
    private static final int LONG = 12_000_000;
    private static final String REQUEST = "GET /big?" + LONG + " HTTP/1.1\r\nHost: h\r\n\r\n";

    private final List<Socket> sockets = new ArrayList<>();
    private TlsSettings tls = TlsSettings.NONE;

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void close() throws IOException {
        for (var socket : sockets) socket.close();
    }

    @Test
    void with_tls_unread_responses_count_whole_and_read_ones_not_at_all() throws IOException {
        try (var listener = start(100, true)) {
            var reading = connect(listener);
            for (var n = 0; n < 4; n++) assertThat(get(reading, "/big?" + LONG)).contains("200");
            for (var n = 0; n < 6; n++) begin(connect(listener));

            await().until(() -> listener.cuts(Reason.SLOW_ANSWER) >= 3);
            assertThat(get(reading, "/")).contains("200");
        }
    }

    @Test
    void a_replaced_connection_does_not_keep_its_response() throws IOException {
        try (var listener = start(1, false)) {
            var replaced = begin(connect(listener));

            assertThat(get(connect(listener), "/")).contains("200");

            assertThatIOException().isThrownBy(() -> replaced.getInputStream().readNBytes(LONG));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_leaving_node_lets_a_client_read_its_response(boolean isEncrypted) throws IOException {
        try (var listener = start(100, isEncrypted)) {
            var slow = begin(connect(listener));

            var gone = listener.listener.terminate(Duration.ofSeconds(60));

            assertThat(slow.getInputStream().readNBytes(LONG)).hasSize(LONG);
            gone.orTimeout(60, TimeUnit.SECONDS).join();
        }
    }

    @Test
    void a_half_closed_connection_ends_after_its_pipelined_responses() throws IOException {
        try (var listener = start(100, false)) {
            var client = connect(listener);
            send(client, REQUEST.repeat(2));
            client.shutdownOutput();

            assertThat(client.getInputStream().readAllBytes().length).isGreaterThan(2 * LONG);
        }
    }

    private TestListener start(int connectionsMax, boolean isEncrypted) {
        if (isEncrypted) {
            CertificateAuthority.create("authority").issue(folder, "node", List.of(), List.of("127.0.0.1"));
            tls = new TlsSettings(TlsFolder.open(folder), TlsSettings.ClientCertificates.OFF);
        }
        var patient = Duration.ofMinutes(5);
        return new TestListener(
                new ConnectionSettings(connectionsMax, 0, 1, patient, patient, patient, 1, 40_000_000), tls);
    }

    private Socket connect(TestListener listener) throws IOException {
        var socket = listener.connect();
        sockets.add(socket);
        if (tls.folder().isEmpty()) return socket;
        var factory = tls.folder().get().context().getSocketFactory();
        // The garbage collector would close it.
        sockets.add(factory.createSocket(socket, "127.0.0.1", socket.getPort(), true));
        return sockets.get(sockets.size() - 1);
    }

    /** Reads only the first byte of a long response. */
    private static Socket begin(Socket socket) throws IOException {
        send(socket, REQUEST);
        assertThat(socket.getInputStream().read()).isEqualTo('H');
        return socket;
    }
}
