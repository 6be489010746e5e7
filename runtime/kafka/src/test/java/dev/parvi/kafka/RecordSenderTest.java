package dev.parvi.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.parvi.entity.EntityClient;
import dev.parvi.protobuf.threads.ThreadRole;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

class RecordSenderTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final InMemoryEntities entities = InMemoryEntities.of(Clock.systemUTC(), new Account());

    @Test
    void a_handler_and_its_callbacks_count_as_code_that_is_repeated() {
        var seen = new CopyOnWriteArrayList<ThreadRole>();
        var callbacks = new LinkedBlockingQueue<Runnable>();
        var batch = send(callbacks::add, (record, client) -> {
            seen.add(ThreadRole.current());
            return deposit(client, 1).thenRun(() -> seen.add(ThreadRole.current()));
        });
        while (!batch.isFinished()) callbacks.remove().run();

        assertThat(seen).containsExactly(ThreadRole.HANDLER, ThreadRole.HANDLER);
    }

    @Test
    void a_repeated_record_with_another_command_for_the_same_entity_is_a_dead_letter() {
        assertThat(deadLetters((record, client) -> deposit(client, 1))).isEmpty();
        assertThat(deadLetters((record, client) -> deposit(client, 2)))
                .singleElement()
                .asString()
                .contains("KEY_REUSED");
    }

    @Test
    @SuppressWarnings("NullAway")
    void a_record_whose_handler_returns_null_is_a_dead_letter() {
        assertThat(deadLetters((record, client) -> null))
                .singleElement()
                .asString()
                .contains("returned null");
    }

    private List<String> deadLetters(RecordHandler handler) {
        var batch = send(Runnable::run, handler);
        batch.awaitEnd(LIMIT);
        return batch.deadLetters().stream().map(DeadLetter::reason).toList();
    }

    private PartitionBatch send(Executor callbacks, RecordHandler handler) {
        var record = new ConsumerRecord<>("payments", 0, 7, new byte[0], new byte[0]);
        var batch = new PartitionBatch(List.of(record), new OffsetAndMetadata(8), 0);
        new RecordSender(Map.of("payments", RecordMapping.of(handler)), entities, Runnable::run, callbacks)
                .send(batch, () -> true);
        return batch;
    }

    private static CompletableFuture<?> deposit(EntityClient client, long amount) {
        return AccountClient.of(client)
                .deposit("ann", DepositRequest.newBuilder().setAmount(amount).build());
    }

    @Test
    void the_reason_of_a_dead_letter_names_a_specific_exception() {
        var failure = catchThrowable(() -> Long.valueOf("garbage"));

        assertThat(RecordSender.reason(new CompletionException(failure))).contains("NumberFormatException", "garbage");
        assertThat(RecordSender.reason(new IllegalArgumentException("the record has no key")))
                .isEqualTo("the record has no key");
    }
}
