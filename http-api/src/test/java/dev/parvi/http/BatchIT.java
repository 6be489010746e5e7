package dev.parvi.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.parvi.entity.EntityType;
import dev.parvi.http.MemoryClient.Delivery;
import dev.parvi.http.proto.Balance;
import dev.parvi.http.proto.DepositRequest;
import dev.parvi.http.signin.IdentityProvider;
import dev.parvi.protobuf.BatchCall;
import dev.parvi.protobuf.BatchCalls;
import dev.parvi.protobuf.BatchOutcomes;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each call of a batch gets what it would have got alone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BatchIT {
    private static final String ON = "parvi.http.batches = on\n";
    private final TestHttpServer shared = new TestHttpServer(ON, Tills.TYPES);

    @AfterAll
    void stop() {
        shared.close();
    }

    @BeforeEach
    void forget() {
        shared.entities.forgetAttempts();
    }

    @Test
    void each_call_has_its_own_outcome() {
        var outcomes = send(
                shared,
                List.of(
                        deposit("own", 5),
                        deposit("own", -1),
                        "{'rpc':'wallet/deposit','id':'own','request':{'amont':1}}",
                        "{'rpc':'wallet/refuse','id':'own','request':{'field':'a b'}}",
                        "{'rpc':'wallet/break','id':'broken'}",
                        "{'rpc':'wallet/get'}",
                        "{'rpc':'wallet/deposit','id':'own','request':{'amount':1},'ifRevision':7}",
                        "{'rpc':'wallet/get','id':'own'}",
                        "{'rpc':'till/deposit','id':'custom','request':{'amount':2}}",
                        "{'rpc':'wallet/.delete','id':'own'}",
                        "{'rpc':'wallet/get','id':'own'}"));

        assertThat(statuses(outcomes)).containsExactly(200, 422, 400, 400, 500, 400, 412, 200, 200, 204, 410);
        assertThat(outcomes.get(2).at("/problem/detail").asText()).contains("amont");
        assertThat(outcomes.get(7).at("/reply/balance").asInt()).isEqualTo(5);
        assertThat(outcomes).filteredOn(each -> each.has("query")).hasSize(3);
        assertThat(outcomes.get(7).path("revision").asInt()).isOne();
    }

    @Test
    void an_unknown_rpc_fails_alone() throws Exception {
        var body = bodyOf(List.of("{'rpc':'wallet/fly','id':'flying'}", deposit("flying", 1)));

        var answer = shared.http.send(request(shared, body.getBytes(UTF_8)).build(), BodyHandlers.ofString());

        assertThat(answer.body()).contains("there is no wallet/fly", "\"balance\":\"1\"");
    }

    @Test
    void a_call_may_name_a_standard_path_but_no_custom_one() throws Exception {
        var body = bodyOf(List.of(
                "{'rpc':'POST /wallet/{id}/deposit','id':'named','request':{'amount':5}}",
                "{'rpc':'GET /wallet/{id}','id':'named'}",
                "{'rpc':'GET /wallet/{id}/show','id':'named'}",
                "{'rpc':'POST /wallet/{id}/show','id':'named'}",
                "{'rpc':'GET /wallet/{id}/deposit','id':'named'}",
                "{'rpc':'POST /till/{id}/deposit','id':'named','request':{'amount':5}}",
                "{'rpc':'DELETE /wallet/{id}','id':'named'}"));

        var answer = shared.http.send(request(shared, body.getBytes(UTF_8)).build(), BodyHandlers.ofString());

        var outcomes = outcomesIn(answer.body());
        assertThat(statuses(outcomes)).containsExactly(200, 200, 200, 200, 404, 404, 204);
        assertThat(outcomes.get(1).at("/reply/balance").asInt()).isEqualTo(5);
        assertThat(outcomes.subList(0, 4).stream()
                        .map(each -> each.path("cacheControl").asText()))
                .containsExactly("", "no-cache", "public, max-age=5", "");
    }

    @Test
    void a_repeated_batch_and_a_single_repetition_store_nothing() {
        var calls = List.of("{'rpc':'wallet/deposit','id':'twice','request':{'amount':5},'key':'k'}");
        send(shared, calls);

        assertThat(send(shared, calls).getFirst().path("replayed").asBoolean()).isTrue();
        assertThat(shared.post("/wallet/twice/deposit", "{\"amount\":5}", "Idempotency-Key", "k")
                        .body())
                .isEqualTo("{\"balance\":\"5\"}");
        assertThat(shared.entities.head("twice")).isOne();
    }

    @Test
    void the_calls_for_one_entity_keep_their_order_although_one_is_repeated() {
        shared.entities.nextDeliveries(Delivery.NOT_SERVED);

        var outcomes = send(shared, Collections.nCopies(1_000, deposit("ordered", 1)));

        assertThat(outcomes.stream().map(each -> each.at("/reply/balance").asInt()))
                .isEqualTo(IntStream.rangeClosed(1, 1_000).boxed().toList());
    }

    @Test
    void an_unknown_outcome_ends_the_calls_for_its_entity() {
        shared.entities.from(Delivery.EXECUTED_AND_UNKNOWN);

        var outcomes = send(shared, List.of(deposit("unknown", 1), deposit("unknown", 2)), "Request-Timeout", "1");

        assertThat(statuses(outcomes)).containsExactly(504, 503);
        assertThat(outcomes.get(1).at("/problem/detail").asText()).contains("an earlier call for this entity");
        assertThat(shared.entities.head("unknown")).isOne();
    }

    @Test
    void an_unordered_call_has_its_own_time_and_trace_and_holds_back_no_other() {
        var trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        var call = "{'rpc':'wallet/deposit','id':'free','request':{'amount':1},'unordered':true,";
        try (var server = new TestHttpServer(ON + "parvi.http { attempt-timeout = 50s, request-timeout = 60s }")) {
            server.entities.nextDeliveries(Delivery.HELD);

            var outcomes =
                    send(server, List.of(call + "'timeoutMillis':2000}", call + "'traceparent':'" + trace + "'}"));

            assertThat(statuses(outcomes)).containsExactly(504, 200);
            assertThat(server.entities.attempts().getLast().trace()).contains("4bf92f3577b34da6a3ce929d0e0e4736");
        }
    }

    @Test
    void a_slow_entity_holds_back_no_other() throws Exception {
        try (var server = new TestHttpServer(ON + "parvi.http { attempt-timeout = 50s, request-timeout = 60s }")) {
            server.entities.nextDeliveries(Delivery.HELD);
            var body = bodyOf(List.of(deposit("slow", 1), deposit("slow", 1), deposit("quick", 1)));

            var lines = server.http
                    .send(request(server, body.getBytes(UTF_8)).build(), BodyHandlers.ofLines())
                    .body()
                    .skip(1)
                    .iterator();

            assertThat(lines.next()).startsWith("{\"index\":2,");
            assertThat(server.entities.head("slow")).isOne();
            server.entities.release();
            assertThat(lines.next()).startsWith("{\"index\":0,");
            assertThat(lines.next()).startsWith("{\"index\":1,");
        }
    }

    @Test
    void a_slow_entity_does_not_keep_the_room_of_outcomes_that_were_sent() throws Exception {
        try (var server = new TestHttpServer(
                ON + "parvi.http { attempt-timeout = 50s, request-timeout = 60s, answers-bytes-max = 100KiB }")) {
            server.entities.nextDeliveries(Delivery.HELD);
            var calls =
                    IntStream.range(0, 60).mapToObj(n -> deposit("room" + n, 1)).toList();
            var lines = server.http
                    .send(request(server, bodyOf(calls).getBytes(UTF_8)).build(), BodyHandlers.ofLines())
                    .body()
                    .iterator();
            for (var n = 0; n < calls.size(); n++) lines.next();

            assertThat(statuses(send(server, calls.subList(1, calls.size())))).containsOnly(200);
            server.entities.release();
            assertThat(lines.next()).startsWith("{\"index\":0,");
        }
    }

    @Test
    void a_key_with_spaces_around_it_is_the_same_as_in_a_header() {
        var call = "{'rpc':'wallet/deposit','id':'spaced','request':{'amount':1},'key':' k '}";
        assertThat(statuses(send(shared, List.of(call, call.replace(" k ", " ")))))
                .containsExactly(200, 400);

        var alone = shared.post("/wallet/spaced/deposit", "{\"amount\":1}", "Idempotency-Key", " k ");

        assertThat(alone.headers().firstValue("Idempotency-Replayed")).isPresent();
        assertThat(shared.entities.head("spaced")).isOne();
    }

    @Test
    void calls_wait_behind_their_own_batch_while_it_makes_progress() {
        try (var server = new TestHttpServer(ON
                        + "parvi.http { requests-max = 1, requests-min = 1, queue-wait = 2s, request-timeout = 60s }");
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            server.entities.from(Delivery.HELD);
            var _ = timer.scheduleWithFixedDelay(server.entities::release, 0, 100, TimeUnit.MILLISECONDS);

            var outcomes = send(
                    server,
                    IntStream.range(0, 30).mapToObj(n -> deposit("cold" + n, 1)).toList());

            assertThat(statuses(outcomes)).containsOnly(200);
            assertThat(server.entities.stored()).isEqualTo(30);
        }
    }

    @Test
    void protobuf_has_the_same_outcomes() throws Exception {
        var call = BatchCall.newBuilder().setRpc("wallet/deposit").setId("binary");
        var calls = BatchCalls.newBuilder()
                .addCalls(call.setRequest(ByteString.copyFromUtf8("\n\n")))
                .addCalls(call.setRequest(
                        DepositRequest.newBuilder().setAmount(3).build().toByteString()));
        var request = request(shared, calls.build().toByteArray()).header("Content-Type", "application/protobuf");

        var outcomes = BatchOutcomes.parseFrom(
                shared.http.send(request.build(), BodyHandlers.ofByteArray()).body());

        assertThat(outcomes.getOutcomes(0).getProblem()).contains("\"status\":400");
        assertThat(Balance.parseFrom(outcomes.getOutcomes(1).getReply()).getBalance())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [FIRST]                              | must be a list
            {'calls':[FIRST,7]}                  | calls[1]
            {'calls':[FIRST,{'rcp':'a'}]}        | calls[1].rcp
            {'calls':[FIRST,{'id':7}]}           | calls[1].id
            {'calls':[FIRST,{'id':'a','id':'b'}]}| is set twice
            {'calls':[FIRST,{'ifRevision':-1}]}  | calls[1].ifRevision
            {'calls':[FIRST],'key':'k'}          | the only field
            {'calls':[FIRST,{'request':{         | not valid JSON
            """)
    void a_malformed_batch_runs_no_call(String body, String cause) {
        var answer = shared.post(
                "/_batch", body.replace("FIRST", deposit("never", 1)).replace('\'', '"'));

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains(cause);
        assertThat(shared.entities.attempts()).isEmpty();
    }

    @Test
    void a_batch_has_up_to_a_thousand_calls_and_no_key_of_its_own() {
        assertThat(send(shared, List.of())).isEmpty();
        assertThat(shared.post("/_batch", bodyOf(Collections.nCopies(1_001, deposit("never", 1))))
                        .body())
                .contains("at most 1000");
        assertThat(shared.post("/_batch", bodyOf(List.of(deposit("never", 1))), "Idempotency-Key", "k")
                        .body())
                .contains("give each call its own key");
        assertThat(shared.entities.attempts()).isEmpty();
    }

    @Test
    void each_call_counts_towards_the_rates() {
        for (var rate : List.of("entity-max", "source-max"))
            try (var server = new TestHttpServer(ON + "parvi.http.rates." + rate + " = 0.001")) {
                assertThat(statuses(send(server, Collections.nCopies(3, deposit("rated", 1)))))
                        .as(rate)
                        .containsExactly(200, 429, 503);
            }
    }

    @Test
    void each_call_needs_its_own_rule() {
        try (var provider = new IdentityProvider();
                var server = new TestHttpServer(ON + provider.settings(), List.of(WalletEntity.typeOf("Safe")))) {
            var calls = List.of(
                    "{'rpc':'safe/deposit','id':'ann','request':{'amount':100}}",
                    "{'rpc':'safe/deposit','id':'ann','request':{'amount':101}}",
                    "{'rpc':'safe/.delete','id':'ann'}",
                    "{'rpc':'safe/show','id':'ann'}");

            assertThat(statuses(send(server, calls))).containsExactly(401, 401, 401, 200);
            assertThat(statuses(send(server, calls, "Authorization", "Bearer " + provider.token("tom", "teller"))))
                    .containsExactly(200, 403, 403, 200);
            assertThat(server.entities.stored()).isOne();
        }
    }

    @Test
    void by_default_a_node_serves_batches_only_if_its_own_rules_guard_every_rpc() {
        try (var provider = new IdentityProvider()) {
            assertThat(statusOfBatch(provider, "", WalletEntity.typeOf("Chest")))
                    .isEqualTo(404);
            assertThat(statusOfBatch(provider, provider.settings(), WalletEntity.typeOf("Safe")))
                    .isEqualTo(404);
            assertThat(statusOfBatch(provider, provider.settings(), WalletEntity.typeOf("Chest")))
                    .isEqualTo(200);
            assertThat(statusOfBatch(
                            provider, "parvi.http.batches = off\n" + provider.settings(), WalletEntity.typeOf("Chest")))
                    .isEqualTo(404);
        }
    }

    private static int statusOfBatch(IdentityProvider provider, String settings, EntityType<?, ?> type) {
        try (var server = new TestHttpServer(settings, List.of(type))) {
            return server.post("/_batch", bodyOf(List.of()), "Authorization", "Bearer " + provider.token("ann"))
                    .statusCode();
        }
    }

    private static String deposit(String id, int amount) {
        return "{'rpc':'wallet/deposit','id':'" + id + "','request':{'amount':" + amount + "}}";
    }

    private static String bodyOf(List<String> calls) {
        return ("{'calls':" + calls + "}").replace('\'', '"');
    }

    private static HttpRequest.Builder request(TestHttpServer server, byte[] body) {
        return HttpRequest.newBuilder(server.uri("/_batch")).POST(BodyPublishers.ofByteArray(body));
    }

    /** Returns the outcomes in the order of the calls. */
    private static List<JsonNode> send(TestHttpServer server, List<String> calls, String... headers) {
        var answer = server.post("/_batch", bodyOf(calls), headers);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return outcomesIn(answer.body());
    }

    private static List<JsonNode> outcomesIn(String body) {
        return ContractCheck.read(body)
                .path("outcomes")
                .valueStream()
                .sorted(Comparator.comparing(each -> each.path("index").asInt()))
                .toList();
    }

    private static List<Integer> statuses(List<JsonNode> outcomes) {
        return outcomes.stream().map(each -> each.path("status").asInt()).toList();
    }
}
