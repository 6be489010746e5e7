package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.exchange.ServiceId;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each path allows exactly the methods that it lists. */
class OptionsIT {
    private static final TestHttpServer SERVER = TestHttpServer.start();

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void a_request_for_another_service_is_refused_before_anything_else() throws Exception {
        SERVER.api.identifyAs(ServiceId.of("eu/shop", 1, true));
        SERVER.entities.forgetAttempts();
        for (var other : List.of("eu%2Fshop/2", "eu%2Fother/1", "eu/other"))
            for (var path : List.of("/wallet/a/deposit", "/unknown/a/deposit")) {
                var request = HttpRequest.newBuilder(SERVER.uri(path))
                        .header("Parvi-Service", other)
                        .POST(BodyPublishers.ofString("{}"));
                var answer = SERVER.http.send(request.build(), BodyHandlers.ofString());
                assertThat(answer.statusCode()).isEqualTo(421);
                assertThat(answer.body()).contains("\"retryable\":true");
                assertThat(answer.headers().firstValue("Parvi-Service")).hasValue("eu%2Fshop/1; copy=true");
            }
        assertThat(SERVER.entities.attempts()).isEmpty();
        for (var own : List.of("*", "eu/shop", "eu%2Fshop/", "eu%2Fshop/1"))
            assertThat(SERVER.get("/wallet/named", "Parvi-Service", own).statusCode())
                    .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/wallet/a",
                "/wallet/a/get",
                "/wallet/a/deposit",
                "/wallet/a/events",
                "/wallet/events",
                "/wallet/a/commands/k1",
                "/wallet",
                "/openapi.json",
                "/docs"
            })
    void a_path_allows_exactly_the_methods_that_it_lists(String path) {
        SERVER.post("/wallet/a/deposit", "{}", "Idempotency-Key", "k1");
        SERVER.entities.forgetAttempts();
        var options = SERVER.options(path);

        assertThat(options.statusCode()).isEqualTo(204);
        assertThat(options.body()).isEmpty();
        assertThat(SERVER.entities.attempts()).isEmpty();
        var allow = options.headers().firstValue("Allow").orElseThrow();
        var taken = new TreeSet<>(Set.of("OPTIONS"));
        for (var method : List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE")) {
            var answer = SERVER.send(HttpRequest.newBuilder(SERVER.uri(path)).method(method, BodyPublishers.noBody()));
            if (answer.statusCode() != 405) taken.add(method);
            else assertThat(answer.headers().firstValue("Allow")).contains(allow);
        }
        assertThat(allow.split(", ")).containsExactlyInAnyOrderElementsOf(taken);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/purse/a", "/wallet/a/fly", "/wallet/a/b/c", "/docs/other.js", "//"})
    void an_unknown_path_allows_no_method(String path) {
        var answer = SERVER.options(path);

        assertThat(answer.statusCode()).isBetween(400, 404);
        assertThat(answer.headers().firstValue("Allow")).isEmpty();
    }

    @Test
    void the_body_of_an_options_request_is_skipped_and_the_connection_stays_open() {
        var answers =
                SERVER.raw("OPTIONS /wallet/a HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n"
                        + "0\r\n\r\nGET /wallet/b HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");

        assertThat(answers).startsWith("HTTP/1.1 204").contains("HTTP/1.1 200");
    }

    @Test
    void options_of_the_whole_server_list_all_methods() {
        assertThat(SERVER.raw("OPTIONS * HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 204")
                .contains("Allow: GET, HEAD, POST, DELETE, OPTIONS");
    }
}
