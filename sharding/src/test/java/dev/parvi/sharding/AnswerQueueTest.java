package dev.parvi.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Total;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerQueueTest {
    private final AnswerQueue queue = new AnswerQueue();
    private final List<String> answered = new ArrayList<>();

    @Test
    void an_answer_waits_for_all_events_of_its_command() {
        add("split", 2);

        storeOne();
        assertThat(answered).isEmpty();
        storeOne();
        assertThat(answered).containsExactly("split");
    }

    @Test
    void an_answer_without_events_waits_for_those_before_it_and_no_longer() {
        add("add", 1);
        add("query", 0);
        add("add again", 1);

        storeOne();
        assertThat(answered).containsExactly("add", "query");
        storeOne();
        assertThat(answered).containsExactly("add", "query", "add again");
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void abandoned_commands_are_passed_on_in_order_and_once() {
        add("add", 1);
        add("query", 0);

        queue.abandon(pending -> answered.add(pending.command().id()));
        queue.abandon(pending -> answered.add("twice"));
        assertThat(answered).containsExactly("add", "query");
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void the_queue_is_empty_when_its_last_answer_leaves() {
        add("add", 1);

        queue.onEventStored(pending -> answered.add("empty: " + queue.isEmpty()));
        assertThat(answered).containsExactly("empty: true");
    }

    @Test
    void an_event_without_a_waiting_command_is_a_bug() {
        assertThatThrownBy(this::storeOne).isInstanceOf(IllegalStateException.class);
    }

    private void add(String name, int events) {
        var outcome = new CommandOutcome.Completed(1, Total.getDefaultInstance(), false);
        queue.add(PendingCommands.named(name).decided(outcome, events, null));
    }

    private void storeOne() {
        queue.onEventStored(pending -> answered.add(pending.command().id()));
    }
}
