package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.proto.Balance;
import dev.parvi.http.proto.DepositRequest;
import dev.parvi.http.proto.GetRequest;
import dev.parvi.http.proto.WalletProto;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the headers for caches between the entities and their clients. */
@Tag("quick")
class CachingIT {
    private static final TestHttpServer SERVER = TestHttpServer.start();

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    private static HttpResponse<String> head(String path, String... headers) {
        return SERVER.send(HttpRequest.newBuilder(SERVER.uri(path))
                .method("HEAD", BodyPublishers.noBody())
                .headers(headers));
    }

    private static EntityType<?, ?> type(String service, EntityType.Method method) {
        return EntityType.of(
                "mistaken",
                WalletProto.getDescriptor().findServiceByName(service),
                WalletEntity.TYPE.initialState(),
                WalletEntity.TYPE.event(),
                List.of(method));
    }

    private static List<String> caching(HttpResponse<?> answer) {
        return answer.headers().allValues("Cache-Control");
    }

    @Test
    void a_query_may_be_cached_but_must_be_revalidated() {
        assertThat(caching(SERVER.get("/wallet/a"))).containsExactly("no-cache");
        assertThat(caching(SERVER.get("/wallet/a/get"))).containsExactly("no-cache");
        assertThat(caching(SERVER.get("/wallet/a/events"))).containsExactly("no-cache");
        assertThat(caching(SERVER.get("/wallet"))).containsExactly("no-cache");
    }

    @Test
    void an_author_lets_caches_answer_a_query_for_a_while() {
        assertThat(caching(SERVER.get("/wallet/a/show"))).containsExactly("public, max-age=5");
        assertThat(caching(SERVER.post("/wallet/a/show", "{}"))).containsExactly("no-store");
    }

    @Test
    void responses_to_commands_and_problems_are_not_cached() {
        assertThat(caching(SERVER.post("/wallet/a/deposit", "{}"))).containsExactly("no-store");
        assertThat(caching(SERVER.post("/wallet/a/deposit", "{"))).containsExactly("no-store");
        assertThat(caching(SERVER.get("/wallet/a/fly"))).containsExactly("no-store");
        assertThat(caching(SERVER.get("/wallet/a/show?x=1"))).containsExactly("no-store");
        assertThat(caching(SERVER.get("/wallet/a/commands/none"))).containsExactly("no-store");
        assertThat(SERVER.raw("GET /wallet/" + "i".repeat(9_000) + " HTTP/1.1\r\nHost: h\r\n\r\n"))
                .startsWith("HTTP/1.1 414")
                .contains("Cache-Control: no-store");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"2\"", "W/\"2\"", "\"1\", \"2\"", "\"1\",\"2\" , W/\"3\"", "*"})
    void a_matching_etag_gets_a_304_with_caching_headers(String tags) {
        SERVER.post("/wallet/known/deposit", "{}", "Idempotency-Key", "k1");
        SERVER.post("/wallet/known/deposit", "{}", "Idempotency-Key", "k2");

        for (var answer : List.of(
                SERVER.get("/wallet/known/show", "If-None-Match", tags),
                head("/wallet/known/show", "If-None-Match", tags))) {
            assertThat(answer.statusCode()).isEqualTo(304);
            assertThat(answer.body()).isEmpty();
            assertThat(answer.headers().firstValue("ETag")).contains("\"2\"");
            assertThat(caching(answer)).containsExactly("public, max-age=5");
            assertThat(answer.headers().allValues("Vary")).contains("Accept", "Accept-Encoding");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"1\"", "2", "W/2", "\"22\"", "\"\"", "none"})
    void another_etag_gets_the_full_reply(String tags) {
        SERVER.post("/wallet/other/deposit", "{}", "Idempotency-Key", "k1");
        SERVER.post("/wallet/other/deposit", "{}", "Idempotency-Key", "k2");

        assertThat(SERVER.get("/wallet/other", "If-None-Match", tags).statusCode())
                .isEqualTo(200);
        assertThat(head("/wallet/other", "If-None-Match", tags).statusCode()).isEqualTo(200);
    }

    @Test
    void a_reply_that_depends_on_the_time_is_never_a_304_and_not_cached() {
        for (var answer : List.of(
                SERVER.get("/wallet/timely-a", "If-None-Match", "\"0\""),
                head("/wallet/timely-a", "If-None-Match", "*"))) {
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(caching(answer)).containsExactly("no-store");
            assertThat(answer.headers().firstValue("ETag")).as("for If-Match").contains("\"0\"");
        }
    }

    @Test
    void a_reply_that_depends_on_the_time_has_no_tag_if_caches_may_keep_it() {
        var shown = SERVER.get("/wallet/timely-b/show", "If-None-Match", "\"0\"");
        assertThat(shown.statusCode()).isEqualTo(200);
        assertThat(caching(shown)).containsExactly("public, max-age=5");
        assertThat(shown.headers().firstValue("ETag")).isEmpty();
        assertThat(SERVER.post("/wallet/timely-b/show", "{}").headers().firstValue("ETag"))
                .contains("\"0\"");
    }

    @Test
    void a_tag_on_several_lines_is_one_list() {
        assertThat(SERVER.raw("GET /wallet/lines HTTP/1.1\r\nHost: h\r\nConnection: close\r\nIf-None-Match: \"7\"\r\n"
                        + "If-None-Match: \"0\"\r\n\r\n"))
                .startsWith("HTTP/1.1 304");
    }

    /** One path has JSON and binary replies, and pages and streams: a cache must keep them apart. */
    @Test
    void a_reply_that_depends_on_accept_has_a_vary_header() {
        assertThat(SERVER.get("/wallet/a", "Accept", "application/protobuf")
                        .headers()
                        .allValues("Vary"))
                .contains("Accept");
        assertThat(SERVER.get("/wallet/a/events").headers().allValues("Vary")).contains("Accept");
    }

    @Test
    void the_server_does_not_start_with_an_invalid_cache_option() {
        var get = new EntityType.Method(
                0, "Get", "get", true, GetRequest.getDefaultInstance(), Balance.getDefaultInstance());
        var deposit = new EntityType.Method(
                0, "Deposit", "deposit", false, DepositRequest.getDefaultInstance(), Balance.getDefaultInstance());

        requireRefused(
                type("Hasty", get),
                "entity type mistaken: the cache_control \"public, maxage=5\" of rpc Get has \"maxage=5\"; write");
        requireRefused(type("Forgetful", deposit), "entity type mistaken: rpc Deposit is a command, whose replies");
    }

    private static void requireRefused(EntityType<?, ?> type, String message) {
        var settings = HttpSettings.from(ConfigFactory.load());
        assertThatThrownBy(() -> HttpApiServer.openApi(List.of(type), settings))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }
}
