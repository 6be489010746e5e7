package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityType;
import dev.parvi.http.MemoryClient.Delivery;
import dev.parvi.http.proto.Balance;
import dev.parvi.http.proto.GetRequest;
import dev.parvi.http.proto.WalletEvent;
import dev.parvi.http.proto.WalletProto;
import dev.parvi.http.proto.WalletState;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code DELETE /{type}/{id}}, as a client sees it. */
@Tag("quick")
final class DeletionIT {
    private static final EntityType<?, ?> PINNED = EntityType.of(
            "pinned",
            WalletProto.getDescriptor().findServiceByName("Pinned"),
            WalletState.getDefaultInstance(),
            WalletEvent.getDefaultInstance(),
            List.of(new EntityType.Method(
                    0, "Get", "get", true, GetRequest.getDefaultInstance(), Balance.getDefaultInstance())));
    private static final EntityType<?, ?> SILENT = EntityType.of(
            "silent",
            WalletEntity.TYPE.service(),
            WalletState.getDefaultInstance(),
            WalletEvent.getDefaultInstance(),
            List.of());
    private static final TestHttpServer SERVER = new TestHttpServer(
            "parvi.http { attempt-timeout = 25s, request-timeout = 25s }", List.of(WalletEntity.TYPE, PINNED, SILENT));
    private static int ids;

    private String path = "";

    @BeforeEach
    void use_a_new_wallet() {
        path = "/wallet/deleted-" + ids++;
        SERVER.entities.forgetAttempts();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void a_deletion_is_answered_without_a_body_and_again_with_the_same_key() {
        deposit("k1");
        var first = SERVER.delete(path, "Idempotency-Key", "end");

        assertThat(first.statusCode()).isEqualTo(204);
        assertThat(first.body()).isEmpty();
        assertThat(first.headers().firstValue("etag")).hasValue("\"2\"");
        assertThat(first.headers().firstValue("idempotency-key")).hasValue("end");
        assertThat(first.headers().firstValue("idempotency-replayed")).isEmpty();

        var again = SERVER.delete(path, "Idempotency-Key", "end");
        assertThat(again.statusCode()).isEqualTo(204);
        assertThat(again.headers().firstValue("etag")).hasValue("\"2\"");
        assertThat(again.headers().firstValue("idempotency-replayed")).hasValue("true");
    }

    @Test
    void options_list_delete_only_where_it_is_allowed() {
        assertThat(SERVER.options("/wallet/a").headers().firstValue("allow")).hasValue("GET, HEAD, DELETE, OPTIONS");
        assertThat(SERVER.options("/silent/a").headers().firstValue("allow")).hasValue("DELETE, OPTIONS");
        assertThat(SERVER.options("/pinned/a").headers().firstValue("allow")).hasValue("GET, HEAD, OPTIONS");
        assertThat(SERVER.options("/wallet/a/deposit").headers().firstValue("allow"))
                .hasValue("POST, OPTIONS");
    }

    @Test
    void requests_after_a_deletion_get_a_410_that_is_not_retryable() {
        deposit("k1");
        SERVER.delete(path, "Idempotency-Key", "end");
        var stored = SERVER.entities.stored();

        for (var answer : List.of(
                deposit("k1"),
                deposit("k2"),
                SERVER.post(path + "/deposit", "{}"),
                SERVER.get(path),
                SERVER.get(path + "/get"),
                SERVER.post(path + "/get", "{}"),
                SERVER.get(path, "If-None-Match", "\"2\""),
                SERVER.delete(path),
                SERVER.delete(path, "Idempotency-Key", "another"))) {
            assertThat(answer.statusCode()).as(answer.toString()).isEqualTo(410);
            assertThat(answer.body())
                    .contains("\"code\":\"deleted\"", "\"type\":\"urn:parvi:problem:deleted\"", "\"retryable\":false");
        }
        assertThat(SERVER.entities.stored()).isEqualTo(stored);
    }

    @Test
    void deleting_an_unknown_entity_is_a_404_and_stores_nothing() {
        var answer = SERVER.delete(path, "Idempotency-Key", "end");

        assertThat(answer.statusCode()).isEqualTo(404);
        assertThat(answer.body()).contains("\"code\":\"not-found\"", "there is nothing to delete");
        assertThat(deposit("k1").statusCode()).isEqualTo(200);
        assertThat(SERVER.delete(path, "Idempotency-Key", "end").statusCode()).isEqualTo(204);
    }

    @Test
    void a_deletion_checks_the_revision_and_the_key() {
        deposit("k1");

        var mismatch = SERVER.delete(path, "If-Match", "\"7\"");
        assertThat(mismatch.statusCode()).isEqualTo(412);
        assertThat(SERVER.delete(path, "Idempotency-Key", "k1").body()).contains("\"code\":\"key-reused\"");
        assertThat(SERVER.get(path).statusCode()).isEqualTo(200);
        assertThat(SERVER.delete(path, "If-Match", "\"1\"").statusCode()).isEqualTo(204);
    }

    @Test
    void the_outcome_of_a_deletion_is_found_by_its_key() {
        deposit("k1");
        SERVER.delete(path, "Idempotency-Key", "end");

        var outcome = SERVER.get(path + "/commands/end");
        assertThat(outcome.statusCode()).isEqualTo(200);
        assertThat(outcome.body())
                .matches(
                        "\\{\"outcome\":\"completed\",\"revision\":\"2\",\"method\":\"\\.Delete\",\"time\":\"20[^\"]+Z\"}");
    }

    @Test
    void a_deletion_whose_answer_is_lost_is_retried_and_its_outcome_may_be_unknown() {
        deposit("k1");
        SERVER.entities.nextDeliveries(Delivery.EXECUTED_AND_UNKNOWN);
        var retried = SERVER.delete(path, "Idempotency-Key", "end");
        assertThat(retried.statusCode()).isEqualTo(204);
        assertThat(retried.headers().firstValue("idempotency-replayed")).hasValue("true");
    }

    @Test
    void a_deletion_without_an_answer_names_the_url_of_its_outcome() {
        deposit("k1");
        SERVER.entities.from(Delivery.EXECUTED_AND_SILENT);
        var unknown = SERVER.delete(path, "Idempotency-Key", "end", "Request-Timeout", "2");
        assertThat(unknown.statusCode()).isEqualTo(504);
        assertThat(unknown.body()).contains("\"outcome\":\"" + path + "/commands/end\"");
    }

    @Test
    void a_lost_command_whose_entity_is_deleted_meanwhile_is_gone_and_not_unknown() {
        try (var server = new TestHttpServer(TestHttpServer.QUICK)) {
            server.post(path + "/deposit", "{\"amount\":5}", "Idempotency-Key", "k1");
            server.delete(path, "Idempotency-Key", "end");
            server.entities.nextDeliveries(Delivery.SILENT);

            var lost = server.post(path + "/deposit", "{\"amount\":5}", "Idempotency-Key", "k2");

            assertThat(lost.statusCode()).isEqualTo(410);
        }
    }

    @Test
    void an_entity_of_a_type_that_is_not_deletable_is_not_deleted() {
        var refused = SERVER.delete("/pinned/a");

        assertThat(refused.statusCode()).isEqualTo(405);
        assertThat(refused.headers().firstValue("allow")).hasValue("GET, HEAD, OPTIONS");
        assertThat(refused.body()).contains("the .proto of pinned does not set deletable: true");
        assertThat(SERVER.entities.attempts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    POST   | /wallet/a         | GET, HEAD, DELETE, OPTIONS
                    PUT    | /wallet/a         | GET, HEAD, DELETE, OPTIONS
                    DELETE | /wallet/a/deposit | POST, OPTIONS
                    DELETE | /wallet/a/get     | GET, HEAD, POST, OPTIONS
                    DELETE | /wallet           | GET, HEAD, OPTIONS
                    PUT    | /wallet/events    | GET, HEAD, DELETE, OPTIONS
                    DELETE | /wallet/a/events  | GET, HEAD, OPTIONS
                    DELETE | /docs             | GET, HEAD, OPTIONS
                    """)
    void a_path_without_deletion_lists_its_allowed_methods(String method, String at, String allow) {
        var answer = SERVER.send(HttpRequest.newBuilder(SERVER.uri(at)).method(method, BodyPublishers.noBody()));

        assertThat(answer.statusCode()).isEqualTo(405);
        assertThat(answer.headers().firstValue("allow")).hasValue(allow);
    }

    @Test
    void an_entity_without_a_default_query_can_be_deleted() {
        assertThat(SERVER.get("/silent/a").statusCode()).isEqualTo(404);
        assertThat(SERVER.delete("/silent/a").body()).contains("there is nothing to delete");
    }

    @Test
    void a_deletion_has_no_body_no_parameters_and_no_condition_for_queries() {
        deposit("k1");
        var body =
                SERVER.send(HttpRequest.newBuilder(SERVER.uri(path)).method("DELETE", BodyPublishers.ofString("{}")));
        assertThat(body.statusCode()).isEqualTo(400);
        assertThat(body.body()).contains("a DELETE has no body");
        assertThat(SERVER.delete(path + "?force=true").body()).contains("a DELETE has no query parameters");
        assertThat(SERVER.delete(path, "If-None-Match", "\"1\"").statusCode()).isEqualTo(400);
        assertThat(SERVER.get(path).statusCode()).isEqualTo(200);
    }

    @Test
    void the_document_describes_deletion_only_for_deletable_types() {
        var document = ContractCheck.read(SERVER.get("/openapi.json").body());

        var deletion = document.at("/paths/~1wallet~1{id}/delete");
        assertThat(deletion.path("responses").properties())
                .extracting(java.util.Map.Entry::getKey)
                .contains("204", "400", "404", "410", "412", "422", "503", "504")
                .doesNotContain("200", "406", "409", "413");
        assertThat(document.at("/paths/~1pinned~1{id}/delete").isMissingNode()).isTrue();
        assertThat(document.at("/paths/~1wallet~1{id}/get/responses/410").isMissingNode())
                .isFalse();
    }

    private HttpResponse<String> deposit(String key) {
        return SERVER.post(path + "/deposit", "{\"amount\":5}", "Idempotency-Key", key);
    }
}
