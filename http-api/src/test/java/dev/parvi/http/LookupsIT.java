package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.parvi.http.MemoryClient.Delivery;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code /{type}/{id}/commands/{key}} and {@code /{type}}, as a client sees them. */
final class LookupsIT {
    private static final TestHttpServer SERVER = new TestHttpServer(TestHttpServer.QUICK);
    private static final String DEPOSIT = "{\"amount\":5}";
    private static int ids;

    private String id = "";

    @BeforeEach
    void use_a_new_wallet() {
        id = "looked-up-" + ids++;
        SERVER.entities.forgetAttempts();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void the_outcome_of_a_command_is_found_by_its_key() {
        deposit("k1");
        deposit("k2");

        var outcome = SERVER.get(path("k1"));

        assertThat(outcome.statusCode()).isEqualTo(200);
        assertThat(outcome.headers().firstValue("etag")).hasValue("\"1\"");
        assertThat(outcome.headers().firstValue("content-type")).hasValue("application/json");
        assertThat(outcome.body())
                .matches("\\{\"outcome\":\"completed\",\"revision\":\"1\",\"method\":\"Deposit\","
                        + "\"time\":\"20[^\"]+Z\",\"reply\":\\{\"balance\":\"5\"}}");
        assertThat(SERVER.get(path("k2")).body()).contains("\"revision\":\"2\"", "{\"balance\":\"10\"}");
        assertThat(SERVER.get("/wallet/someone-else/commands/k1").statusCode()).isEqualTo(404);
    }

    @Test
    void a_key_without_a_stored_command_is_unknown() {
        SERVER.post("/wallet/" + id + "/refuse", "{\"code\":\"FAILED_PRECONDITION\"}", "Idempotency-Key", "rejected");

        for (var key : new String[] {"rejected", "never sent"}) {
            var outcome = SERVER.get(path(key));
            assertThat(outcome.statusCode()).isEqualTo(404);
            assertThat(outcome.body())
                    .contains("\"code\":\"unknown-key\"", "\"retryable\":false", "\"key\":\"" + key + "\"")
                    .contains("send it again with the same key");
        }
    }

    @Test
    void an_unknown_outcome_names_the_url_to_look_it_up() {
        SERVER.entities.from(Delivery.EXECUTED_AND_SILENT);
        var unknown = SERVER.post(
                "/wallet/" + id + "/deposit", DEPOSIT, "Idempotency-Key", "a key/of?mine", "Request-Timeout", "2");
        SERVER.entities.forgetAttempts();

        assertThat(unknown.statusCode()).isEqualTo(504);
        assertThat(unknown.headers().firstValue("idempotency-key")).hasValue("a key/of?mine");
        var where = ContractCheck.read(unknown.body()).path("outcome").asText();
        assertThat(where).isEqualTo("/wallet/" + id + "/commands/a%20key%2Fof%3Fmine");
        assertThat(SERVER.get(where).body()).contains("\"revision\":\"1\"", "{\"balance\":\"5\"}");
    }

    @Test
    void every_valid_key_can_be_looked_up_by_its_path() {
        var odd = new ArrayList<String>();
        for (var c = '!'; c <= '~'; c++) odd.add("k" + c);
        odd.add("a b+c%20d");
        odd.add("x".repeat(256));
        for (var key : odd) deposit(key);
        for (var n = 0; n < odd.size(); n++)
            assertThat(SERVER.get(path(odd.get(n))).headers().firstValue("etag"))
                    .as(odd.get(n))
                    .hasValue("\"" + (n + 1) + "\"");
    }

    @Test
    void a_reply_that_this_release_cannot_read_is_left_out() {
        deposit("of an older release");
        assertThat(SERVER.get(path("of an older release")).body())
                .contains("\"method\":\"Deposit\"")
                .doesNotContain("reply");
    }

    @Test
    void an_unavailable_store_is_not_reported_as_an_unknown_key() {
        var broken = SERVER.get("/wallet/broken/commands/k1");
        assertThat(broken.statusCode()).isEqualTo(503);
        assertThat(broken.headers().firstValue("retry-after")).isPresent();
        assertThat(SERVER.get("/wallet/frozen/commands/k1", "Request-Timeout", "0.2")
                        .statusCode())
                .isEqualTo(503);
        assertThat(SERVER.get("/wallet/mistaken/commands/k1").body()).contains("\"code\":\"internal\"");
    }

    @Test
    void an_entity_may_be_called_commands_and_lookups_are_read_only() {
        SERVER.post("/wallet/commands/deposit", DEPOSIT, "Idempotency-Key", "k1");
        assertThat(SERVER.get("/wallet/commands/get").body()).isEqualTo("{\"balance\":\"5\"}");
        assertThat(SERVER.get("/wallet/commands/commands/k1").statusCode()).isEqualTo(200);
        for (var path : new String[] {path("k1"), "/wallet"}) {
            var posted = SERVER.post(path, "{}");
            assertThat(posted.statusCode()).isEqualTo(405);
            assertThat(posted.headers().firstValue("allow")).hasValue("GET, HEAD, OPTIONS");
            var head = SERVER.send(
                    HttpRequest.newBuilder(SERVER.uri(path)).method("HEAD", HttpRequest.BodyPublishers.noBody()));
            assertThat(head.body()).isEmpty();
        }
    }

    @Test
    void a_type_lists_its_entities_page_by_page() {
        var names = IntStream.range(0, 25).mapToObj(n -> id + "/é " + n).toList();
        var ids = names.stream().map(name -> name.replace('/', ':')).toList();
        for (var entity : ids) SERVER.post("/wallet/" + encoded(entity) + "/deposit", DEPOSIT);
        SERVER.post("/wallet/" + encoded(ids.get(3)) + "/deposit", DEPOSIT);
        SERVER.get("/wallet/" + id + ":only-asked");

        var found = new ArrayList<String>();
        var next = "";
        var pages = 0;
        do {
            var page = page("?prefix=" + id + ":&limit=10" + (next.isEmpty() ? "" : "&cursor=" + encoded(next)));
            for (var entity : page.path("entities")) {
                found.add(entity.path("id").asText());
                assertThat(entity.path("revision").asText())
                        .isEqualTo(entity.path("id").asText().equals(ids.get(3)) ? "2" : "1");
            }
            next = page.path("next").asText("");
            pages++;
        } while (!next.isEmpty());

        assertThat(found).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(pages).isEqualTo(3);
        assertThat(page("?prefix=" + id + ":").path("entities")).hasSize(25);
        assertThat(page("?prefix=nobody").toString()).isEqualTo("{\"entities\":[]}");
    }

    @Test
    void the_page_size_defaults_to_a_hundred_and_is_limited_by_the_node() {
        for (var n = 0; n < 101; n++) SERVER.post("/wallet/" + id + "." + n + "/deposit", DEPOSIT);
        assertThat(page("?prefix=" + id).path("entities")).hasSize(100);
        try (var small = new TestHttpServer("parvi.http.streams.page-max = 2")) {
            for (var n = 0; n < 3; n++) small.post("/wallet/w" + n + "/deposit", DEPOSIT);
            var page = ContractCheck.read(small.get("/wallet?limit=50").body());
            assertThat(page.path("entities")).hasSize(2);
            assertThat(page.path("next").asText()).isEqualTo("<w1>");
        }
    }

    private static JsonNode page(String query) {
        var page = SERVER.get("/wallet" + query);
        assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
        return ContractCheck.read(page.body());
    }

    private void deposit(String key) {
        var answer = SERVER.post("/wallet/" + id + "/deposit", DEPOSIT, "Idempotency-Key", key);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private String path(String key) {
        return "/wallet/" + id + "/commands/" + encoded(key);
    }

    private static String encoded(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
