package dev.parvi.testkit.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.testkit.drill.DrillLog.LogEntry;
import dev.parvi.testkit.history.Checker;
import dev.parvi.testkit.history.History;
import dev.parvi.testkit.history.Journal;
import dev.parvi.testkit.history.Judge;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that missing and surplus effects of a consumer are detected. */
class EffectsTest {
    private static final String KEY = "copier/%d/gadget/a/0/gadget/copies";

    private static final Instant TIME = Instant.parse("2026-07-01T12:00:00Z");
    private static final Duration NOTICE = Duration.ofSeconds(2);
    private static final String TIMER_KEY = "copier/1@2/gadget/timer/=t";
    private static final String TIMER =
            "the Turn of gadget/copies that revision 1 of gadget/timer scheduled for " + TIME;

    private final InMemoryJournal journal = new InMemoryJournal();
    private final KnownRevisions known = new KnownRevisions();
    private ClockFaults clocks = ClockFaults.NONE;

    @Test
    void each_event_with_one_effect_passes() {
        turn("a", "c1-1");
        turn("a", "c1-2");
        turn("copies", KEY.formatted(1));
        turn("copies", KEY.formatted(2));

        assertThat(violations()).isEmpty();
    }

    @Test
    void a_consumer_that_skips_an_event_is_found() {
        turn("a", "c1-1");
        turn("a", "c1-2");
        turn("copies", KEY.formatted(2));

        assertThat(violations())
                .singleElement()
                .asString()
                .startsWith("effect: copier has not completed gadget/a revision 1: ")
                .contains("gadget/copies has not stored Turn");
    }

    @Test
    void a_consumer_that_forgets_its_keys_is_found() {
        turn("a", "c1-1");
        turn("copies", KEY.formatted(1));
        turn("copies", "another");

        assertThat(violations())
                .containsExactly("effect: gadget/copies revision 2 has the key \"another\", but no client and no"
                        + " consumer sends such a command");
    }

    @Test
    void an_effect_of_an_event_that_is_not_stored_is_found() {
        turn("a", "c1-1");
        turn("copies", KEY.formatted(1));
        turn("copies", KEY.formatted(2));

        assertThat(violations()).singleElement().asString().contains("copier/2/gadget/a");
    }

    @Test
    void a_scheduled_command_with_one_effect_passes() {
        turn("timer", "c1-1");
        journal.append("copies", TIMER_KEY, TIME);

        assertThat(violations()).isEmpty();
    }

    @Test
    void a_scheduled_command_without_effect_is_found() {
        turn("timer", "c1-1");

        assertThat(violations()).containsExactly("effect: " + TIMER + " has no effect");
    }

    @Test
    void a_scheduled_command_that_is_sent_too_early_is_found() {
        turn("timer", "c1-1");
        journal.append("copies", TIMER_KEY, TIME.minusMillis(1));

        assertThat(violations()).containsExactly("effect: " + TIMER + " has taken effect too early, at revision 1");
    }

    @Test
    void an_effect_that_a_client_knew_too_early_is_found_although_its_time_is_right() {
        turn("timer", "c1-1");
        journal.append("copies", TIMER_KEY, TIME);
        known.add("gadget/copies", 3, TIME.minusMillis(1));

        assertThat(violations()).containsExactly("effect: " + TIMER + " has taken effect too early, at revision 1");
    }

    @Test
    void a_cancelled_command_needs_no_effect() {
        turn("timer", "c1-1");
        turn("timer", "c1-2");

        assertThat(violations()).isEmpty();
    }

    @Test
    void an_effect_of_a_command_that_was_cancelled_in_time_is_found() {
        turn("timer", "c1-1");
        turn("timer", "c1-2");
        journal.append("copies", TIMER_KEY, TIME);
        known.add("gadget/timer", 2, TIME.minus(NOTICE));
        assertThat(violations()).isEmpty();

        known.add("gadget/timer", 2, TIME.minus(NOTICE).minusMillis(1));
        assertThat(violations())
                .singleElement()
                .asString()
                .startsWith("effect: " + TIMER + " has taken effect at revision 1, although a client knew");
    }

    @Test
    void a_wrong_clock_excuses_only_commands_that_were_waiting_at_that_time() {
        turn("timer", "c1-1");
        journal.append("copies", TIMER_KEY, TIME);
        known.addSent("gadget/timer", 1, TIME.minusSeconds(10));
        known.add("gadget/copies", 1, TIME.minusSeconds(1));

        clocks = wrongClock(-60, -12);
        assertThat(violations()).isEmpty();
        clocks = wrongClock(-60, -30);
        assertThat(violations()).singleElement().asString().contains("too early");
        clocks = wrongClock(1, 30);
        assertThat(violations()).singleElement().asString().contains("too early");
    }

    @Test
    void the_effects_of_a_deleted_entity_are_accepted_but_no_others() {
        journal.delete("a");
        turn("copies", KEY.formatted(1));
        assertThat(violations()).isEmpty();

        turn("copies", "copier/1/gadget/b/0/gadget/copies");
        assertThat(violations()).singleElement().asString().contains("copier/1/gadget/b");
    }

    @Test
    void commands_to_a_deleted_entity_need_no_outcome() {
        turn("a", "c1-1");
        journal.delete("copies");

        assertThat(violations()).isEmpty();
    }

    @Test
    void a_checker_of_the_user_gets_the_states_of_all_entities_that_exist() {
        turn("a", "c1-1");
        turn("a", "c1-2");
        turn("b", "c1-3");
        journal.delete("c");
        var checker = new Checker() {
            @Override
            public String name() {
                return "turns";
            }

            @Override
            public void checkAll(Journal stored, Consumer<String> onViolation) {
                stored.states(new Gadget()).forEach((id, state) -> onViolation.accept(id + " " + state.getTurns()));
            }
        };

        assertThat(Judge.of().with(checker).judge(new History(), journal).sentences())
                .containsExactly("turns: a 2", "turns: b 1");
    }

    /** The times are seconds after {@link #TIME}. */
    private static ClockFaults wrongClock(int from, int to) {
        return ClockFaults.of(
                List.of(
                        new LogEntry(Duration.ofSeconds(from), "jump A PT1H", DrillLog.Type.FAULT, ""),
                        new LogEntry(Duration.ofSeconds(to), "right A", DrillLog.Type.FAULT, "")),
                TIME);
    }

    private void turn(String id, String key) {
        journal.append(id, key, TIME.minusSeconds(10));
    }

    private List<String> violations() {
        var scheduled = new ScheduledEffects(known, NOTICE, clocks);
        var effects = Effects.of(List.of(new Gadget()), List.of(new Copier()), journal, scheduled, type -> true);
        var history = new History();
        history.command("client", "gadget", "a", "Turn", "c9-9").refused();
        return Judge.of().with(effects).judge(history, journal).sentences();
    }

    /** Turns another gadget for each turn. */
    private static final class Copier extends EventConsumer<GadgetEvent> {
        @Override
        public EntityType<?, GadgetEvent> type() {
            return new Gadget().type();
        }

        @Override
        protected void accept(GadgetEvent event, EventContext context) {
            var turn = TurnRequest.getDefaultInstance();
            switch (context.id()) {
                case "copies" -> {}
                case "timer" -> {
                    if (context.revision() > 1) context.cancel("t");
                    else GadgetClient.of(context.at(TIME, "t")).turn("copies", turn);
                }
                default -> context.await(GadgetClient.of(context).turn("copies", turn));
            }
        }
    }

    /** A journal of gadgets. */
    private static final class InMemoryJournal implements Journal {
        private final Map<String, CommandPipeline<?, ?>> gadgets = new TreeMap<>();
        private final Map<String, List<EventRecord>> events = new TreeMap<>();

        void append(String id, String key, Instant time) {
            var type = new Gadget().type();
            var turn = type.methods().get(0);
            var command = new EntityCommand(
                    type, id, turn, turn.request(), key, false, EntityCommand.ANY_REVISION, Instant.MAX, "", "");
            var limits = new CommandPipeline.Limits(128, Duration.ofHours(24));
            var stored = gadgets.computeIfAbsent(id, name -> CommandPipeline.of(new Gadget(), name, limits))
                    .decide(command, time)
                    .fold(answer -> List.<EventRecord>of(), CommandPipeline.Decision.Append::events);
            events.computeIfAbsent("gadget/" + id, name -> new ArrayList<>()).addAll(stored);
        }

        /** Leaves a tombstone only. */
        void delete(String id) {
            var tombstone = EventRecord.newBuilder()
                    .setType(Tombstone.getDescriptor().getFullName())
                    .build();
            events.put("gadget/" + id, List.of(tombstone));
        }

        @Override
        public Set<String> entities(String type) {
            return events.keySet();
        }

        @Override
        public long read(String entity, Reader reader) {
            var own = events.getOrDefault(entity, List.of());
            for (var n = 0; n < own.size(); n++) reader.onEvent(n + 1, own.get(n));
            return own.size();
        }
    }
}
