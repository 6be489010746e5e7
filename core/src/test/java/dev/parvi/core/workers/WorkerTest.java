package dev.parvi.core.workers;

import static dev.parvi.core.workers.VirtualNode.CONSUMER;
import static dev.parvi.core.workers.VirtualNode.send;
import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions.Resolution;
import dev.parvi.core.positions.Workers;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.RefusedCommand;
import dev.parvi.protobuf.TopicMark;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the delivery of events. */
class WorkerTest {
    private final VirtualNode node = new VirtualNode();
    private final CompletableFuture<Void> slow = new CompletableFuture<>();

    @Test
    void a_position_is_stored_after_its_events_were_handled() {
        node.reactions.put("s/1", context -> context.await(slow));
        node.add("s", 1).start().pass(0.5).kill();

        slow.complete(null);
        node.start().pass(1).stop().start().pass(1);
        assertThat(node.received).containsExactly("s/1", "s/1");
    }

    @Test
    void a_full_mailbox_uses_up_no_attempts() {
        var usual = node.receiver;
        fillMailbox();
        node.reactions.put("s", context -> context.await(VirtualNode.send(context, "full", "Add", 1)));
        node.add("s", 1).start().pass(1);
        for (var minute = 0; minute < 400; minute++) {
            node.clockErrorMillis += 64_000;
            node.pass(1);
        }
        assertThat(node.received).hasSizeGreaterThan(400);
        assertThat(node.held().get(0).getFailure()).contains("the mailbox of ledger/full is full");

        node.receiver = command -> CompletableFuture.completedFuture(new NotServing("the entity is moving"));
        node.kill().start().pass(150);
        node.receiver = usual;
        assertThat(node.pass(300).total("full")).isEqualTo(1);
        assertThat(node.held()).isEmpty();
    }

    @Test
    void code_that_blocks_on_a_full_mailbox_delays_no_other_entity() {
        fillMailbox();
        for (var n = 0; n < 100; n++) {
            node.reactions.put(
                    "s" + n,
                    context -> VirtualNode.send(context, "full", "Add", 1).join());
            node.add("s" + n, 1);
        }
        node.blocking().add("s", 1).start().pass(0.5);
        assertThat(node.received).contains("s/1");
    }

    private void fillMailbox() {
        node.receiver = command -> CompletableFuture.completedFuture(OutcomeKinds.fullMailbox("ledger/full"));
    }

    @Test
    void a_worker_that_stops_waits_for_a_slow_delivery() {
        node.reactions.put("s/1", context -> context.await(slow));
        node.add("s", 1).add("s", 1).start().pass(0.5).beginStop().pass(14);

        slow.complete(null);
        node.stop().start().pass(1);
        assertThat(node.received).containsExactly("s/1", "s/2");
    }

    @Test
    void a_worker_that_stops_leaves_a_delivery_that_hangs_to_the_next_one() {
        node.reactions.put("s/1", context -> context.await(slow));
        node.add("s", 1).start().pass(0.5).beginStop().pass(17);

        slow.complete(null);
        node.stop().start().pass(1);
        assertThat(node.received).containsExactly("s/1", "s/1");
    }

    /** The feed of Cassandra has a part for each second, so a reader may be behind without any event to handle. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_reader_catches_up_although_its_store_fails_every_ten_seconds(boolean isPurger) {
        var end = 100;
        var reads = new ArrayList<Runnable>();
        var reached = new AtomicInteger();
        var isFailing = new AtomicBoolean();
        node.start().kill().quietSince = 0;
        node.faults.put("feed", arguments -> {
            var cursor = (String) arguments[2];
            var next = Math.min(end, cursor.startsWith("part") ? Integer.parseInt(cursor.substring(4)) + 1 : 0);
            reached.accumulateAndGet(next, Math::max);
            var page = new CompletableFuture<DeliveryStore.Page>();
            reads.add(() -> {
                if (isFailing.get()) page.completeExceptionally(new NotServing("overloaded"));
                else page.complete(new DeliveryStore.Page(List.of(), List.of(), "part" + next, next == end, 0));
            });
            return page;
        });
        if (isPurger) node.startPurger();
        else node.start();

        for (var second = 1; second <= 3 * end; second++) {
            isFailing.set(second % 10 == 0);
            var due = List.copyOf(reads);
            reads.clear();
            due.forEach(Runnable::run);
            node.pass(1);
        }

        assertThat(reached).hasValue(end);
    }

    @Test
    void events_that_arrive_during_a_slow_delivery_are_delivered_after_it() {
        node.reactions.put("s/1", context -> context.await(slow));
        node.add("s", 1).start().pass(2).add("s", 1).add(neighbour(), 1).pass(0.2);
        assertThat(node.received).containsExactly("s/1", neighbour() + "/1");

        slow.complete(null);
        assertThat(node.pass(1).received).containsExactly("s/1", neighbour() + "/1", "s/2");
        assertThat(node.held()).isEmpty();
    }

    @Test
    void a_reset_during_a_slow_delivery_does_not_deliver_two_events_of_an_entity_at_once() {
        node.reactions.put("s/1", context -> context.await(slow));
        node.add("s", 1).add("s", 1).start().pass(2).reset(false);
        assertThat(node.received).containsExactly("s/1");

        slow.complete(null);
        assertThat(node.pass(1).received).containsExactly("s/1", "s/1", "s/2");
    }

    @Test
    void an_event_that_was_skipped_during_its_delivery_is_not_repeated() {
        node.reactions.put("s/1", context -> context.await(slow));
        node.add("s", 1).add("s", 1).start().pass(2).resolve("s", Resolution.SKIP);

        slow.completeExceptionally(new IllegalStateException("failed"));
        assertThat(node.pass(5).received).containsExactly("s/1", "s/2");
        assertThat(node.held()).isEmpty();
    }

    @Test
    void events_after_a_failed_one_are_delivered_when_the_feed_contains_them() {
        node.reactions.put("s/1", VirtualNode::fail);
        node.add("s", 1).start();
        node.faults.put(
                "feed",
                arguments -> CompletableFuture.completedFuture(
                        new DeliveryStore.Page(List.of(), List.of(), (String) arguments[2], true, 0)));
        node.reactions.clear();
        assertThat(node.add("s", 1).pass(5).received).containsExactly("s/1", "s/1");

        node.faults.clear();
        assertThat(node.pass(1).received).containsExactly("s/1", "s/1", "s/2");
    }

    @Test
    void a_delivery_that_does_not_end_fails_after_a_minute_with_the_last_problem() {
        node.receiver = command -> CompletableFuture.completedFuture(new NotServing("no owner"));
        node.reactions.put("s/1", context -> send(context, "a", "Add", 1));
        node.add("s", 1).start().pass(60.5);

        assertThat(node.held())
                .singleElement()
                .extracting(HeldEntity::getFailure)
                .asString()
                .contains("within 60 s", "Add for ledger/a", "no owner");
    }

    @Test
    void an_attempt_that_was_planned_by_a_wrong_clock_is_made_now() {
        node.reactions.put("s/1", VirtualNode::fail);
        node.clockErrorMillis = 3_600_000;
        node.add("s", 1).start().reactions.clear();
        node.clockErrorMillis = 0;

        assertThat(node.pass(1).held()).isEmpty();
    }

    @Test
    void thousands_of_failing_entities_do_not_stop_the_healthy_ones_or_their_timers() {
        for (var n = 0; n < 6_000; n++) node.add("s" + n, 1).reactions.put("s" + n, VirtualNode::fail);
        node.start().pass(3);
        node.reactions.put("s/1", context -> send(context.at(node.now().plusSeconds(1)), "a", "Add", 1));

        assertThat(node.add("s", 1).pass(3).total("a")).isOne();
        assertThat(node.held()).hasSize(6_000);
    }

    @Test
    void a_thousand_unavailable_receivers_do_not_stop_the_healthy_ones() {
        var healthy = node.receiver;
        node.receiver = command -> command.id().equals("a")
                ? healthy.ask(command)
                : CompletableFuture.completedFuture(new NotServing("away"));
        for (var n = 0; n < 1_000; n++)
            node.add("s" + n, 1).reactions.put("s" + n, context -> send(context, "away", "Add", 1));
        node.reactions.put("s/1", context -> send(context, "a", "Add", 1));

        assertThat(node.add("s", 1).start().pass(2).total("a")).isOne();
    }

    @Test
    void receivers_that_answer_too_late_do_not_get_more_commands_at_a_time() {
        var healthy = node.receiver;
        for (var n = 0; n < 300; n++) {
            var receiver = "slow" + n;
            node.add("s" + n, 1).reactions.put("s" + n, context -> send(context, receiver, "Add", 1));
        }
        startAndTimeOutSlowReceivers();

        assertThat(node.sent.stream().map(EntityCommand::id).distinct())
                .hasSize(Workers.quarters().size() * node.deliveriesMax());
        node.receiver = healthy;
        node.pass(3);
        for (var n = 0; n < 300; n++) assertThat(node.total("slow" + n)).isOne();
    }

    @Test
    void one_receiver_that_answers_too_late_does_not_stop_the_healthy_ones() {
        for (var n = 0; n < 300; n++)
            node.add("s" + n, 1).reactions.put("s" + n, context -> send(context, "slow", "Add", 1));
        node.add("s", 1).reactions.put("s/1", context -> send(context, "a", "Add", 1));
        startAndTimeOutSlowReceivers();

        assertThat(node.total("a")).isOne();
    }

    /** Lets half a minute pass, in which their attempts end without an answer. */
    private void startAndTimeOutSlowReceivers() {
        var healthy = node.receiver;
        var attempts = new ArrayDeque<CompletableFuture<CommandOutcome>>();
        node.receiver = command -> {
            if (!command.id().startsWith("slow")) return healthy.ask(command);
            attempts.add(new CompletableFuture<>());
            return attempts.getLast();
        };
        node.start();
        for (var round = 0; round < 10; round++) {
            node.pass(3);
            while (!attempts.isEmpty()) attempts.remove().complete(new OutcomeUnknown("no answer in time"));
        }
    }

    @Test
    void a_command_is_repeated_with_its_key_until_it_has_an_outcome() {
        var healthy = node.receiver;
        node.receiver = command ->
                healthy.ask(command).thenApply(outcome -> node.sent.size() < 3 ? new OutcomeUnknown("lost") : outcome);
        node.reactions.put("s/1", context -> send(context, "a", "Add", 1));
        node.add("s", 1).start().pass(1);

        assertThat(node.sent)
                .hasSize(3)
                .extracting(EntityCommand::idempotencyKey)
                .containsOnly("steps/1/ledger/s/0/ledger/a");
        assertThat(node.total("a")).isOne();
    }

    @Test
    void a_command_that_was_sent_before_a_failure_takes_effect_although_the_event_still_fails() {
        node.reactions.put("s/1", context -> {
            send(context, "a", "Add", 70).thenRun(() -> send(context, "b", "Add", 1));
            VirtualNode.fail(context);
        });
        node.add("s", 1).start().pass(10);

        assertThat(List.of(node.total("a"), node.total("b"))).containsExactly(70L, 0L);
        assertThat(node.held().get(0).getFailure()).contains("the mail server is down");
    }

    @Test
    void an_error_of_the_receiver_fails_the_event_and_is_not_taken_for_a_rejection() {
        node.reactions.put(
                "s/1", context -> send(context, "a", "Fail", 0).thenCompose(outcome -> send(context, "b", "Add", 1)));
        node.add("s", 1).start().pass(0.5);

        assertThat(node.held())
                .singleElement()
                .extracting(HeldEntity::getFailure)
                .asString()
                .contains("Fail failed");
        assertThat(node.total("b")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "INV/2027/7", "..", "a\nb", "\ud83d"})
    void a_command_to_an_invalid_id_is_rejected_and_reported(String id) {
        node.reactions.put("s/1", context -> send(context, id, "Add", 1));
        node.add("s", 1).start();

        assertThat(node.sent).isEmpty();
        assertThat(node.log).containsExactly(id + " INVALID_ARGUMENT");
    }

    @Test
    void rejections_are_reported_whether_they_are_awaited_or_scheduled() {
        node.reactions.put("s/1", context -> send(context, "a", "Take", 1));
        node.reactions.put("s/2", context -> context.await(send(context, "b", "Take", 1)));
        node.reactions.put("s/3", context -> send(context.at(context.time()), "c", "Take", 1));
        node.add("s", 1).add("s", 1).add("s", 1).start().pass(1);

        assertThat(node.log)
                .containsExactly("a FAILED_PRECONDITION", "b FAILED_PRECONDITION awaited", "c FAILED_PRECONDITION");
    }

    @Test
    void a_rejection_that_is_stored_in_the_position_still_counts() {
        var refused = RefusedCommand.newBuilder()
                .setEntity("ledger/s")
                .setIdempotencyKey("steps/1/ledger/s/0/ledger/a")
                .setCode("FAILED_PRECONDITION");
        var log = new PositionLog(node.store, CONSUMER, node.store.workerOf("ledger/s")).name();
        node.store
                .append(
                        log,
                        0,
                        List.of(
                                Logs.event(ConsumerPosition.getDefaultInstance())
                                        .build(),
                                Logs.event(refused.build()).build()))
                .join();
        node.reactions.put(
                "s/1",
                context -> context.await(send(context, "a", "Take", 70).thenRun(() -> VirtualNode.fail(context))));
        node.add("a", 100).add("s", 1).start().pass(2).stop().start().pass(10);

        assertThat(node.received).hasSizeGreaterThan(2);
        assertThat(node.total("a")).isEqualTo(100);
    }

    @Test
    void a_session_continues_from_the_stored_mark_unless_the_consumer_was_reset() {
        var marker = new Marker();
        node.start(marker).add("s", 1).pass(1).stop().start(marker).reset(false);

        assertThat(marker.resumed).containsExactly("", "later", "");
    }

    /** Returns another id with the same worker as "s". */
    private String neighbour() {
        return IntStream.range(0, 100)
                .mapToObj(n -> "s" + n)
                .filter(id -> node.store.workerOf("ledger/" + id) == node.store.workerOf("ledger/s"))
                .findFirst()
                .orElseThrow();
    }

    /** A consumer that records the marks from which the sessions of one worker continue. */
    private final class Marker extends VirtualNode.Steps implements TransactionalConsumer {
        private final List<String> resumed = new ArrayList<>();

        Marker() {
            node.super();
        }

        @Override
        public Session begin(String worker) {
            return new Session() {
                @Override
                public EventConsumer<?> consumer() {
                    return Marker.this;
                }

                @Override
                public TopicMark resume(TopicMark mark) {
                    if (worker.equals(PositionLog.slicesOf(node.store.workerOf("ledger/s"))))
                        resumed.add(mark.getTopic());
                    return TopicMark.newBuilder().setTopic("first").build();
                }

                @Override
                public TopicMark mark(Collection<HeldEntity> held) {
                    return TopicMark.newBuilder().setTopic("later").build();
                }

                @Override
                public void close() {}
            };
        }
    }
}
