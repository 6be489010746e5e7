package dev.parvi.client;

import static dev.parvi.client.HostileServer.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import dev.parvi.client.HostileServer.Act;
import dev.parvi.protobuf.BatchCall;
import dev.parvi.protobuf.BatchCalls;
import dev.parvi.protobuf.BatchOutcome;
import dev.parvi.protobuf.BatchOutcomes;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BatchRetryIT {
    @Test
    void only_unanswered_calls_are_repeated_and_they_keep_their_keys() throws Exception {
        try (var server = HostileServer.playing(
                        outcomes(reply(1, "b"), refusal(2, 503, "not-serving", true)),
                        outcomes(reply(1, "c"), reply(0, "a")));
                var parvi = ParviClient.connect(server.url())) {
            var batch = parvi.batch();
            var replies = List.of("a", "b", "c").stream()
                    .map(id -> batch.add(command(parvi, id)))
                    .toList();

            assertThat(batch.send()).isEmpty();

            assertThat(replies.stream().map(reply -> reply.join().value().getValue()))
                    .containsExactly("a", "b", "c");
            var first = calls(server, 0);
            assertThat(first)
                    .extracting(BatchCall::getKey)
                    .doesNotHaveDuplicates()
                    .doesNotContain("");
            assertThat(calls(server, 1)).containsExactly(first.get(0), first.get(2));
        }
    }

    @Test
    void an_outcome_arrives_before_the_response_ends() {
        var arrived = new CountDownLatch(1);
        Act slow = exchange -> {
            outcomes(reply(1, "quick")).answer(exchange);
            arrived.await();
        };
        try (var server = HostileServer.playing(slow, outcomes(reply(0, "slow")));
                var parvi = ParviClient.connect(server.url())) {
            var batch = parvi.batch();
            var late = batch.add(command(parvi, "slow"));
            var early = batch.add(command(parvi, "quick"));

            var end = batch.sendAsync();

            assertThat(early.join().value().getValue()).isEqualTo("quick");
            arrived.countDown();
            assertThat(end.join()).isEmpty();
            assertThat(late.join().value().getValue()).isEqualTo("slow");
        }
    }

    @Test
    void a_rejection_fails_its_call_alone() {
        try (var server = HostileServer.playing(
                        outcomes(refusal(0, 409, "failed-precondition", false), reply(1, "next")));
                var parvi = ParviClient.connect(server.url())) {
            var batch = parvi.batch();
            var rejected = batch.add(command(parvi, "a"));
            var next = batch.add(command(parvi, "a"));

            assertThat(batch.send())
                    .singleElement()
                    .isInstanceOf(RejectedException.class)
                    .isSameAs(rejected.exceptionNow());
            assertThat(next.join().value().getValue()).isEqualTo("next");
        }
    }

    @Test
    void a_call_is_not_repeated_behind_one_with_an_unknown_outcome() {
        try (var server = HostileServer.playing(
                        outcomes(refusal(0, 500, "internal", false), refusal(1, 503, "not-serving", true)));
                var parvi = ParviClient.connect(server.url())) {
            var batch = parvi.batch();
            var _ = batch.add(command(parvi, "a"));
            var _ = batch.add(command(parvi, "a"));

            assertThat(batch.send())
                    .hasExactlyElementsOfTypes(OutcomeUnknownException.class, NotServingException.class);
            assertThat(server.received()).hasSize(1);
        }
    }

    @Test
    void a_refusal_of_the_batch_is_the_failure_of_each_call() {
        try (var server = HostileServer.playing(problem(404, "unknown-path", false));
                var parvi = ParviClient.connect(server.url())) {
            var batch = parvi.batch();
            var calls = IntStream.range(0, 1_000)
                    .mapToObj(n -> batch.add(command(parvi, "e" + n)))
                    .toList();
            assertThatThrownBy(() -> batch.add(command(parvi, "more")).join()).hasMessageContaining("at most 1000");

            assertThat(batch.send()).hasSameSizeAs(calls).hasOnlyElementsOfType(RejectedException.class);
        }
    }

    private static Command<StringValue> command(ParviClient parvi, String id) {
        return parvi.command("lamp", id, "switch", StringValue.of("on"), StringValue.getDefaultInstance());
    }

    private static List<BatchCall> calls(HostileServer server, int request) throws InvalidProtocolBufferException {
        return BatchCalls.parseFrom(server.received().get(request).body()).getCallsList();
    }

    private static BatchOutcome reply(int index, String text) {
        return BatchOutcome.newBuilder()
                .setIndex(index)
                .setStatus(200)
                .setRevision(1)
                .setReply(StringValue.of(text).toByteString())
                .build();
    }

    private static BatchOutcome refusal(int index, int status, String code, boolean isRetryable) {
        var problem =
                "{\"type\":\"urn:parvi:problem:%2$s\",\"status\":%1$d,\"code\":\"%2$s\",\"detail\":\"no\",\"retryable\":%3$b}"
                        .formatted(status, code, isRetryable);
        return BatchOutcome.newBuilder()
                .setIndex(index)
                .setStatus(status)
                .setProblem(problem)
                .build();
    }

    private static Act outcomes(BatchOutcome... outcomes) {
        return exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/protobuf");
            exchange.sendResponseHeaders(200, 0);
            BatchOutcomes.newBuilder().addAllOutcomes(List.of(outcomes)).build().writeTo(exchange.getResponseBody());
            exchange.getResponseBody().flush();
        };
    }
}
