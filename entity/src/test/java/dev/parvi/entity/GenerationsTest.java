package dev.parvi.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.CommandPipeline.Limits;
import dev.parvi.entity.util.Generations;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the revisions of an entity with one event from before a restore. */
class GenerationsTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final long GENERATION = 525_600;
    private static final long SECOND = 525_600_000_000_002L;
    private static final long ANY = EntityCommand.ANY_REVISION;

    private final List<EventRecord> stored = new ArrayList<>();
    private CommandPipeline<LedgerState, LedgerEvent> pipeline = newPipeline();

    @BeforeEach
    void the_store_is_restored() {
        send("Add", "old", ANY);
        pipeline.useGeneration(GENERATION);
    }

    @Test
    void generations_grow_although_the_clock_does_not() {
        assertThat(Generations.next(0, NOW)).isEqualTo(GENERATION);
        assertThat(Generations.next(GENERATION, NOW)).isEqualTo(GENERATION + 1);
        assertThat(new ShownRevision(ShownRevision.of(1, Generations.next(0, Instant.EPOCH))
                                .value())
                        .generation())
                .isPositive();
    }

    @Test
    void a_shown_revision_contains_its_place_and_its_generation() {
        assertThat(ShownRevision.of(2, GENERATION).value()).isEqualTo(SECOND);
        assertThat(new ShownRevision(SECOND).place()).isEqualTo(2);
        assertThat(new ShownRevision(SECOND).generation()).isEqualTo(GENERATION);
        assertThat(new ShownRevision(5_000_000_000L).place()).isEqualTo(5_000_000_000L);
        assertThat(new ShownRevision(5_000_000_000L).generation()).isZero();
    }

    @Test
    void a_revision_stays_until_the_entity_changes() {
        assertThat(completed(send("Read", "", 1)).revision()).isEqualTo(1);
        assertThat(completed(send("Add", "new", 1)).revision()).isEqualTo(SECOND);
        assertThat(completed(send("Read", "", SECOND)).revision()).isEqualTo(SECOND);

        pipeline = newPipeline();
        pipeline.useGeneration(GENERATION);
        assertThat(completed(send("Read", "", 0)).revision()).isZero();
    }

    @Test
    void the_revision_of_a_lost_event_does_not_match_the_event_in_its_place() {
        send("Add", "new", ANY);

        var rejection = (Rejection) send("Add", "stale", 2);
        assertThat(rejection.code()).isEqualTo(Rejection.Code.REVISION_MISMATCH);
        assertThat(rejection.message()).endsWith("the entity is at " + SECOND);
    }

    @Test
    void retries_get_their_first_revisions_after_a_replay_and_from_a_snapshot() {
        send("Split", "new", ANY);
        var snapshot = pipeline.snapshot();
        assertThat(stored).map(EventRecord::getGeneration).containsExactly(0L, GENERATION, GENERATION);
        assertThat(snapshot.getRevision()).isEqualTo(3);

        var replayed = newPipeline();
        for (var n = 0; n < stored.size(); n++) replayed.replay(stored.get(n), n + 1);
        var restored = newPipeline();
        restored.restore(snapshot);
        for (var recovered : List.of(replayed, restored)) {
            pipeline = recovered;
            pipeline.useGeneration(GENERATION + 1);
            assertThat(completed(send("Read", "", ANY)).revision()).isEqualTo(SECOND + 1);
            assertThat(completed(send("Add", "old", ANY)).revision()).isEqualTo(1);
            assertThat(completed(send("Split", "new", ANY)).revision()).isEqualTo(SECOND + 1);
        }
    }

    @Test
    void an_event_never_has_a_lower_generation_than_the_one_before() {
        send("Add", "new", ANY);
        pipeline.useGeneration(0);

        assertThat(completed(send("Add", "newer", ANY)).revision()).isEqualTo(SECOND + 1);
    }

    @Test
    void a_tombstone_has_the_generation_too() {
        var deletion = LedgerCommands.deletion("a", "end", 1, NOW);
        assertThat(completed(decide(deletion)).revision()).isEqualTo(SECOND);

        pipeline = newPipeline();
        pipeline.replay(stored.get(1), 2);
        assertThat(pipeline.version().shownRevision()).isEqualTo(SECOND);
        assertThat(completed(decide(deletion)).revision()).isEqualTo(SECOND);
    }

    @Test
    void an_entity_does_not_reach_the_revisions_of_the_next_generation() {
        pipeline.restore(
                pipeline.snapshot().toBuilder().setRevision(999_999_997).build());

        assertThat(completed(send("Add", "last", ANY)).revision()).isEqualTo(525_600_999_999_998L);
        assertThat(((Rejection) send("Add", "more", ANY)).message()).contains("a billion events");
        assertThat(completed(decide(LedgerCommands.deletion("a", "end", ANY, NOW)))
                        .revision())
                .isEqualTo(525_600_999_999_999L);
    }

    private static CommandPipeline<LedgerState, LedgerEvent> newPipeline() {
        return CommandPipeline.of(new Ledger(), "a", new Limits(8, Duration.ofHours(24)));
    }

    private CommandOutcome send(String method, String key, long expectedRevision) {
        return decide(LedgerCommands.command("a", method, 4, key, expectedRevision, NOW));
    }

    private CommandOutcome decide(EntityCommand command) {
        return pipeline.decide(command, NOW).fold(Decision.Answer::outcome, append -> {
            stored.addAll(append.events());
            return append.outcome();
        });
    }

    private static CommandOutcome.Completed completed(CommandOutcome outcome) {
        return (CommandOutcome.Completed) outcome;
    }
}
