package dev.parvi.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryPurgeTest {
    private static final CommandOutcome DONE = new CommandOutcome.Completed(2, Empty.getDefaultInstance(), false);

    private static final PendingCommand ANSWER = PendingCommands.named("a").decided(DONE, 1);

    private final HistoryPurge removal = new HistoryPurge();
    private final List<PendingCommand> answered = new ArrayList<>();

    @Test
    void events_are_deleted_before_snapshots_and_then_the_caller_is_answered() {
        assertThat(removal.await(ANSWER)).isTrue();
        assertThat(removal.begins()).isTrue();
        assertThat(removal.begins()).as("twice").isFalse();
        assertThat(removal.reachesSnapshots()).isFalse();
        removal.onEventsRemoved();
        assertThat(removal.reachesSnapshots()).isTrue();
        assertThat(removal.reachesSnapshots()).as("twice").isFalse();
        assertThat(removal.isDone()).isFalse();

        removal.onDone(answered::add);
        assertThat(removal.isDone()).isTrue();
        assertThat(answered).extracting(PendingCommand::outcome).containsExactly(DONE);
        assertThat(removal.begins()).isFalse();
    }

    @Test
    void snapshots_are_removed_when_none_is_being_written() {
        removal.onSnapshotBegun();
        removal.onSnapshotBegun();
        removal.begins();
        removal.onEventsRemoved();
        assertThat(removal.reachesSnapshots()).isFalse();
        removal.onSnapshotEnded();
        assertThat(removal.reachesSnapshots()).isFalse();
        removal.onSnapshotEnded();
        assertThat(removal.reachesSnapshots()).isTrue();
    }

    @Test
    void a_failed_purge_can_start_again_and_answers_all_callers() {
        removal.await(ANSWER);
        removal.begins();
        removal.onFailed(answered::add);

        assertThat(answered).hasSize(1);
        assertThat(removal.isDone()).isFalse();
        assertThat(removal.begins()).isTrue();
        removal.abandon(answered::add);
        assertThat(answered).hasSize(1);
    }

    @Test
    void the_number_of_waiting_callers_is_bounded() {
        for (var n = 0; n < 1_000; n++) assertThat(removal.await(ANSWER)).isTrue();
        assertThat(removal.await(ANSWER)).isFalse();
    }
}
