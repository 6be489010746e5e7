package dev.parvi.core.workers;

import static dev.parvi.core.workers.VirtualNode.send;
import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.positions.Positions.Resolution;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deliveries that differ from their first attempt, as after a new release. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class DifferingDeliveryTest {
    private final VirtualNode node = new VirtualNode();

    DifferingDeliveryTest(boolean carriesActions) {
        node.carriesActions = carriesActions;
    }

    @Test
    void a_command_before_an_earlier_one_to_the_same_entity_holds_the_event_until_it_is_forced() {
        refundFails();
        node.reactions.put("s/1", context -> {
            send(context, "a", "Add", 5);
            send(context, "a", "Add", 70);
        });

        assertThat(node.pass(2).total("a")).isEqualTo(70);
        assertThat(failure())
                .startsWith("the delivery differs from an earlier one")
                .contains("Add for ledger/a");
        assertThat(node.resolve("s", Resolution.FORCE).total("a")).isEqualTo(75);
        assertThat(node.reset(false).held()).isEmpty();
        assertThat(node.total("a")).isEqualTo(75);
    }

    @Test
    void a_forced_command_does_not_give_its_events_the_names_of_an_earlier_one() {
        node.reactions.put(
                "s/1",
                context -> context.await(send(context, "a", "Add", 70).thenRun(() -> VirtualNode.fail(context))));
        node.ask(command("s", "Add", 1, "named"));
        node.start().reactions.put("s/1", context -> send(context, "a", "Add", 5));

        assertThat(node.pass(2).resolve("s", Resolution.FORCE).total("a")).isEqualTo(75);
        assertThat(node.store.read("ledger/a", 1, 2, 2).join())
                .extracting(stored -> stored.event().getName())
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void a_command_to_another_entity_is_not_sent_in_place_of_an_earlier_one() {
        refundFails();
        node.reactions.put("s/1", context -> send(context, "b", "Add", 70));

        assertThat(node.pass(13).total("b")).isZero();
        assertThat(failure()).endsWith("it has a command Add for ledger/b instead of a command for ledger/a");
        assertThat(node.resolve("s", Resolution.FORCE).pass(12).total("b")).isEqualTo(70);
    }

    @Test
    void a_new_command_is_not_sent_beside_one_whose_content_differs() {
        refundFails();
        node.reactions.put("s/1", context -> {
            send(context, "b", "Add", 35);
            send(context, "a", "Add", 35);
        });

        assertThat(node.pass(30).total("a") + node.total("b")).isEqualTo(70);
        assertThat(failure()).contains("differs");
    }

    @Test
    void a_reset_after_a_new_release_does_not_send_the_command_elsewhere() {
        node.reactions.put("s/1", context -> send(context, "a", "Add", 70));
        node.add("s", 1).start().reactions.put("s/1", context -> send(context, "b", "Add", 70));

        assertThat(node.reset(false).pass(12).total("b")).isZero();
        assertThat(failure()).contains("differs");
    }

    @Test
    void another_order_and_further_commands_are_no_difference() {
        refundFails();
        node.reactions.put("s/1", context -> {
            send(context, "b", "Add", 1);
            send(context, "a", "Add", 70);
            send(context, "a", "Add", 5);
        });

        assertThat(node.pass(2).held()).isEmpty();
        assertThat(List.of(node.total("a"), node.total("b"))).containsExactly(75L, 1L);
    }

    @Test
    void a_command_that_never_had_an_outcome_can_be_corrected() {
        node.reactions.put("s/1", context -> send(context, "a", "Fail", 0));
        node.add("s", 1).start().reactions.put("s/1", context -> send(context, "a", "Add", 70));

        assertThat(node.pass(2).total("a")).isEqualTo(70);
    }

    @Test
    void a_scheduled_command_does_not_take_the_number_of_an_earlier_one() {
        node.reactions.put("s/1", context -> send(context.at(context.time()), "a", "Add", 70));
        node.add("s", 1).start().pass(1).reactions.put("s/1", context -> {
            send(context.at(context.time()), "a", "Add", 5);
            send(context.at(context.time()), "a", "Add", 70);
        });

        assertThat(node.reset(false).pass(20).total("a")).isEqualTo(75);
        assertThat(node.reset(false).pass(20).held()).isEmpty();
        assertThat(node.total("a")).isEqualTo(75);
    }

    @Test
    void a_scheduled_command_replaces_an_earlier_one_only_when_it_is_forced() {
        node.reactions.put("s/1", context -> send(context.at(context.time().plusSeconds(60)), "a", "Add", 70));
        node.add("s", 1)
                .start()
                .reactions
                .put("s/1", context -> send(context.at(context.time().plusSeconds(60)), "b", "Add", 70));
        node.reset(false);

        assertThat(failure()).endsWith("it has a scheduled Add for ledger/b instead of a scheduled Add for ledger/a");
        node.resolve("s", Resolution.FORCE).pass(100);
        assertThat(List.of(node.total("a"), node.total("b"))).containsExactly(0L, 70L);
    }

    @Test
    void a_forced_command_finds_its_outcome_behind_one_with_a_key_of_the_consumer() {
        VirtualNode.Reaction both = context -> {
            context.ask(command("a", "Add", 1, "own"));
            context.await(send(context, "a", "Add", 70).thenRun(() -> VirtualNode.fail(context)));
        };
        node.reactions.put("s/1", both);

        assertThat(node.add("s", 1).start().resolve("s", Resolution.FORCE).total("a"))
                .isEqualTo(71);
    }

    private void refundFails() {
        node.reactions.put(
                "s/1",
                context -> context.await(send(context, "a", "Add", 70).thenRun(() -> VirtualNode.fail(context))));
        node.add("s", 1).start();
    }

    private String failure() {
        assertThat(node.held()).hasSize(1);
        return node.held().get(0).getFailure();
    }
}
