package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EntityType;
import dev.parvi.http.MemoryClient.Delivery;
import dev.parvi.http.proto.Balance;
import dev.parvi.http.proto.GuardedRequest;
import dev.parvi.http.proto.WalletEvent;
import dev.parvi.http.proto.WalletProto;
import dev.parvi.http.proto.WalletState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code /{type}/{id}/events?snapshot=true}: the state of an entity, followed by its later events. */
// A thread that reads an idle stream cannot be interrupted.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("quick")
final class SnapshotIT {
    private static final EntityType<?, ?> GUARDED = EntityType.of(
            "guarded",
            WalletProto.getDescriptor().findServiceByName("Guarded"),
            WalletState.getDefaultInstance(),
            WalletEvent.getDefaultInstance(),
            List.of(new EntityType.Method(
                    0, "Get", "get", true, GuardedRequest.getDefaultInstance(), Balance.getDefaultInstance())));
    private static final EntityType<?, ?> MUTE = EntityType.of(
            "mute",
            WalletEntity.TYPE.service(),
            WalletState.getDefaultInstance(),
            WalletEvent.getDefaultInstance(),
            List.of());
    private static final TestHttpServer SERVER =
            new TestHttpServer(TestHttpServer.QUICK, List.of(WalletEntity.TYPE, GUARDED, MUTE));
    private static final String[] AS_STREAM = {"Accept", "text/event-stream, application/problem+json"};
    private static int ids;

    private String path = "";

    @BeforeEach
    void use_a_new_wallet() {
        path = "/wallet/" + WalletHistory.REAL + ids++;
        SERVER.entities.forgetAttempts();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void a_stream_starts_with_a_snapshot_and_continues_with_later_events() throws IOException {
        deposit(3);
        deposit(4);
        var balance = SERVER.get(path).body();

        try (var lines = read(SERVER, path)) {
            var sent = lines.filter(line -> !line.startsWith("retry: ") && !line.equals(":"))
                    .iterator();
            assertThat(List.of(sent.next(), sent.next(), sent.next(), sent.next(), sent.next()))
                    .containsExactly(
                            "",
                            "event: snapshot",
                            "id: 2",
                            "data: {\"revision\":\"2\",\"snapshot\":" + balance + "}",
                            "");
            deposit(5);
            assertThat(sent.next()).isEqualTo("id: 3");
            assertThat(sent.next()).startsWith("data: {\"revision\":\"3\"").contains("\"amount\":\"5\"");
        }
        assertThat(balance).isEqualTo("{\"balance\":\"7\"}");
    }

    @Test
    void the_snapshot_matches_the_document() throws IOException {
        deposit(3);
        try (var lines = read(SERVER, path)) {
            var snapshot = lines.filter(line -> line.startsWith("data: ")).findFirst();
            assertThat(snapshot)
                    .hasValueSatisfying(line -> assertThat(SERVER.contract.errors(
                                    "/components/schemas/wallet.History.Snapshot", line.substring("data: ".length())))
                            .isEmpty());
        }
    }

    @Test
    void a_client_that_reconnects_gets_no_second_snapshot() throws IOException {
        for (var n = 0; n < 4; n++) deposit(1);

        assertThat(ids(path, 2, "Last-Event-ID", "2")).containsExactly("id: 3", "id: 4");
        assertThat(ids(path, 4, "Last-Event-ID", "0")).containsExactly("id: 1", "id: 2", "id: 3", "id: 4");
        assertThat(SERVER.entities.attempts())
                .allMatch(command -> command.method().name().equals("Deposit"));
    }

    @Test
    void an_entity_without_events_is_at_revision_0() throws IOException {
        try (var lines = read(SERVER, path)) {
            var sent = lines.filter(line -> line.matches("(id|data|event):.*")).iterator();
            assertThat(sent.next()).isEqualTo("event: snapshot");
            assertThat(sent.next()).isEqualTo("id: 0");
            assertThat(sent.next()).isEqualTo("data: {\"revision\":\"0\",\"snapshot\":{\"balance\":\"0\"}}");
            deposit(1);
            assertThat(sent.next()).isEqualTo("id: 1");
        }
    }

    @Test
    void a_deletion_before_is_a_410_and_a_deletion_later_an_event() throws IOException {
        deposit(1);
        try (var lines = read(SERVER, path)) {
            var sent = lines.filter(line -> line.startsWith("data: ")).iterator();
            assertThat(sent.next()).contains("\"snapshot\"");
            SERVER.delete(path);
            assertThat(sent.next()).contains("\"revision\":\"2\"", "\"deleted\":true");
        }
        requireProblem(410, "deleted", path);
    }

    @Test
    void a_rejected_query_starts_no_stream() {
        requireProblem(404, "not-found", "/wallet/" + WalletEntity.SHY + "a");
    }

    @Test
    void a_stream_waits_for_a_moving_entity() throws IOException {
        SERVER.entities.nextDeliveries(Delivery.NOT_SERVED, Delivery.SILENT, Delivery.NOT_SERVED);
        assertThat(ids(path, 1)).containsExactly("id: 0");
        assertThat(SERVER.entities.attempts()).hasSize(4);
    }

    @Test
    void an_unavailable_entity_is_a_503_before_the_stream_starts() {
        SERVER.entities.from(Delivery.SILENT);
        var answer = SERVER.get(
                path + "/events?snapshot=true",
                "Accept",
                "text/event-stream, application/problem+json",
                "Request-Timeout",
                "0.4");
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().firstValue("retry-after")).isPresent();
        assertThat(answer.body()).contains("\"code\":\"not-serving\"");
    }

    @Test
    void a_node_at_its_stream_limit_calls_no_entity() throws IOException {
        try (var server = new TestHttpServer("parvi.http.streams.streams-max = 1");
                var first = read(server, path)) {
            assertThat(first).isNotNull();
            await().untilAsserted(() -> {
                server.entities.forgetAttempts();
                var second = server.get(path + "/events?snapshot=true", AS_STREAM);
                assertThat(second.statusCode()).isEqualTo(503);
                assertThat(second.headers().firstValue("retry-after")).isPresent();
                assertThat(server.entities.attempts()).isEmpty();
            });
        }
    }

    @Test
    void a_node_that_leaves_during_the_query_starts_no_stream() {
        try (var server = TestHttpServer.start()) {
            server.entities.nextDeliveries(Delivery.HELD);
            var answer = CompletableFuture.supplyAsync(() -> server.get(path + "/events?snapshot=true", AS_STREAM));
            await().until(() -> !server.entities.attempts().isEmpty());
            server.api.drain(Duration.ofSeconds(5));
            server.entities.release();
            assertThat(answer.join().statusCode()).isEqualTo(503);
            assertThat(answer.join().headers().firstValue("retry-after")).isPresent();
        }
    }

    @Test
    void a_started_stream_has_released_its_permit() throws IOException {
        try (var server = new TestHttpServer("parvi.http { requests-max = 1, requests-min = 1, queue-max = 0 }");
                var first = read(server, path);
                var second = read(server, path)) {
            assertThat(List.of(first, second)).hasSize(2);
            assertThat(server.api.figures().toMap())
                    .containsEntry("requests", 0L)
                    .containsEntry("overloaded", 0L);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /wallet/a/events?snapshot=true&after=0 | remove the parameter after
            /wallet/a/events?snapshot=yes          | must be true or false
            /wallet/a/events?snapshot              | must be true or false
            /wallet/events?snapshot=true           | is not a parameter
            /guarded/a/events?snapshot=true        | calls the query Get, which does not accept an empty request: reader
            /mute/a/events?snapshot=true           | mute has no query named Get
            """)
    void an_invalid_start_of_a_stream_is_refused_with_the_reason(String path, String why) {
        SERVER.entities.forgetAttempts();
        var answer = SERVER.get(path, AS_STREAM);
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("\"code\":\"invalid-parameter\"", "\"field\":\"snapshot\"", why);
        assertThat(SERVER.entities.attempts()).isEmpty();
    }

    @Test
    void a_page_with_a_snapshot_is_refused_with_a_hint() {
        var page = SERVER.get("/wallet/a/events?snapshot=true");
        assertThat(page.statusCode()).isEqualTo(400);
        assertThat(page.body()).contains("\"field\":\"snapshot\"", "is for streams", "GET /{type}/{id}");
        assertThat(SERVER.get("/wallet/a/events?snapshot=false").statusCode()).isEqualTo(200);
    }

    private void deposit(int amount) {
        assertThat(SERVER.post(path + "/deposit", "{\"amount\":" + amount + "}").statusCode())
                .isEqualTo(200);
    }

    private static void requireProblem(int status, String code, String path) {
        var answer = SERVER.get(path + "/events?snapshot=true", AS_STREAM);
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.headers().firstValue("content-type")).hasValue("application/problem+json");
        assertThat(answer.body()).contains("\"code\":\"" + code + "\"");
        assertThat(SERVER.get(path).statusCode()).isEqualTo(status);
    }

    private static List<String> ids(String path, int count, String... headers) throws IOException {
        try (var lines = read(SERVER, path, headers)) {
            return lines.filter(line -> line.startsWith("id: ")).limit(count).toList();
        }
    }

    static Stream<String> read(TestHttpServer server, String path, String... headers) throws IOException {
        var request = HttpRequest.newBuilder(server.uri(path + "/events?snapshot=true"))
                .headers(AS_STREAM);
        if (headers.length > 0) request.headers(headers);
        try {
            var stream = server.http.send(request.build(), HttpResponse.BodyHandlers.ofLines());
            assertThat(stream.statusCode()).isEqualTo(200);
            assertThat(stream.headers().firstValue("content-type")).hasValue("text/event-stream");
            return stream.body();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new IOException(interrupted));
        }
    }
}
