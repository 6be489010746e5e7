package dev.parvi.runtime.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.NotServing;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.tls.TlsSettings;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ManagementServerTest {
    private static final SignIn SIGN_IN = SignIn.start(SecuritySettings.from(ConfigFactory.load()));
    private final CountDownLatch held = new CountDownLatch(1);
    private ManagementServer server;

    @BeforeEach
    void start() throws IOException {
        server = ManagementServer.bind("127.0.0.1", 0, List.of("ops.example"), TlsSettings.NONE, SIGN_IN);
        server.on("GET", "/quick", () -> Answer.text(200, "text/plain", "quick"))
                .on("GET", "/ready", () -> Answer.text(200, "text/plain", "ready"))
                .on("GET", "/fails", () -> {
                    throw new IllegalStateException("on purpose");
                })
                .on("GET", "/away", () -> {
                    throw new CompletionException(new NotServing("the store does not answer"));
                })
                .on("PUT", "/quick", request -> Answer.text(200, "text/plain", request.bodyText()))
                .on("GET", "/one/*", request -> Answer.text(200, "text/plain", request.rest()))
                .on(
                        "GET",
                        "/any/**",
                        request -> Answer.text(
                                200,
                                "text/plain",
                                request.entityType() + " " + request.entityId() + " " + request.query()))
                .onSlow("GET", "/slow", request -> {
                    awaitHeld();
                    return Answer.text(200, "text/plain", "slow");
                })
                .onSlow("POST", "/large", 2_000, request -> Answer.text(200, "text/plain", "taken"))
                .start();
    }

    @AfterEach
    void stop() {
        held.countDown();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /quick, 200, quick",
        "GET /one/a, 200, a",
        "GET /one/a/b, 404, There is no route /one/a/b",
        "GET /any/account/a%2Fb/c?at=3&at=4&x, '200', 'account a/b/c {at=4, x=}'",
        "GET /any/a?at=%zz, 400, Bad Request",
        "DELETE /quick, 405, accepts only",
        "GET /none, 404, 'the routes are /any/**, /away, /fails, /large, /one/*, /quick, /ready, /slow'",
    })
    void an_unknown_route_is_refused_with_the_existing_ones(String line, int status, String expected)
            throws IOException {
        assertThat(send(line, "", "")).startsWith("HTTP/1.1 " + status).contains(expected);
    }

    @Test
    void the_size_limit_of_a_body_depends_on_its_route() throws IOException {
        assertThat(send("PUT /quick", "", "x".repeat(1_024))).contains(" 200 ").contains("x".repeat(1_024));
        assertThat(send("PUT /quick", "", "x".repeat(1_025))).contains(" 413 ");
        assertThat(send("POST /large", "", "x".repeat(2_000))).contains(" 200 ");
        assertThat(send("POST /large", "", "x".repeat(2_001))).contains(" 413 ").contains("at most 2000 bytes");
    }

    @Test
    void slow_requests_do_not_block_others_and_are_limited() throws IOException {
        var asking = new ArrayList<Socket>();
        try {
            for (var n = 0; n < 100; n++) asking.add(open("GET /slow", "", ""));
            // Sixteen requests are in progress, and sixty-four may wait.
            await().atMost(Duration.ofMinutes(1)).until(() -> answered(asking).size() == 20);
            var refused = answered(asking);
            for (var each : refused) assertThat(answer(each)).contains(" 503 ").contains("\"busy\"");
            assertThat(send("GET /quick", "", "")).contains("quick");
            held.countDown();
            for (var each : asking)
                if (!refused.contains(each)) assertThat(answer(each)).contains(" 200 ");
        } finally {
            for (var each : asking) each.close();
        }
    }

    private static List<Socket> answered(List<Socket> asking) throws IOException {
        var answered = new ArrayList<Socket>();
        for (var each : asking) if (each.getInputStream().available() > 0) answered.add(each);
        return answered;
    }

    @Test
    void a_failed_route_returns_an_error() throws IOException {
        assertThat(send("GET /fails", "", "")).contains(" 500 ").contains("See its log for the reason");
        assertThat(send("GET /away", "", "")).contains(" 503 ").contains("the store does not answer");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /quick | Host: localhost:9080 | 200",
                "GET /quick | Host: LOCALHOST:9080 | 200",
                "GET /quick | Host: [::1]:9080 | 200",
                "GET /quick | Host: Ops.example:9080 | 200",
                // DNS rebinding: the page uses its own host name for this address.
                // Its other headers are not trustworthy.
                "GET /quick | Host: evil.example | 403",
                "GET /quick | Host: evil.example;User-Agent: curl/8 | 403",
                "GET /quick | Host: 127.0.0.1.evil.example | 403",
                "PUT /quick | Host: evil.example;Origin: http://evil.example | 403",
                // Health checks may use host names that the node does not know.
                "GET /ready | Host: parvi-0.parvi:9080 | 200",
                // A page of another origin sends a request to this address.
                "PUT /quick | Host: 127.0.0.1:9080;Origin: http://evil.example | 403",
                "PUT /quick | Host: 127.0.0.1:9080;Origin: null | 403",
                "PUT /quick | Host: 127.0.0.1:9080;Origin: http://127.0.0.1:8080 | 403",
                "GET /quick | Host: 127.0.0.1:9080;Sec-Fetch-Site: cross-site;Sec-Fetch-Mode: no-cors | 403",
                // A link, the console itself, a program, and a proxy that changes the host.
                "GET /quick | Host: 127.0.0.1:9080;Sec-Fetch-Site: cross-site;Sec-Fetch-Mode: navigate | 200",
                "PUT /quick | Host: 127.0.0.1:9080;Origin: http://127.0.0.1:9080 | 200",
                "PUT /quick | Host: 127.0.0.1:9080 | 200",
                "PUT /quick | Host: 10.0.0.7:9080;Origin: https://ops.example | 200",
            })
    void requests_of_other_origins_are_refused(String line, String headers, int status) throws IOException {
        assertThat(send(line, headers.replace(";", "\r\n") + "\r\n", "x")).startsWith("HTTP/1.1 " + status);
    }

    private void awaitHeld() {
        try {
            held.await();
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private String send(String line, String headers, String body) throws IOException {
        try (var socket = open(line, headers, body)) {
            return answer(socket);
        }
    }

    private Socket open(String line, String headers, String body) throws IOException {
        var socket = new Socket("127.0.0.1", server.address().getPort());
        var host = headers.contains("Host:") ? "" : "Host: 127.0.0.1\r\n";
        var length = line.startsWith("GET") ? "" : "Content-Length: " + body.length() + "\r\n";
        var text = line + " HTTP/1.1\r\n" + host + headers + length + "Connection: close\r\n\r\n"
                + (line.startsWith("GET") ? "" : body);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String answer(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
