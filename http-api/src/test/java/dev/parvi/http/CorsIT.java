package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests preflight requests and the CORS headers that let pages of other origins read responses. */
class CorsIT {
    private static final String SHOP = "https://shop.example.org";
    private static final TestHttpServer SERVER = new TestHttpServer("parvi.http { cors.allowed-origins = [\"" + SHOP
            + "\", \"http://localhost:3000\"], cors.max-age = 90s, streams.heartbeat = 100ms }");
    private static final TestHttpServer CLOSED = TestHttpServer.start();

    @BeforeEach
    void forget() {
        SERVER.entities.forgetAttempts();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
        CLOSED.close();
    }

    private static HttpResponse<String> preflight(TestHttpServer server, String path, String origin) {
        return server.options(
                path,
                "Origin",
                origin,
                "Access-Control-Request-Method",
                "POST",
                "Access-Control-Request-Headers",
                "content-type,idempotency-key,if-match,request-timeout,traceparent");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /wallet/a/deposit     | POST, OPTIONS
            /wallet/a/show        | GET, HEAD, POST, OPTIONS
            /wallet/a             | GET, HEAD, DELETE, OPTIONS
            /wallet/a/events      | GET, HEAD, OPTIONS
            /wallet/a/commands/k1 | GET, HEAD, OPTIONS
            /wallet               | GET, HEAD, OPTIONS
            /openapi.json         | GET, HEAD, OPTIONS
            """)
    void a_page_of_a_listed_origin_may_use_the_methods_of_the_path(String path, String methods) {
        var answer = preflight(SERVER, path, SHOP);

        assertThat(answer.statusCode()).isEqualTo(204);
        assertThat(answer.headers().map())
                .containsEntry("access-control-allow-origin", List.of(SHOP))
                .containsEntry("access-control-allow-methods", List.of(methods))
                .containsEntry("allow", List.of(methods))
                .containsEntry("access-control-max-age", List.of("90"))
                .containsEntry("vary", List.of("Origin"))
                .doesNotContainKey("access-control-allow-credentials");
        assertThat(answer.headers().firstValue("access-control-allow-headers").orElseThrow())
                .containsIgnoringCase("Content-Type, Idempotency-Key, If-Match, If-None-Match, Last-Event-ID,"
                        + " Min-Revision, Prefer, Request-Timeout, traceparent");
        assertThat(SERVER.entities.attempts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://evil.example.org",
                "https://shop.example.org.evil.org",
                "https://evilshop.example.org",
                "http://shop.example.org",
                "https://shop.example.org:8443",
                "https://SHOP.example.org",
                "null",
                "*"
            })
    void an_origin_that_is_not_listed_gets_no_cors_headers(String origin) {
        for (var answer : List.of(
                preflight(SERVER, "/wallet/a/deposit", origin),
                SERVER.get("/wallet/a", "Origin", origin),
                SERVER.get("/purse/a", "Origin", origin),
                SERVER.post("/wallet/a/deposit", "{}", "Origin", origin))) {
            assertThat(answer.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control-"));
            assertThat(answer.headers().allValues("vary")).contains("Origin");
        }
    }

    @Test
    void responses_and_problems_expose_the_headers_that_a_client_needs() {
        for (var answer : List.of(
                SERVER.get("/wallet/a", "Origin", SHOP),
                SERVER.post("/wallet/a/deposit", "{}", "Origin", SHOP),
                SERVER.post("/wallet/a/deposit", "{", "Origin", SHOP),
                SERVER.post("/wallet/a/deposit", "{}", "Origin", SHOP, "If-Match", "\"9000\""),
                SERVER.post("/wallet/a/deposit", " ".repeat(2 << 20), "Origin", SHOP),
                SERVER.post("/wallet/a/break", "{}", "Origin", SHOP),
                SERVER.get("/wallet/a/deposit", "Origin", SHOP),
                SERVER.get("/wallet/broken/commands/k1", "Origin", SHOP),
                SERVER.get("/purse/a", "Origin", SHOP),
                SERVER.get("/openapi.json", "Origin", SHOP))) {
            assertThat(answer.headers().map())
                    .containsEntry("access-control-allow-origin", List.of(SHOP))
                    .containsEntry(
                            "access-control-expose-headers",
                            List.of(
                                    "Allow, ETag, Idempotency-Key, Idempotency-Replayed, Location, Parvi-Revision, Possibly-Outdated, Process-Ended, Retry-After, Unreadable-Fields"));
            assertThat(answer.headers().allValues("vary")).contains("Origin");
        }
    }

    @Test
    void responses_vary_by_origin_even_for_requests_without_one() {
        assertThat(SERVER.get("/wallet/a").headers().allValues("vary")).contains("Origin");
    }

    @Test
    void two_origins_in_one_request_are_not_accepted() {
        var answer = SERVER.raw("GET /wallet/a HTTP/1.1\r\nHost: h\r\nConnection: close\r\nOrigin: " + SHOP
                + "\r\nOrigin: https://evil.example.org\r\n\r\n");

        assertThat(answer).startsWith("HTTP/1.1 200").doesNotContain("Access-Control");
    }

    @Test
    void a_stream_can_be_followed_from_another_origin() throws IOException {
        try (var socket = SERVER.connect()) {
            socket.getOutputStream()
                    .write(("GET /wallet/a/events HTTP/1.1\r\nHost: h\r\nAccept: text/event-stream\r\nOrigin: " + SHOP
                                    + "\r\nAccept-Encoding: gzip\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            var lines = new String(socket.getInputStream().readNBytes(700), StandardCharsets.UTF_8);

            assertThat(lines)
                    .contains("Access-Control-Allow-Origin: " + SHOP, "Vary: Origin", "text/event-stream", "id: 1")
                    .doesNotContain("Content-Encoding");
        }
    }

    /** Browsers send a form, or a body without a content type, without a preflight request. */
    @ParameterizedTest
    @CsvSource({"cross-site, https://evil.example.org", "same-site, http://localhost:9080", "cross-site, null"})
    void a_page_of_an_unlisted_origin_cannot_send_commands_without_a_preflight(String site, String origin) {
        for (var server : List.of(SERVER, CLOSED)) {
            server.entities.forgetAttempts();
            var form = new String[] {
                "Sec-Fetch-Site", site, "Origin", origin, "Content-Type", "application/x-www-form-urlencoded"
            };
            var answer = server.post("/wallet/a/deposit", "{\"amount\": 1}", form);

            assertThat(answer.statusCode()).isEqualTo(403);
            assertThat(answer.body())
                    .contains("\"code\":\"origin-not-allowed\"", "\"field\":\"Origin\"", "allowed-origins");
            assertThat(server.post("/wallet/a/get", "", form).statusCode()).isEqualTo(403);
            assertThat(server.entities.attempts()).isEmpty();
            assertThat(server.get("/wallet/a", form).statusCode()).isEqualTo(200);
        }
    }

    /** Tracing libraries add headers of their own, and a browser blocks a request for a single one that is not permitted. */
    @Test
    void a_page_of_a_listed_origin_may_send_any_header() {
        var answer = SERVER.options(
                "/wallet/a/deposit",
                "Origin",
                SHOP,
                "Access-Control-Request-Method",
                "POST",
                "Access-Control-Request-Headers",
                "baggage,cache-control,sentry-trace");

        assertThat(answer.headers().firstValue("access-control-allow-headers").orElseThrow())
                .startsWith("Authorization, ")
                .endsWith(", baggage,cache-control,sentry-trace");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/purse/a/deposit", "/wallet/a/fly", "/wallet/a/deposit/", "/none"})
    void a_page_may_request_an_unknown_path_and_read_the_problem(String path) {
        var answer = preflight(SERVER, path, SHOP);

        assertThat(answer.statusCode()).isEqualTo(204);
        assertThat(answer.headers().firstValue("access-control-allow-methods"))
                .contains("GET, HEAD, POST, DELETE, OPTIONS");
        assertThat(SERVER.options(path).statusCode()).isGreaterThanOrEqualTo(400);
    }

    /** Browsers send no Sec-Fetch-Site to plain HTTP, unless it is on their own machine. */
    @ParameterizedTest
    @CsvSource({
        "http://any.example, h, 403",
        "null, h, 403",
        "http://10.0.0.5:9080, 10.0.0.5:8080, 403",
        "http://10.0.0.5:8080, 10.0.0.5:8080, 200",
        "http://Node.example, node.example, 200",
        "http://[::1]:8080, [::1]:8080, 200",
        "http://localhost:3000, h, 200",
        "'', h, 200"
    })
    void without_sec_fetch_site_a_page_is_identified_by_its_origin(String origin, String host, int status) {
        var answer = SERVER.raw("POST /wallet/a/deposit HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n"
                + (origin.isEmpty() ? "" : "Origin: " + origin + "\r\n") + "Content-Length: 2\r\n\r\n{}");

        assertThat(answer).startsWith("HTTP/1.1 " + status);
        assertThat(SERVER.entities.attempts()).hasSize(status == 200 ? 1 : 0);
    }

    @Test
    void pages_of_the_node_itself_and_of_listed_origins_can_send_commands_and_so_can_programs() {
        assertThat(CLOSED.post(
                                "/wallet/a/deposit",
                                "{}",
                                "Sec-Fetch-Site",
                                "same-origin",
                                "Origin",
                                "http://any.example")
                        .statusCode())
                .isEqualTo(200);
        assertThat(CLOSED.post("/wallet/a/deposit", "{}", "Sec-Fetch-Site", "none")
                        .statusCode())
                .isEqualTo(200);
        assertThat(SERVER.post("/wallet/a/deposit", "{}", "Sec-Fetch-Site", "cross-site", "Origin", SHOP)
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void with_a_wildcard_all_origins_get_the_same_response() {
        try (var open = new TestHttpServer("parvi.http.cors.allowed-origins = [\"*\"]")) {
            for (var answer : List.of(
                    preflight(open, "/wallet/a/deposit", SHOP),
                    open.get("/wallet/a", "Origin", "https://any.example"),
                    open.post("/wallet/a/deposit", "{}", "Origin", SHOP, "Sec-Fetch-Site", "cross-site"),
                    open.get("/wallet/a"))) {
                assertThat(answer.headers().firstValue("access-control-allow-origin"))
                        .contains("*");
                assertThat(answer.headers().allValues("vary")).doesNotContain("Origin");
            }
        }
    }

    @Test
    void without_listed_origins_there_are_no_cors_headers() {
        for (var answer : Stream.of(
                        preflight(CLOSED, "/wallet/a/deposit", SHOP), CLOSED.get("/wallet/a", "Origin", SHOP))
                .toList()) {
            assertThat(answer.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control-"));
            assertThat(answer.headers().allValues("vary")).doesNotContain("Origin");
        }
    }
}
