package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.http.MemoryClient.Delivery;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests the drain: the server accepts no new requests, completes pending ones, and closes all connections. */
class DrainIT {
    private static final String DEPOSIT =
            "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nContent-Length: 13\r\n\r\n{\"amount\": 1}";

    @Test
    void a_request_in_flight_is_answered_and_its_connection_closed() throws IOException {
        try (var server = TestHttpServer.start();
                var busy = server.connect()) {
            server.entities.nextDeliveries(Delivery.HELD);
            send(busy, DEPOSIT);
            Awaitility.await().until(() -> !server.entities.attempts().isEmpty());

            var drained = server.api.drain(Duration.ofSeconds(40));
            server.entities.release();
            var answer = read(busy);
            drained.orTimeout(60, TimeUnit.SECONDS).join();

            assertThat(answer).startsWith("HTTP/1.1 200").contains("{\"balance\":\"1\"}", "Connection: close");
            assertThatThrownBy(server::connect).isInstanceOf(IOException.class);
        }
    }

    @Test
    void a_busy_connection_gets_connection_close_before_it_is_closed() throws IOException {
        try (var server = TestHttpServer.start();
                var busy = server.connect()) {
            send(busy, "GET /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n");
            assertThat(busy.getInputStream().read()).isEqualTo('H');
            var second = "GET /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1);

            var drained = server.api.drain(Duration.ofSeconds(40));
            busy.getOutputStream().write(second);

            assertThat(read(busy)).endsWith("{\"balance\":\"0\"}").containsOnlyOnce("Connection: close");
            drained.orTimeout(60, TimeUnit.SECONDS).join();
        }
    }

    @Test
    void an_idle_connection_does_not_delay_the_drain() throws IOException {
        try (var server = TestHttpServer.start();
                var idle = server.connect()) {
            send(idle, "GET /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n");
            assertThat(idle.getInputStream().read()).isEqualTo('H');

            server.api
                    .drain(Duration.ofMinutes(2))
                    .orTimeout(60, TimeUnit.SECONDS)
                    .join();
        }
    }

    @Test
    void a_request_that_is_not_answered_in_time_has_an_unknown_outcome() throws IOException {
        try (var server = TestHttpServer.start();
                var stuck = server.connect()) {
            server.entities.from(Delivery.SILENT);
            send(stuck, DEPOSIT);
            Awaitility.await().until(() -> !server.entities.attempts().isEmpty());

            server.api.drain(Duration.ofMillis(300));

            assertThat(read(stuck)).startsWith("HTTP/1.1 504").contains("outcome-unknown", "Connection: close");
        }
    }

    private static void send(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
    }

    private static String read(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
