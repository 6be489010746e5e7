package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.MemoryClient.Delivery;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests the refusal of requests under overload and above rate limits. */
class AdmissionIT {
    private static final String DEPOSIT = "{\"amount\": 1}";
    private static final String POST = "POST /wallet/a/deposit HTTP/1.1\r\nHost: h\r\nContent-Length: ";

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
    }

    private static String read(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Starts commands that remain pending for a long time. */
    private static List<Socket> busy(TestHttpServer server, int count) throws IOException {
        server.entities.from(Delivery.SILENT);
        var sockets = new ArrayList<Socket>();
        for (var n = 0; n < count; n++) {
            sockets.add(server.connect());
            send(sockets.get(n), POST + DEPOSIT.length() + "\r\n\r\n" + DEPOSIT);
        }
        Awaitility.await().until(() -> server.entities.attempts().size() == count);
        return sockets;
    }

    private static void requireOverloaded(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.body()).contains("\"code\":\"overloaded\"", "\"retryable\":true");
        assertThat(answer.headers().firstValue("Retry-After"))
                .hasValueSatisfying(seconds -> assertThat(seconds).matches("[123]"));
    }

    @Test
    void excess_commands_and_queries_are_refused_at_once() throws IOException {
        try (var server = new TestHttpServer(
                "parvi.http { requests-max = 3, requests-min = 3, queue-max = 0, attempt-timeout = 30s }")) {
            var busy = busy(server, 3);

            requireOverloaded(server.post("/wallet/b/deposit", DEPOSIT));
            requireOverloaded(server.get("/wallet/b"));
            requireOverloaded(server.get("/wallet/b/events"));
            var asProgram = new String[] {"Accept", "text/event-stream, application/problem+json"};
            requireOverloaded(server.get("/wallet/b/events?snapshot=true", asProgram));
            requireOverloaded(server.get("/wallet"));
            assertThat(server.entities.attempts()).hasSize(3);
            assertThat(server.get("/openapi.json").statusCode()).isEqualTo(200);
            assertThat(server.api.figures().toMap())
                    .containsEntry("overloaded", 5L)
                    .containsEntry("requests", 3L);
            for (var socket : busy) socket.close();
        }
    }

    @Test
    void an_excess_request_is_refused_before_its_body_arrives() throws IOException {
        try (var server = new TestHttpServer(
                        "parvi.http { requests-max = 1, requests-min = 1, queue-max = 0, attempt-timeout = 30s }");
                var late = server.connect()) {
            var busy = busy(server, 1);
            send(late, POST + "500000\r\nExpect: 100-continue\r\nConnection: close\r\n\r\n");

            assertThat(read(late)).startsWith("HTTP/1.1 503").contains("overloaded", "Retry-After: ");
            for (var socket : busy) socket.close();
        }
    }

    @Test
    void every_response_releases_its_permit() {
        try (var server = new TestHttpServer("parvi.http { requests-max = 1, requests-min = 1, queue-max = 0 }")) {
            for (var n = 0; n < 20; n++) {
                assertThat(server.post("/wallet/a/deposit", DEPOSIT).statusCode())
                        .isEqualTo(200);
                assertThat(server.get("/wallet/a").statusCode()).isEqualTo(200);
                assertThat(server.post("/wallet/a/deposit", "{\"amount\": []}").statusCode())
                        .isEqualTo(400);
                assertThat(server.get("/wallet/a/events?limit=x").statusCode()).isEqualTo(400);
                assertThat(server.get("/wallet/a/events").statusCode()).isEqualTo(200);
            }
            assertThat(server.api.figures().toMap())
                    .containsEntry("requests", 0L)
                    .containsEntry("overloaded", 0L);
        }
    }

    @Test
    void a_request_that_waits_for_a_moving_entity_releases_its_permit() throws IOException {
        try (var server = new TestHttpServer(
                "parvi.http { requests-max = 1, requests-min = 1, queue-max = 1, backoff-min = 2s, backoff-max = 2s }")) {
            server.entities.nextDeliveries(Delivery.NOT_SERVED);
            try (var waiting = server.connect()) {
                send(waiting, POST + DEPOSIT.length() + "\r\nConnection: close\r\n\r\n" + DEPOSIT);
                Awaitility.await()
                        .until(() -> server.api.figures().requests() == 1
                                && server.api.figures().running() == 0);

                assertThat(server.get("/wallet/b").statusCode()).isEqualTo(200);
                assertThat(read(waiting)).startsWith("HTTP/1.1 200");
            }
        }
    }

    @Test
    void a_request_without_a_permit_is_queued() throws Exception {
        try (var server = new TestHttpServer("parvi.http { requests-max = 1, requests-min = 1, queue-wait = 10s }")) {
            server.entities.nextDeliveries(Delivery.HELD);
            try (var first = server.connect()) {
                send(first, POST + DEPOSIT.length() + "\r\nConnection: close\r\n\r\n" + DEPOSIT);
                Awaitility.await().until(() -> server.entities.attempts().size() == 1);

                var second = CompletableFuture.supplyAsync(() -> server.get("/wallet/a"));
                Awaitility.await().until(() -> server.api.figures().queued() == 1);
                server.entities.release();
                assertThat(second.join().statusCode()).isEqualTo(200);
                assertThat(server.entities.attempts()).hasSize(2);
                assertThat(read(first)).startsWith("HTTP/1.1 200");
            }
        }
    }

    @Test
    void a_queued_request_is_refused_after_the_maximum_wait() throws IOException {
        try (var server = new TestHttpServer(
                "parvi.http { requests-max = 1, requests-min = 1, queue-wait = 300ms, attempt-timeout = 30s }")) {
            var busy = busy(server, 1);
            var started = System.nanoTime();

            requireOverloaded(server.post("/wallet/b/deposit", DEPOSIT));
            assertThat((System.nanoTime() - started) / 1e9).isGreaterThan(0.25);
            assertThat(server.entities.attempts()).hasSize(1);
            for (var socket : busy) socket.close();
        }
    }

    @Test
    void the_rate_limit_of_an_entity_does_not_affect_others() {
        try (var server = new TestHttpServer("parvi.http.rates.entity-max = 0.01")) {
            assertThat(server.post("/wallet/a/deposit", DEPOSIT).statusCode()).isEqualTo(200);

            var second = server.post("/wallet/a/deposit", DEPOSIT);
            assertThat(second.statusCode()).isEqualTo(429);
            assertThat(second.body())
                    .contains("\"code\":\"too-many-requests\"", "0.01 commands per second", "\"retryable\":true");
            assertThat(second.headers().firstValue("Retry-After"))
                    .hasValueSatisfying(
                            seconds -> assertThat(Integer.parseInt(seconds)).isBetween(40, 101));
            assertThat(server.get("/wallet/a").statusCode()).isEqualTo(200);
            assertThat(server.post("/wallet/b/deposit", DEPOSIT).statusCode()).isEqualTo(200);
            assertThat(server.api.figures().refused()).containsEntry("entity-rate", 1L);
        }
    }

    @Test
    void the_request_rate_of_a_caller_is_limited() {
        try (var server = new TestHttpServer("parvi.http.rates.source-max = 0.01")) {
            assertThat(server.get("/wallet/a").statusCode()).isEqualTo(200);
            assertThat(server.get("/wallet/b").statusCode()).isEqualTo(429);
            assertThat(server.api.figures().refused()).containsEntry("caller-rate", 1L);
        }
    }

    @Test
    void rates_are_limited_by_principal_or_else_by_forwarded_address() {
        try (var server = new TestHttpServer("parvi.http { principal-header = X-User, proxies = [127.0.0.1],"
                + " rates { source-max = 0.01, principal-max = 0.01 } }")) {
            assertThat(server.get("/wallet/a", "X-User", "alice").statusCode()).isEqualTo(200);
            assertThat(server.get("/wallet/a", "X-User", "alice").statusCode()).isEqualTo(429);
            assertThat(server.get("/wallet/a", "X-User", "bob").statusCode()).isEqualTo(200);
            assertThat(server.get("/wallet/a", "X-Forwarded-For", "192.0.2.1").statusCode())
                    .isEqualTo(200);
            assertThat(server.get("/wallet/a", "X-Forwarded-For", "192.0.2.1").statusCode())
                    .isEqualTo(429);
            assertThat(server.get("/wallet/a", "X-Forwarded-For", "192.0.2.1, 192.0.2.2")
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void unfinished_long_bodies_do_not_block_short_ones() throws IOException {
        try (var server = new TestHttpServer("parvi.http.bodies-bytes-max = 100KiB")) {
            var slow = new ArrayList<Socket>();
            for (var n = 0; n < 4; n++) {
                slow.add(server.connect());
                send(slow.get(n), POST + "500000\r\nConnection: close\r\n\r\n" + " ".repeat(60_000));
            }

            Awaitility.await().until(() -> server.api.figures().refused().getOrDefault("bodies", 0L) >= 2);
            assertThat(server.post("/wallet/a/deposit", DEPOSIT).statusCode()).isEqualTo(200);
            assertThat(server.post("/wallet/a/deposit", DEPOSIT + " ".repeat(200_000))
                            .statusCode())
                    .isEqualTo(503);
            for (var socket : slow) socket.close();

            Awaitility.await()
                    .untilAsserted(() -> assertThat(server.post("/wallet/a/deposit", DEPOSIT + " ".repeat(80_000))
                                    .statusCode())
                            .isEqualTo(200));
        }
    }

    @Test
    void a_client_that_sends_a_hundred_times_too_much_gets_a_response() {
        try (var server = TestHttpServer.start()) {
            Awaitility.await().atMost(Duration.ofMinutes(5)).until(() -> sendsTooMuchInTime(server));
        }
    }

    /** Returns false if this machine has needed longer than the five seconds for which the server discards input. */
    private static boolean sendsTooMuchInTime(TestHttpServer server) throws IOException {
        var begun = System.nanoTime();
        try (var sending = server.connect()) {
            send(sending, POST + 100_000_000 + "\r\n\r\n");
            var chunk = new byte[1_000_000];
            for (var n = 0; n < 100; n++) sending.getOutputStream().write(chunk);

            assertThat(read(sending)).startsWith("HTTP/1.1 413").contains("body-too-large", "Connection: close");
            return true;
        } catch (SocketException cut) {
            assertThat(Duration.ofNanos(System.nanoTime() - begun))
                    .as("%s", cut)
                    .isGreaterThan(Duration.ofSeconds(5));
            return false;
        }
    }

    @Test
    void responses_do_not_name_the_server() {
        try (var server = TestHttpServer.start()) {
            assertThat(server.get("/wallet/a").headers().firstValue("Server")).isEmpty();
            assertThat(server.raw("nonsense\r\n\r\n"))
                    .startsWith("HTTP/1.1 400")
                    .doesNotContain("Server:");
        }
    }

    @Test
    void a_request_may_have_exactly_the_stated_number_of_headers() {
        try (var server = new TestHttpServer("parvi.http.headers-max = 10")) {
            var head = "GET /wallet/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";

            assertThat(server.raw(head + "X-A: 1\r\n".repeat(8) + "\r\n")).startsWith("HTTP/1.1 200");
            assertThat(server.raw(head + "X-A: 1\r\n".repeat(9) + "\r\n")).contains("may have 10 headers");
        }
    }

    @Test
    void a_response_above_the_total_limit_is_refused_with_the_setting_to_change()
            throws IOException, InterruptedException {
        try (var server = new TestHttpServer("parvi.http.answers-bytes-max = 100KiB")) {
            var page = HttpRequest.newBuilder(server.uri("/docs/swagger-ui-bundle.js"));
            var answer = server.http.send(page.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).isEqualTo(500);
            assertThat(answer.body()).contains("parvi.http.answers-bytes-max");
        }
    }
}
