package dev.parvi.core.workers;

import static dev.parvi.core.workers.VirtualNode.send;
import static dev.parvi.entity.LedgerCommands.deletion;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.positions.Positions.Resolution;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.LedgerState;
import dev.parvi.entity.Total;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what consumers read: the answers to their queries, and the state of their entity. */
class RecordedAnswersTest {
    private final VirtualNode node = new VirtualNode().blocking();
    private final List<Long> read = new ArrayList<>();

    @Test
    void a_delivery_after_a_failure_gets_the_answer_on_which_the_first_has_acted() {
        node.reactions.put("s/1", context -> {
            send(context, "b", "Add", total(context, "a")).join();
            if (read.size() == 1) VirtualNode.fail(context);
        });
        node.add("a", 70).add("s", 1).start().pass(0.5).add("a", 5).pass(20);

        assertThat(read).containsExactly(70L, 70L);
        assertThat(node.total("b")).isEqualTo(70);
        assertThat(node.held()).isEmpty();
    }

    @Test
    void a_decision_to_do_nothing_holds_after_a_reset() {
        node.reactions.put("s/1", context -> {
            if (total(context, "a") > 0) send(context, "b", "Add", 70);
        });

        assertThat(node.add("s", 1).start().pass(1).add("a", 5).reset(false).total("b"))
                .isZero();
    }

    @Test
    void a_consumer_that_throws_until_another_entity_is_ready_gets_new_answers() {
        node.reactions.put("s/1", context -> {
            send(context, "b", "Add", 1);
            if (total(context, "a") == 0) VirtualNode.fail(context);
            send(context, "c", "Add", 70);
        });

        assertThat(node.add("s", 1).start().pass(5).add("a", 5).pass(20).total("c"))
                .isEqualTo(70);
    }

    @Test
    void an_operator_lets_a_consumer_ask_again_that_has_acted_and_then_thrown() {
        node.reactions.put("s/1", context -> {
            var total = total(context, "a");
            send(context, "b", "Add", 1).join();
            if (total == 0) VirtualNode.fail(context);
            send(context, "c", "Add", total);
        });
        assertThat(node.add("s", 1).start().pass(5).add("a", 70).pass(20).held())
                .hasSize(1);

        node.resolve("s", Resolution.FORCE).add("a", 5).reset(false);
        assertThat(List.of(node.total("b"), node.total("c"))).containsExactly(1L, 70L);
        assertThat(node.held()).isEmpty();
    }

    @Test
    void an_event_that_is_forced_because_it_differs_keeps_its_answers() {
        node.reactions.put("s/1", context -> send(context, "b", "Add", total(context, "a")));
        node.add("a", 70).add("s", 1).start().pass(1).add("a", 5);
        node.reactions.put("s/1", context -> send(context, "c", "Add", total(context, "a")));

        assertThat(node.reset(false)
                        .pass(10)
                        .resolve("s", Resolution.FORCE)
                        .pass(12)
                        .total("c"))
                .isEqualTo(70);
    }

    @Test
    void a_query_that_is_repeated_in_one_delivery_has_an_answer_each_time() {
        node.reactions.put("s/1", context -> {
            total(context, "a");
            send(context, "a", "Add", 70).join();
            total(context, "a");
        });
        node.add("s", 1).start().pass(1).add("a", 5).reset(false);

        assertThat(read).containsExactly(0L, 70L, 0L, 70L);
    }

    @Test
    void a_worker_does_not_act_on_its_answer_if_another_has_recorded_one() {
        var slow = new CompletableFuture<Void>();
        var other = new VirtualNode(node.events).blocking();
        node.reactions.put("s/1", context -> {
            var total = total(context, "a");
            slow.join();
            send(context, "to-" + total, "Add", 70);
        });
        other.reactions.put("s/1", context -> send(context, "to-" + total(context, "a"), "Add", 70));
        node.add("s", 1).start().pass(0.5).add("a", 5);
        other.pass(0.5).start().pass(0.2).kill();
        node.run(() -> slow.complete(null));

        assertThat(List.of(node.pass(30).total("to-0"), node.total("to-5"))).containsExactly(0L, 70L);
        assertThat(node.held()).isEmpty();
    }

    @Test
    void the_deletion_of_an_entity_removes_its_replies_and_a_reset_needs_no_operator() {
        node.reactions.put("s/1", context -> send(context, "b", "Add", total(context, "a")));
        node.add("a", 70).add("s", 1).start().startPurger().pass(1);
        node.ask(deletion("a", ""));
        node.pass(20);

        var reply = Total.newBuilder().setTotal(70).build().toByteString().toString(ISO_8859_1);
        for (var log : List.of(".steps/steps/ledger/s", ".outcomes/ledger/a"))
            assertThat(node.store.read(log, 1, 99, 99).join())
                    .isNotEmpty()
                    .noneMatch(entry ->
                            entry.event().toByteString().toString(ISO_8859_1).contains(reply));
        assertThat(node.reset(false).pass(12).held()).isEmpty();
        assertThat(node.total("b")).isEqualTo(70);
    }

    @Test
    void the_state_is_that_after_the_event_however_late_it_is_delivered() {
        node.reactions.put(
                "s", context -> read.add(context.state(LedgerState.class).getTotal()));
        node.add("s", 1)
                .add("s", 10)
                .start()
                .pass(1)
                .kill()
                .add("s", 100)
                .start()
                .pass(1)
                .reset(false);

        assertThat(read).containsExactly(1L, 11L, 111L, 1L, 11L, 111L);
    }

    @Test
    void the_states_of_consecutive_events_need_no_reads_of_the_history() {
        var reads = new ArrayList<Object>();
        node.faults.put("read", arguments -> {
            if (arguments[0].equals("ledger/s")) reads.add(arguments[1]);
            return null;
        });
        node.reactions.put(
                "s", context -> read.add(context.state(LedgerState.class).getTotal()));
        for (var n = 0; n < 20; n++) node.add("s", 1);
        node.start().pass(1);

        assertThat(read).hasSize(20).endsWith(20L);
        assertThat(reads).isEmpty();
    }

    private long total(EventContext context, String id) {
        var reply =
                (Total) ((CommandOutcome.Completed) send(context, id, "Read", 0).join()).reply();
        read.add(reply.getTotal());
        return reply.getTotal();
    }
}
