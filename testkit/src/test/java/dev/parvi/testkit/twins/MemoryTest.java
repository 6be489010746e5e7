package dev.parvi.testkit.twins;

import static dev.parvi.testkit.twins.Player.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Rejection;
import dev.parvi.testkit.EntityScenario;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class MemoryTest {
    private static final Empty NOTHING = Empty.getDefaultInstance();

    private final EntityScenario<PlayerState, PlayerEvent> player = EntityScenario.of(new Player());

    @Test
    void a_note_changes_the_memory_without_storing_anything() {
        player.when("Move", step(1))
                .when("Move", step(2))
                .thenNoEvents()
                .thenRevision(1)
                .thenMemory(walk(2, 2));

        player.when("Get", NOTHING).thenReply(walk(2, 2));
        player.losingMemory().thenNoMemory().when("Get", NOTHING).thenReply(walk(1, 0));
    }

    @Test
    void a_note_whose_events_fail_remembers_nothing() {
        for (var x = 1; x <= 10; x++) player.when("Move", step(x));

        player.when("Move", step(-1)).thenRejected(Rejection.Code.ENTITY_FAILED).thenMemory(walk(10, 10));
    }

    @Test
    void a_note_with_a_reply_that_is_too_long_remembers_nothing() {
        var pipeline = CommandPipeline.of(new Player(), "p", new CommandPipeline.Limits(2, Duration.ofDays(1), 20));
        pipeline.decide(call("Move", step(1)), Instant.EPOCH);

        pipeline.decide(call("Move", Step.newBuilder().setTrail("x".repeat(30)).build()), Instant.EPOCH);

        assertThat(pipeline.version().memory()).isEqualTo(walk(1, 1));
    }

    @Test
    void only_a_note_with_events_is_recognized_by_its_key() {
        player.withKey("first")
                .when("Move", step(1))
                .withKey("first")
                .when("Move", step(1))
                .thenMemory(walk(1, 1));

        player.withKey("second")
                .when("Move", step(2))
                .withKey("second")
                .when("Move", step(2))
                .thenMemory(walk(2, 3));
    }

    @Test
    void an_entity_without_events_has_no_memory() {
        var sneak = Step.newBuilder().setIsSneaking(true).build();
        player.when("Move", sneak)
                .thenRejected(Rejection.Code.FAILED_PRECONDITION)
                .thenNoMemory();

        player.when("Move", step(1)).after(Duration.ofHours(2)).thenExpired().thenNoMemory();
        player.when("Move", sneak).thenRejected(Rejection.Code.FAILED_PRECONDITION);
    }

    @Test
    void the_memory_has_a_limit() {
        player.when("Move", step(1))
                .when("Move", Step.newBuilder().setTrail("x".repeat(1 << 16)).build());

        assertThat(player.rejection().message()).contains("at most 65536");
        player.thenMemory(walk(1, 1));
    }

    @Test
    void an_erasure_and_a_deletion_clear_the_memory() {
        player.when("Move", step(1)).when("Quit", NOTHING).thenNoMemory();

        player.when("Move", step(2)).thenMemory(walk(2, 1)).whenDeleted().thenNoMemory();
    }

    @Test
    void the_alarm_reads_the_memory() {
        player.when("Move", step(1)).when("Move", step(7)).after(Duration.ofMinutes(1));

        player.thenState(PlayerState.newBuilder().setX(7).build());
    }

    @Test
    void snapshots_lack_the_memory_and_a_reply_from_it_may_change_at_one_revision() {
        var pipeline = CommandPipeline.of(new Player(), "p", CommandPipeline.Limits.NO_OUTCOMES);
        pipeline.decide(call("Move", step(1)), Instant.EPOCH);
        var before = pipeline.snapshot();

        pipeline.decide(call("Move", step(2)), Instant.EPOCH);

        assertThat(pipeline.snapshot()).isEqualTo(before);
        assertThat(pipeline.version().answer(call("Get", NOTHING), Instant.EPOCH))
                .isEqualTo(new CommandOutcome.Completed(1, walk(2, 2), false, true));
    }

    @Test
    void entities_in_memory_can_lose_their_memory() {
        var entities = InMemoryEntities.of(Clock.systemUTC(), new Player());
        var players = PlayerClient.of(entities);
        players.move("p", step(1)).join();
        assertThat(players.move("p", step(2)).join()).isEqualTo(walk(2, 2));

        entities.loseMemory();

        assertThat(players.get("p", NOTHING).join()).isEqualTo(walk(1, 0));
    }

    private static EntityCommand call(String rpc, Message request) {
        return new EntityCommand(
                Player.TYPE,
                "p",
                Objects.requireNonNull(Player.TYPE.method(rpc)),
                request,
                "",
                false,
                EntityCommand.ANY_REVISION,
                Instant.MAX,
                "",
                "");
    }

    private static Walk walk(int x, int steps) {
        return Walk.newBuilder().setX(x).setSteps(steps).build();
    }
}
