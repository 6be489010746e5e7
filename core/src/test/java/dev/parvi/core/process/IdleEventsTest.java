package dev.parvi.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.parvi.core.logs.Logs;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.ProcessEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Tests which events the worker of a process passes without a delivery. */
@NullMarked
final class IdleEventsTest {
    private static final String STARTED = "started { run {} }";
    private static final String RECORDED = "recorded { calls {} }";

    @Test
    void a_process_that_has_ended_in_its_first_turn_needs_no_delivery() throws Exception {
        assertThat(idle(STARTED, RECORDED, RECORDED, "ended {}")).isEqualTo(4);
    }

    @Test
    void a_turn_without_an_end_is_watched() throws Exception {
        assertThat(idle(STARTED, RECORDED, "recorded { hold {} }")).isZero();
        assertThat(idle(STARTED, RECORDED, "continued { turn: 1 }", RECORDED)).isEqualTo(2);
    }

    @Test
    void timers_parents_and_children_get_their_events() throws Exception {
        for (var end : List.of(
                "waiting {}",
                "ended { has_waited: true }",
                "ended { parents: 'a/b' }",
                "ended { forgets_at {} }",
                "continued { forgets_at {} }"))
            assertThat(idle(STARTED, RECORDED, end, "ended {}")).as(end).isEqualTo(2);
        assertThat(idle(STARTED, "cancel_requested {}", "ended {}")).isZero();
        assertThat(idle(RECORDED, "recorded { intervention {} }", "ended {}")).isEqualTo(1);
    }

    @Test
    void a_turn_in_the_earlier_form_and_an_unknown_event_are_delivered() throws Exception {
        assertThat(idle("started {}", "ended {}")).isZero();
        assertThat(idle("", "ended {}")).isZero();
    }

    @Test
    void a_checkpoint_is_delivered_because_it_may_stand_for_a_wait() throws Exception {
        var event = Logs.event(TextFormat.parse(RECORDED, ProcessEvent.class))
                .setCheckpoint(EventCheckpoint.getDefaultInstance());

        assertThat(ProcessWorker.countIdle(List.of(new Logs.Entry("wire/w", 7, event.build()))))
                .isZero();
    }

    private static int idle(String... events) throws TextFormat.ParseException {
        var entries = new ArrayList<Logs.Entry>();
        for (var text : events)
            entries.add(new Logs.Entry(
                    "wire/w",
                    entries.size() + 1,
                    Logs.event(TextFormat.parse(text, ProcessEvent.class)).build()));
        return ProcessWorker.countIdle(entries);
    }
}
