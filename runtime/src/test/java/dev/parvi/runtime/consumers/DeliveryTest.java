package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.node.v1.LookRequest;
import dev.parvi.node.v1.Looked;
import dev.parvi.node.v1.ProbeEntity;
import dev.parvi.node.v1.ProbeEvent;
import dev.parvi.node.v1.Seen;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.TimerStore.Change;
import dev.parvi.persistence.TimerStore.Timer;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.JournalRecord;
import dev.parvi.protobuf.TopicMark;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeliveryTest {
    private static final CommandOutcome DONE = new CommandOutcome.Completed(1, Seen.getDefaultInstance(), false);
    private static final CommandOutcome REFUSED = Rejection.of(Rejection.Code.FAILED_PRECONDITION, "too low");

    private static final EntityType.Method COMMAND = new EntityType.Method(
            0, "Change", "change", false, LookRequest.getDefaultInstance(), Seen.getDefaultInstance());

    private final EventStore store = EventStore.open(
            ConfigFactory.parseString("parvi.persistence.store = \"memory:\"").withFallback(ConfigFactory.load()));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<EntityCommand> sent = new CopyOnWriteArrayList<>();
    private final List<String> answers = new CopyOnWriteArrayList<>();
    private final Queue<CommandOutcome> firstOutcomes = new ConcurrentLinkedQueue<>();
    private CommandOutcome outcome = DONE;

    @AfterEach
    void close() {
        threads.shutdownNow();
        store.close();
    }

    @Test
    void a_repeated_delivery_sends_the_same_keys() {
        assertThat(deliver(log()).failed()).isNull();
        assertThat(deliver(log()).failed()).isNull();

        assertThat(sent)
                .hasSize(2)
                .extracting(EntityCommand::idempotencyKey)
                .containsOnly("prober/1/x/a/0/parvi-probe/b");
    }

    @Test
    void a_refused_command_stays_refused_although_the_receiver_would_accept_it_now() {
        outcome = REFUSED;
        assertThat(deliver(log()).failed()).isNull();
        outcome = DONE;
        assertThat(deliver(log()).failed()).isNull();

        assertThat(answers).containsExactly("too low", "too low");
        assertThat(sent).hasSize(1);
    }

    @Test
    void a_refusal_is_remembered_with_the_position_while_its_event_waits() {
        outcome = REFUSED;
        var log = log();
        assertThat(deliver(log).failed()).isNull();
        assertThat(log.write("cursor", List.of(HeldEntities.waiting("x/a", 1)), TopicMark.getDefaultInstance()))
                .isTrue();
        outcome = DONE;
        assertThat(deliver(log()).failed()).isNull();

        assertThat(answers).containsExactly("too low", "too low");
    }

    @Test
    void a_refusal_is_not_final_if_an_earlier_attempt_may_still_take_effect() {
        firstOutcomes.add(new OutcomeUnknown("no answer"));
        outcome = REFUSED;

        assertThat(deliver(log()).failed()).isNotNull();
        assertThat(answers).doesNotContain("too low");
    }

    @Test
    void a_worker_that_another_one_has_replaced_learns_of_no_refusal() {
        var replaced = log();
        assertThat(log().write("cursor", List.of(), TopicMark.getDefaultInstance()))
                .isTrue();
        outcome = REFUSED;

        assertThat(deliver(replaced).failed()).isNotNull();
        assertThat(answers).doesNotContain("too low");
    }

    @Test
    void an_error_of_the_entity_fails_the_event_and_is_not_a_refusal() {
        outcome = Rejection.of(Rejection.Code.ENTITY_FAILED, "broken");

        var held = Objects.requireNonNull(deliver(log()).failed());

        assertThat(held.getAttempts()).isEqualTo(1);
        assertThat(held.getFailure()).contains("broken");
    }

    @Test
    void a_worker_that_another_one_has_replaced_changes_no_timers() {
        var replaced = log();
        assertThat(log().write("cursor", List.of(), TopicMark.getDefaultInstance()))
                .isTrue();
        assertThat(replaced.change(List.of(timer("end", 1)))).isFalse();
        assertThat(store.timers().of(replaced.entity(), "x/a").join()).isEmpty();
    }

    @Test
    void timers_are_stored_although_together_they_are_too_large_for_one_write(@TempDir Path folder) {
        var settings = "parvi.persistence { store = \"sqlite:" + folder + "/store.db\", queue-bytes-max = 4MiB }";
        try (var small = EventStore.open(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()))) {
            var log = new PositionLog(small, "prober", Slices.ALL);
            log.read();
            var timers = IntStream.range(0, 10)
                    .mapToObj(n -> timer("t" + n, 1_000_000))
                    .toList();
            assertThat(log.change(timers)).isTrue();
            assertThat(small.timers().of(log.entity(), "x/a").join()).hasSize(10);
            assertThat(log.write("cursor", List.of(), TopicMark.getDefaultInstance()))
                    .isTrue();
        }
    }

    private static Change timer(String name, int bytes) {
        return Change.set(new Timer("x/a", name, 1, 1, ByteString.copyFrom(new byte[bytes])));
    }

    private PositionLog log() {
        var log = new PositionLog(store, "prober", Slices.ALL);
        log.read();
        return log;
    }

    private Deliverer.Result deliver(PositionLog positions) {
        var deliverer = new Deliverer(
                new Prober(),
                command -> {
                    sent.add(command);
                    var first = firstOutcomes.poll();
                    return CompletableFuture.completedFuture(first == null ? outcome : first);
                },
                positions,
                ConsumerMetrics.of("prober", "0-15"),
                threads,
                threads);
        return deliverer.deliver(List.of(event()), 0);
    }

    private static StoredEvent event() {
        var event =
                ProbeEvent.newBuilder().setLooked(Looked.getDefaultInstance()).build();
        var record = EventRecord.newBuilder()
                .setType(ProbeEvent.getDescriptor().getFullName())
                .setPayload(event.toByteString());
        return new StoredEvent(
                "x/a",
                1,
                "writer",
                JournalRecord.newBuilder().setEvent(record).build().toByteString());
    }

    private static String text(CommandOutcome answer) {
        return answer.fold(completed -> "done", Rejection::message, notServing -> "unknown", unknown -> "unknown");
    }

    /** Sends a command to another probe for each event. */
    private final class Prober extends EventConsumer<ProbeEvent> {
        @Override
        public EntityType<?, ProbeEvent> type() {
            return ProbeEntity.TYPE;
        }

        @Override
        protected void accept(ProbeEvent event, EventContext context) {
            var command = new EntityCommand(
                    type(),
                    "b",
                    COMMAND,
                    LookRequest.getDefaultInstance(),
                    "",
                    true,
                    EntityCommand.ANY_REVISION,
                    Instant.now(),
                    "",
                    "");
            context.await(context.ask(command).thenAccept(answer -> answers.add(text(answer))));
        }
    }
}
