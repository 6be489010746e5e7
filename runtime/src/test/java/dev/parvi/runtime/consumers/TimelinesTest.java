package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.TimelineEntry;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TimelinesTest {
    private final EventStore store = EventStore.open(
            ConfigFactory.parseString("parvi.persistence.store = \"memory:\"").withFallback(ConfigFactory.load()));
    private final Timelines timelines = new Timelines(List.of(), store, () -> 0);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void a_long_process_is_cut_before_the_event_in_question() {
        append("clock/c", 0, event(1, Origin.CLIENT));
        for (var n = 1; n < 500; n++) append("clock/c", n, event(n + 1, Origin.ofEvent("ticks", n, "clock/c")));

        var timeline = timelines.of("clock/c", 400).orElseThrow();

        assertThat(timeline.getMore()).isTrue();
        assertThat(timeline.getEntriesList())
                .map(TimelineEntry::getRevision)
                .hasSize(51)
                .isSorted()
                .endsWith(400L);
    }

    @Test
    void all_events_of_a_command_have_its_cause_and_follow_it_whatever_the_clocks_say() {
        append("order/o", 0, event(9_000, Origin.CLIENT));
        var last = event(5, Origin.ofEvent("stock", 1, "order/o"));
        var other = last.toBuilder().clearOutcome().build();
        append("item/i", 0, event(5, Origin.CLIENT), other, other, last, event(5, Origin.CLIENT));

        assertThat(timelines.of("item/i", 3).orElseThrow().getEntriesList())
                .map(entry -> entry.getEntity() + entry.getRevision() + " " + entry.getCauseEntity())
                .containsExactly("order/o1 ", "item/i2 order/o", "item/i3 order/o", "item/i4 order/o");
    }

    @Test
    void a_search_that_takes_too_long_ends_with_the_event_in_question() {
        append("order/o", 0, event(1, Origin.CLIENT));
        append("item/i", 0, event(2, Origin.ofEvent("stock", 1, "order/o")));
        var nanos = new AtomicLong();
        var slow = new Timelines(List.of(), store, () -> nanos.addAndGet(6_000_000_000L));

        var timeline = slow.of("item/i", 0).orElseThrow();

        assertThat(timeline.getMore()).isTrue();
        assertThat(timeline.getEntriesList()).map(TimelineEntry::getEntity).containsExactly("item/i");
    }

    @Test
    void a_cause_that_is_gone_is_still_named() {
        append("item/i", 0, event(5, Origin.ofEvent("stock", 7, "order/purged")));

        assertThat(timelines.of("item/i", 0).orElseThrow().getEntriesList())
                .map(TimelineEntry::getCauseEntity)
                .containsExactly("order/purged");
        assertThat(timelines.of("order/purged", 7)).isEmpty();
    }

    @Test
    void an_outcome_that_retention_has_removed_is_not_shown_as_missing() throws Exception {
        var steps = new IdleSteps();
        var origin = Origin.ofEvent(steps.name(), 1, "transfer/t");
        append("transfer/t", 0, event(1, Origin.CLIENT));
        var sent = PlannedSteps.newBuilder()
                .addSteps(PlannedStep.newBuilder().setReceiver("account/a").setName(origin.name() + "/0/account/a"));
        append(
                DataKind.STEPS.logOf(steps.name(), "transfer/t"),
                0,
                Logs.event(sent.build())
                        .setOutcome(OutcomeRecord.newBuilder().setIdempotencyKey("1"))
                        .build());
        var withSteps = new Timelines(List.of(steps), store, () -> 0);
        assertThat(withSteps.of("transfer/t", 1).orElseThrow().getEntries(1).getKind())
                .isEqualTo(TimelineEntry.Kind.UNANSWERED);

        HandledEventMarks.mark(
                        new StoreAdapter(store),
                        (event, millis) -> Futures.done(),
                        List.of(event(2, origin).getOutcome()))
                .join();
        assertThat(withSteps.of("transfer/t", 1).orElseThrow().getEntries(1).getKind())
                .isEqualTo(TimelineEntry.Kind.REMOVED);
    }

    private void append(String entity, long head, EventRecord... events) {
        assertThat(new StoreAdapter(store).append(entity, head, List.of(events)).join())
                .isTrue();
    }

    private static EventRecord event(long millis, Origin origin) {
        return EventRecord.newBuilder()
                .setType("test.Event")
                .setMethod("Do")
                .setTimeMillis(millis)
                .setOutcome(OutcomeRecord.newBuilder()
                        .setIdempotencyKey("k" + millis)
                        .setOrigin(origin.name()))
                .build();
    }
}
