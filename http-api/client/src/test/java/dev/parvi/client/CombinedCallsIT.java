package dev.parvi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import com.sun.net.httpserver.HttpExchange;
import dev.parvi.client.HostileServer.Act;
import dev.parvi.protobuf.BatchCall;
import dev.parvi.protobuf.BatchCalls;
import dev.parvi.protobuf.BatchOutcome;
import dev.parvi.protobuf.BatchOutcomes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends bursts of calls to a server that replies with the id of each entity, and does not answer for ids that begin with "slow". */
@Timeout(120)
final class CombinedCallsIT {
    private static final int BURST = 40;

    private final Queue<Combined> combined = new ConcurrentLinkedQueue<>();
    private final Queue<String> keysAlone = new ConcurrentLinkedQueue<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private final ThreadLocal<String> token = ThreadLocal.withInitial(() -> "");

    private record Combined(String authorization, BatchCall call) {}

    private Act node(Act onBatch) {
        return exchange -> {
            var path = exchange.getRequestURI().getPath();
            if (path.equals("/_batch")) {
                onBatch.answer(exchange);
                return;
            }
            keysAlone.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
            var id = path.split("/", -1)[2];
            if (id.startsWith("slow")) released.await();
            exchange.getResponseHeaders().set("Content-Type", "application/protobuf");
            exchange.sendResponseHeaders(200, 0);
            StringValue.of(id).writeTo(exchange.getResponseBody());
        };
    }

    private List<BatchCall> callsIn(HttpExchange exchange) throws IOException {
        var calls = BatchCalls.parseFrom(exchange.getRequestBody()).getCallsList();
        calls.forEach(call -> combined.add(
                new Combined(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")), call)));
        return calls;
    }

    private Act outcomes() {
        return exchange -> {
            var calls = callsIn(exchange);
            exchange.getResponseHeaders().set("Content-Type", "application/protobuf");
            exchange.sendResponseHeaders(200, 0);
            for (var isSlow : List.of(false, true))
                for (var index = calls.size() - 1; index >= 0; index--) {
                    var id = calls.get(index).getId();
                    if (id.startsWith("slow") != isSlow) continue;
                    if (isSlow) released.await();
                    var outcome = BatchOutcome.newBuilder()
                            .setIndex(index)
                            .setStatus(200)
                            .setReply(StringValue.of(id).toByteString());
                    BatchOutcomes.newBuilder().addOutcomes(outcome).build().writeTo(exchange.getResponseBody());
                    exchange.getResponseBody().flush();
                }
        };
    }

    private ParviClient connect(URI url) {
        return ParviClient.connect(ClientOptions.of(url).withTimeout(Duration.ofSeconds(100)), token::get);
    }

    private static Command<StringValue> command(ParviClient parvi, String id, String rpc) {
        return parvi.command("lamp", id, rpc, StringValue.of("on"), StringValue.getDefaultInstance());
    }

    /** Requires each caller's own reply. A slow machine may send a whole burst alone, so it sends bursts until the condition holds. */
    private static void burstsUntil(
            BooleanSupplier condition, IntFunction<CompletableFuture<Reply<StringValue>>> send) {
        do {
            var replies = IntStream.range(0, BURST).mapToObj(send).toList();
            for (var n = 0; n < BURST; n++)
                assertThat(replies.get(n).join().value().getValue()).isEqualTo("e" + n);
        } while (!condition.getAsBoolean());
    }

    @Test
    void each_call_keeps_its_reply_key_revision_time_and_token() {
        try (var server = HostileServer.playing(node(outcomes()));
                var parvi = connect(server.url())) {
            burstsUntil(() -> combined.size() > BURST, n -> {
                token.set("t" + n % 2);
                return command(parvi, "e" + n, "switch")
                        .withKey("k" + n)
                        .ifRevision(n)
                        .within(Duration.ofSeconds(n % 4 < 2 ? 40 : 110))
                        .sendAsync();
            });

            assertThat(combined).allSatisfy(each -> {
                var n = (int) each.call.getIfRevision();
                assertThat(each.authorization).isEqualTo("Bearer t" + n % 2);
                assertThat(each.call.getKey()).isEqualTo("k" + n);
                assertThat(each.call.getUnordered()).isTrue();
                assertThat(each.call.getTimeoutMillis() <= 20_000).isEqualTo(n % 4 < 2);
            });
        }
    }

    @Test
    void a_lone_caller_and_waits_for_processes_are_never_combined() {
        try (var server = HostileServer.playing(node(outcomes()));
                var parvi = connect(server.url())) {
            for (var n = 0; n < BURST; n++) command(parvi, "lone", "switch").send();
            burstsUntil(() -> true, n -> command(parvi, "e" + n, "run").sendAsync());

            assertThat(combined).isEmpty();
        }
    }

    @Test
    void slow_entities_delay_no_other_call_and_a_cancellation_ends_only_its_own() {
        try (var server = HostileServer.playing(node(outcomes()));
                var parvi = connect(server.url())) {
            var slow = new ConcurrentLinkedQueue<CompletableFuture<Reply<StringValue>>>();
            burstsUntil(() -> !combined.isEmpty(), n -> {
                slow.add(command(parvi, "slow" + n, "switch").sendAsync());
                return command(parvi, "e" + n, "switch").sendAsync();
            });
            assertThat(command(parvi, "blocking", "switch").send().value().getValue())
                    .isEqualTo("blocking");
            assertThat(slow).noneMatch(CompletableFuture::isDone);

            List.copyOf(slow).stream()
                    .filter(call -> slow.size() > BURST / 2 && slow.remove(call))
                    .forEach(call -> call.cancel(true));
            released.countDown();

            assertThat(slow).allMatch(call -> call.join().value().getValue().startsWith("slow"));
        }
    }

    @Test
    void calls_go_alone_if_a_node_or_proxy_serves_no_batches() {
        for (var refusal : List.of(
                HostileServer.problem(404, "unknown-type", false),
                HostileServer.page(403),
                HostileServer.page(501),
                HostileServer.page(200))) {
            combined.clear();
            try (var server = HostileServer.playing(node(exchange -> {
                        callsIn(exchange);
                        refusal.answer(exchange);
                    }));
                    var parvi = connect(server.url())) {
                burstsUntil(
                        () -> !combined.isEmpty(),
                        n -> command(parvi, "e" + n, "switch").sendAsync());
                var refused = combined.size();
                burstsUntil(() -> true, n -> command(parvi, "e" + n, "switch").sendAsync());

                assertThat(combined).hasSize(refused);
            }
        }
    }

    @Test
    void the_calls_of_a_broken_response_are_repeated_alone_with_their_keys() {
        try (var server = HostileServer.playing(node(this::callsIn));
                var parvi = connect(server.url())) {
            burstsUntil(
                    () -> !combined.isEmpty(),
                    n -> command(parvi, "e" + n, "switch").sendAsync());

            assertThat(keysAlone)
                    .doesNotHaveDuplicates()
                    .containsAll(
                            combined.stream().map(each -> each.call.getKey()).toList());
        }
    }

    @Test
    void a_blocking_call_to_a_host_name_has_the_same_outcomes() {
        URI url;
        try (var server = HostileServer.playing(node(outcomes()));
                var parvi =
                        connect(URI.create("http://localhost:" + server.url().getPort()))) {
            url = URI.create("http://localhost:" + server.url().getPort());
            assertThat(command(parvi, "e", "switch").send().value().getValue()).isEqualTo("e");
            assertThatThrownBy(() -> command(parvi, "slow", "switch")
                            .within(Duration.ofSeconds(1))
                            .send())
                    .isInstanceOf(OutcomeUnknownException.class);
            released.countDown();
        }
        try (var parvi = connect(url)) {
            assertThatThrownBy(() -> command(parvi, "e", "switch")
                            .within(Duration.ofSeconds(3))
                            .send())
                    .isInstanceOf(NotServingException.class);
        }
    }

    @Test
    void a_blocking_call_ends_in_time_if_the_body_of_its_response_stalls() {
        try (var server = HostileServer.playing(HostileServer.openStream("half"));
                var parvi = connect(server.url())) {
            assertThatThrownBy(() -> command(parvi, "e", "switch")
                            .within(Duration.ofSeconds(1))
                            .send())
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("no response in time");
        }
    }
}
