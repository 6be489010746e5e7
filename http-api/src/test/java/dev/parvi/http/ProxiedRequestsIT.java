package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends requests as proxies and CDNs pass them on. */
@Tag("quick")
final class ProxiedRequestsIT {
    private static final TestHttpServer SERVER = TestHttpServer.start();
    private static final String HEAD = " HTTP/1.1\r\nHost: h\r\nConnection: close\r\n";

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cf-ipcity: São Paulo",
                "Cookie: campaign=Frühling; a=b",
                "X-User: zoë",
                "User-Agent: 書店 😀",
                "Referer: http://h/à"
            })
    void a_header_that_parvi_does_not_use_may_have_any_text(String header) {
        assertThat(SERVER.raw(("GET /wallet/a" + HEAD + header + "\r\n\r\n").getBytes(StandardCharsets.UTF_8)))
                .startsWith("HTTP/1.1 200");
    }

    /** In the second and third, Pekko trims the line end off, so that the value equals a valid one. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\u00e0\r\nContent-Length: 9",
                "\tzo\u00eb\r\n\r\nX-Body: b",
                "\u00c3\u00bc\u00f0\r\n\r\nX-Body: b",
                "a\u00c3\nX-Next: b"
            })
    void an_incomplete_character_that_swallows_a_line_end_is_refused_with_its_header(String value) {
        assertThat(SERVER.raw(("GET /wallet/a" + HEAD + "X-User: " + value + "\r\n\r\n")
                        .getBytes(StandardCharsets.ISO_8859_1)))
                .startsWith("HTTP/1.1 400")
                .contains("X-User");
    }

    @ParameterizedTest
    @CsvSource({"renovate[bot], 200", "auth0|7, 200", "a\\b, 400", "a<b, 400"})
    void an_id_may_arrive_as_nginx_has_decoded_it(String id, int status) {
        assertThat(SERVER.raw("GET /wallet/" + id + HEAD + "\r\n")).startsWith("HTTP/1.1 " + status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"1-gzip\"", "W/\"1-br\"", "\"1-zstd\"", "\"1--gzip\""})
    void the_tag_of_a_compressed_response_names_its_revision(String tag) {
        var wallet = "/wallet/" + UUID.randomUUID();
        SERVER.post(wallet + "/deposit", "{\"amount\": 1}");
        assertThat(SERVER.get(wallet, "If-None-Match", tag).statusCode()).isEqualTo(304);
        assertThat(SERVER.get(wallet, "Min-Revision", tag).statusCode()).isEqualTo(200);
        for (var status : List.of(200, 412))
            assertThat(SERVER.post(wallet + "/deposit", "{\"amount\": 1}", "If-Match", tag)
                            .statusCode())
                    .isEqualTo(status);
    }

    @Test
    void a_body_that_looks_like_a_swallowed_line_end_is_served_and_ends_its_connection() {
        var request =
                "POST /wallet/b/deposit HTTP/1.1\r\nHost: h\r\nContent-Type: application/protobuf\r\nContent-Length: 7\r\n\r\n\b\1z\3\u00e8\n\n";
        assertThat(SERVER.raw(request.getBytes(StandardCharsets.ISO_8859_1)))
                .startsWith("HTTP/1.1 200")
                .contains("Connection: close");
    }

    @Test
    void a_retry_with_the_older_name_of_the_key_counts_once() {
        for (var n = 0; n < 2; n++)
            assertThat(SERVER.post("/wallet/x/deposit", "{\"amount\": 1}", "X-Idempotency-Key", "k")
                            .body())
                    .contains("\"1\"");
    }

    @Test
    void the_document_names_a_server_behind_the_prefix() {
        assertThat(SERVER.get("/openapi.json", "X-Forwarded-Prefix", "/shop").body())
                .containsPattern("\"url\": ?\"\\.\"");
        assertThat(SERVER.get("/openapi.json").body()).containsPattern("\"url\": ?\"/\"");
    }

    @Test
    void a_stream_from_now_begins_with_its_cursor() throws Exception {
        var stream = HttpRequest.newBuilder(SERVER.uri("/wallet/events?cursor=now"))
                .header("Accept", "text/event-stream")
                .build();
        try (var lines =
                SERVER.http.send(stream, HttpResponse.BodyHandlers.ofLines()).body()) {
            assertThat(lines.limit(3)).containsExactly("retry: 1000", "id: end", "");
        }
    }
}
