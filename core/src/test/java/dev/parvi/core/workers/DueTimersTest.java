package dev.parvi.core.workers;

import static dev.parvi.core.workers.VirtualNode.CONSUMER;
import static dev.parvi.core.workers.VirtualNode.send;
import static dev.parvi.entity.LedgerCommands.command;
import static dev.parvi.entity.LedgerCommands.deletion;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions.Resolution;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests scheduled commands. */
@Tag("unit")
class DueTimersTest {
    private final VirtualNode node = new VirtualNode();

    @Test
    void a_command_is_sent_at_its_time_and_not_before() {
        schedule(30).start();

        assertThat(node.pass(29.999).sent).isEmpty();
        assertThat(node.pass(0.001).total("a")).isEqualTo(70);
        assertThat(timers()).isEmpty();
    }

    @Test
    void a_command_waits_while_a_cancellation_is_behind_a_failed_event() {
        node.reactions.put("s/2", VirtualNode::fail);
        node.reactions.put("s/3", context -> context.cancel("end"));
        schedule(25)
                .add("s", 1)
                .add("s", 1)
                .start()
                .pass(100)
                .stop()
                .start()
                .pass(100)
                .reactions
                .remove("s/2");

        assertThat(node.pass(400).sent).isEmpty();
        assertThat(timers()).isEmpty();
    }

    @Test
    void a_command_that_has_waited_for_a_failed_event_is_sent_after_it() {
        node.reactions.put("s/2", VirtualNode::fail);
        schedule(25).add("s", 1).start().pass(3_600);
        assertThat(node.sent).isEmpty();

        assertThat(node.resolve("s", Resolution.SKIP).pass(30).total("a")).isEqualTo(70);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_cancellation_just_before_the_time_counts_although_the_feed_is_late(boolean isRestarted) {
        node.reactions.put("s/2", context -> context.cancel("end"));
        schedule(1).start().pass(0.999);
        node.faults.put(
                "feed",
                arguments -> CompletableFuture.completedFuture(
                        new DeliveryStore.Page(List.of(), List.of(), (String) arguments[2], true, 0)));
        node.add("s", 1);
        if (isRestarted) node.kill().start();
        node.pass(5).faults.clear();

        assertThat(node.pass(60).sent).isEmpty();
    }

    @Test
    void a_replaced_worker_does_not_send_a_cancelled_command_that_its_successor_has_set_again() {
        node.reactions.put("s/2", context -> context.cancel("end"));
        schedule(60).start().pass(1);
        var timer = timers().get(0);
        node.add("s", 1).pass(50);
        assertThat(timers()).isEmpty();

        // The successor repeats the first event after a reset, and the worker does not notice it.
        var successor = new PositionLog(node.store, CONSUMER, node.store.workerOf("ledger/s"));
        var outdated = node.store.head(successor.name());
        node.faults.put("recentHead", arguments -> arguments[0].equals(successor.name()) ? outdated : null);
        successor.recoverHead().join();
        successor.change(List.of(Schedule.Change.set(timer))).join();

        assertThat(node.pass(20).sent).isEmpty();
        assertThat(timers()).containsExactly(timer);
    }

    @Test
    void a_command_waits_while_the_store_reports_a_delay_of_the_feed() {
        node.reactions.put("s/2", context -> context.cancel("end"));
        schedule(60).start().kill().add("s", 1);
        node.faults.put(
                "feed",
                arguments -> CompletableFuture.completedFuture(
                        new DeliveryStore.Page(List.of(), List.of(), (String) arguments[2], true, 100_000)));
        node.start().pass(100).faults.clear();

        assertThat(node.pass(60).sent).isEmpty();
    }

    @Test
    void a_command_is_in_time_after_a_restart_although_its_entity_has_later_events() {
        schedule(60).add("s", 1).start().stop().start();

        assertThat(node.pass(58.2).total("a")).isEqualTo(70);
    }

    @Test
    void a_command_is_not_sent_before_an_old_event_that_cancels_it_was_handled() {
        node.reactions.put("s/1202", context -> context.cancel("end"));
        schedule(-3_600);
        for (var n = 0; n < 1_201; n++) node.add("s", 1);

        assertThat(node.start().pass(60).sent).isEmpty();
    }

    @Test
    void an_entity_that_always_has_undelivered_events_still_sends_its_command() {
        var steps = new ArrayList<CompletableFuture<Void>>();
        node.reactions.put("s", context -> {
            steps.add(new CompletableFuture<>());
            context.await(steps.get(steps.size() - 1));
        });
        schedule(1).add("s", 1).add("s", 1).start();
        for (var n = 0; n < 8; n++)
            node.add("s", 1).pass(1.5).run(() -> steps.remove(0).complete(null));

        assertThat(node.total("a")).isEqualTo(70);
        assertThat(node.held()).hasSize(1);
    }

    @Test
    void a_command_is_not_lost_if_the_store_fails_before_it_is_stored() {
        node.faults.put("changeTimers", arguments -> CompletableFuture.failedFuture(new NotServing("failed")));
        schedule(0).start().pass(1).faults.clear();

        assertThat(node.pass(5).total("a")).isEqualTo(70);
    }

    @Test
    void an_event_that_fails_schedules_nothing() {
        node.reactions.put("s/1", context -> {
            send(context.at(context.time()), "a", "Add", 70);
            VirtualNode.fail(context);
        });

        assertThat(node.add("s", 1)
                        .start()
                        .pass(10)
                        .resolve("s", Resolution.SKIP)
                        .pass(60)
                        .sent)
                .isEmpty();
    }

    @Test
    void a_deletion_cancels_the_commands_of_its_entity() {
        schedule(60).start().ask(deletion("s", ""));

        assertThat(node.pass(1).held()).isEmpty();
        assertThat(timers()).isEmpty();
    }

    @Test
    void a_command_without_an_outcome_is_sent_by_the_next_worker_with_the_same_key() {
        var healthy = node.receiver;
        node.receiver = command -> healthy.ask(command).thenCompose(lost -> new CompletableFuture<>());
        schedule(0).start().pass(1).kill().receiver = healthy;

        assertThat(node.start().pass(1).sent)
                .hasSize(2)
                .extracting(EntityCommand::idempotencyKey)
                .containsOnly("steps/1@4/ledger/s/=end");
        assertThat(node.total("a")).isEqualTo(70);
        assertThat(timers()).isEmpty();
    }

    @Test
    void an_old_command_whose_sending_fails_is_sent_again_soon() {
        var healthy = node.receiver;
        node.receiver = command -> {
            if (node.sent.size() == 1) throw new IllegalStateException("failed");
            return node.sent.size() == 2
                    ? CompletableFuture.completedFuture(new NotServing("starting"))
                    : healthy.ask(command);
        };

        assertThat(schedule(-3_600).start().pass(1).total("a")).isEqualTo(70);
    }

    @Test
    void a_command_that_was_rejected_at_its_time_is_rejected_after_a_reset() {
        node.reactions.put("s/1", context -> send(context.at(context.time()), "a", "Take", 70));
        node.add("s", 1).start().pass(1).add("a", 100).reset(false);

        assertThat(node.sent).hasSize(2);
        assertThat(node.total("a")).isEqualTo(100);
    }

    @Test
    void commands_of_different_entities_have_different_keys_whatever_their_names_are() {
        node.reactions.put("s/1", context -> send(context.at(context.time(), "s/at/=end"), "a", "Add", 1));
        node.reactions.put("s/at/=s/1", context -> send(context.at(context.time(), "end"), "a", "Add", 1));

        assertThat(node.add("s", 1).add("s/at/=s", 1).start().pass(1).total("a"))
                .isEqualTo(2);
    }

    @Test
    void an_unpaired_surrogate_in_a_name_is_replaced() {
        node.reactions.put("s/1", context -> send(context.at(context.time().plusSeconds(60), "\ud83d"), "a", "Add", 1));
        node.add("s", 1).start();

        assertThat(timers()).extracting(Schedule.Timer::name).containsExactly("=\ufffd");
    }

    @Test
    void many_large_timers_are_stored_in_parts_and_all_are_sent() {
        var parts = new ArrayList<Long>();
        node.faults.put("changeTimers", arguments -> {
            parts.add(((List<?>) arguments[3])
                    .stream()
                            .mapToLong(change ->
                                    ((Schedule.Change) change).command().size())
                            .sum());
            return null;
        });
        node.reactions.put(
                "s/1",
                context -> IntStream.range(0, 300)
                        .forEach(n -> context.at(context.time())
                                .ask(command("a" + n % 100, "Add", 1, n + "k".repeat(10_000)))));

        assertThat(node.add("s", 1).start().pass(1).sent).hasSize(300);
        assertThat(parts).hasSize(3).allMatch(bytes -> bytes < 1_100_000);
    }

    @Test
    void entities_that_fail_after_a_reset_do_not_stop_the_commands_of_others() {
        for (var n = 0; n < 5_000; n++)
            node.add("s" + n, 1)
                    .add("s" + n, 1)
                    .reactions
                    .put(
                            "s" + n + "/1",
                            context -> send(context.at(context.time().plusSeconds(20)), "b", "Add", 1));
        schedule(30).start();
        for (var n = 0; n < 5_000; n++) node.reactions.put("s" + n + "/1", VirtualNode::fail);

        assertThat(node.reset(false).pass(26).total("a")).isEqualTo(70);
    }

    private VirtualNode schedule(long seconds) {
        node.reactions.put(
                "s/1", context -> send(context.at(context.time().plusSeconds(seconds), "end"), "a", "Add", 70));
        return node.add("s", 1);
    }

    private List<Schedule.Timer> timers() {
        return node.store
                .schedule()
                .of(new PositionLog(node.store, CONSUMER, node.store.workerOf("ledger/s")).name(), "ledger/s")
                .join();
    }
}
