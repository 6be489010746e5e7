package dev.parvi.testkit.twins;

import static dev.parvi.testkit.twins.Seat.terms;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.OwnEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.testkit.EntityScenario;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AlarmTest {
    private static final Empty NOTHING = Empty.getDefaultInstance();

    private final EntityScenario<SeatState, SeatEvent> seat = EntityScenario.of(new Seat());

    @Test
    void an_alarm_runs_once_at_its_time() {
        var hold = seat.when("Reserve", terms(60)).state().getHold();

        seat.after(ofSeconds(59)).thenNoEvents();
        seat.after(ofSeconds(1))
                .thenEvents(SeatEvent.newBuilder().setExpired(hold).build());
        seat.after(ofHours(1)).thenNoEvents();
    }

    @Test
    void an_alarm_that_was_moved_later_runs_at_its_new_time() {
        seat.when("Reserve", terms(60))
                .when("Reserve", terms(600))
                .after(ofSeconds(599))
                .thenNoEvents();

        assertThat(seat.after(ofSeconds(1)).state().getExpiries()).isOne();
    }

    @Test
    void an_alarm_that_was_moved_earlier_runs_at_its_new_time() {
        seat.when("Reserve", terms(600)).when("Reserve", terms(60));

        assertThat(seat.after(ofSeconds(60)).state().getExpiries()).isOne();
    }

    @Test
    void a_late_alarm_does_not_run_after_its_cancellation() {
        seat.when("Reserve", terms(60))
                .afterOutage(ofHours(1))
                .when("Confirm", NOTHING)
                .thenReply(NOTHING);

        seat.after(ofHours(1)).thenNoEvents();
    }

    @Test
    void an_alarm_that_moves_its_time_catches_up_after_an_outage() {
        seat.when("Reserve", terms(60).toBuilder().setReminders(3).build()).afterOutage(ofHours(1));

        assertThat(seat.after(ofSeconds(0)).thenRevision(5).state().getExpiries())
                .isOne();
    }

    @Test
    void given_events_and_times_before_1970_set_the_alarm() {
        var hold = Hold.newBuilder()
                .setUntil(Timestamp.newBuilder().setSeconds(-5))
                .build();

        seat.given(SeatEvent.newBuilder().setHeld(hold).build());

        seat.after(ofSeconds(0))
                .thenEvents(SeatEvent.newBuilder().setExpired(hold).build());
    }

    @Test
    void an_entity_with_an_alarm_refuses_to_expire_even_without_a_timer() {
        var pipeline = CommandPipeline.of(new Player(), "p", CommandPipeline.Limits.NO_OUTCOMES);
        var move = Player.TYPE.methods().getFirst();
        pipeline.decide(
                new EntityCommand(
                        Player.TYPE,
                        "p",
                        move,
                        Player.step(1),
                        "",
                        false,
                        EntityCommand.ANY_REVISION,
                        Instant.MAX,
                        "",
                        ""),
                Instant.EPOCH);

        pipeline.decide(
                OwnEvents.command(Player.TYPE, "p", Expiry.getDefaultInstance(), 1, Instant.MAX), Instant.EPOCH);

        assertThat(pipeline.state().hasIdleAt()).isTrue();
    }

    @Test
    void a_deleted_entity_has_no_alarm() {
        seat.when("Reserve", terms(60))
                .whenDeleted()
                .after(ofHours(1))
                .thenNoEvents()
                .thenDeleted();
    }

    @ParameterizedTest
    @CsvSource({
        "THROWS, failed with IllegalStateException",
        "KEEPS_TIME, clear hold.until or move it later",
        "STORES_NOTHING, clear hold.until or move it later",
        "REJECTS, a private reason"
    })
    void an_alarm_that_fails_stores_nothing_and_fails_the_test(Flaw flaw, String reason) {
        seat.when("Reserve", terms(60).toBuilder().setFlaw(flaw).build());

        assertThatThrownBy(() -> seat.after(ofHours(1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(reason);
        seat.thenRevision(1);
    }

    @Test
    void an_alarm_that_keeps_its_time_is_rejected() {
        var pipeline = pipelineAt(
                1,
                Hold.newBuilder()
                        .setUntil(Timestamp.newBuilder().setSeconds(5))
                        .setTerms(Terms.newBuilder().setFlaw(Flaw.KEEPS_TIME))
                        .build());

        assertThat(ring(pipeline, 5)).isInstanceOf(CommandPipeline.Decision.Answer.class);
    }

    @Test
    void the_entity_decides_whether_its_alarm_is_due() {
        var pipeline = pipelineAt(1, holdUntil(5));

        assertThat(ring(pipeline, 4)).isInstanceOf(CommandPipeline.Decision.Answer.class);
        assertThat(ring(pipeline, 5)).isInstanceOf(CommandPipeline.Decision.Append.class);
        assertThat(ring(pipeline, 6)).isInstanceOf(CommandPipeline.Decision.Answer.class);
    }

    @Test
    void the_events_of_an_alarm_are_named_by_its_time_and_not_by_their_revision_or_the_clock() {
        var name = nameOf(ring(pipelineAt(1, holdUntil(5)), 5));

        assertThat(name).isNotEmpty().isEqualTo(nameOf(ring(pipelineAt(3, holdUntil(5)), 99)));
        assertThat(name).isNotEqualTo(nameOf(ring(pipelineAt(1, holdUntil(4)), 5)));
    }

    @Test
    void consumers_get_the_events_of_alarms() {
        var start = Instant.parse("2027-01-01T00:00:00Z");
        var times = new ArrayList<Instant>();
        var entities = InMemoryEntities.of(Clock.fixed(start, ZoneOffset.UTC), new Seat())
                .with(new SeatConsumer() {
                    @Override
                    protected void expired(Hold event, EventContext context) {
                        times.add(context.time());
                    }
                });
        SeatClient.of(entities).reserve("a", terms(90)).join();
        SeatClient.of(entities).reserve("b", terms(30)).join();

        entities.advance(ofHours(24));

        assertThat(times).containsExactly(start.plusSeconds(30), start.plusSeconds(90));
    }

    private static Hold holdUntil(long seconds) {
        return Hold.newBuilder()
                .setUntil(Timestamp.newBuilder().setSeconds(seconds))
                .build();
    }

    private static CommandPipeline<SeatState, SeatEvent> pipelineAt(int revision, Hold hold) {
        var pipeline = CommandPipeline.of(new Seat(), "s", CommandPipeline.Limits.NO_OUTCOMES);
        var event = EventRecord.newBuilder()
                .setType("twins.v1.SeatEvent")
                .setPayload(SeatEvent.newBuilder().setHeld(hold).build().toByteString())
                .build();
        for (var n = 1; n <= revision; n++) pipeline.replay(event, n);
        return pipeline;
    }

    private static CommandPipeline.Decision ring(CommandPipeline<?, ?> pipeline, long seconds) {
        return pipeline.decide(Alarms.command(Seat.TYPE, "s", Instant.MAX), Instant.ofEpochSecond(seconds));
    }

    private static ByteString nameOf(CommandPipeline.Decision decision) {
        return ((CommandPipeline.Decision.Append) decision).events().getFirst().getName();
    }
}
