package dev.parvi.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.OutcomeUnknown;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HistoryPurgeTest implements HistoryPurge.Host {
    private static final CommandOutcome DONE = new CommandOutcome.Completed(2, Empty.getDefaultInstance(), false);
    private static final PendingCommand DELETION = PendingCommands.named("a").decided(DONE, 1);
    private static final Object EVENTS_DELETED = new DeleteMessagesSuccess(1);
    private static final Object SNAPSHOTS_DELETED = new DeleteSnapshotsSuccess(SnapshotSelectionCriteria.latest());

    private final HistoryPurge purge = new HistoryPurge(this);
    private final List<String> deleted = new ArrayList<>();
    private final List<CommandOutcome> sent = new ArrayList<>();
    private final List<Object> later = new ArrayList<>();
    private boolean areEventsUnused = true;

    @Test
    void events_are_deleted_before_snapshots_and_then_the_caller_is_answered() {
        purge.begin();
        purge.confirm(DELETION);
        assertThat(deleted).containsExactly("events");
        purge.receive(EVENTS_DELETED);
        assertThat(deleted).containsExactly("events", "snapshots");
        assertThat(sent).isEmpty();

        purge.receive(SNAPSHOTS_DELETED);
        purge.confirm(DELETION);
        assertThat(sent).containsExactly(DONE, DONE);
        assertThat(deleted).hasSize(2);
    }

    @Test
    void events_that_a_consumer_may_need_are_kept() {
        areEventsUnused = false;
        purge.begin();
        assertThat(deleted).containsExactly("snapshots");
    }

    @Test
    void snapshots_are_removed_when_none_is_being_written() {
        purge.onSnapshotBegun();
        purge.onSnapshotBegun();
        purge.begin();
        purge.receive(EVENTS_DELETED);
        purge.onSnapshotEnded();
        assertThat(deleted).containsExactly("events");
        purge.onSnapshotEnded();
        assertThat(deleted).containsExactly("events", "snapshots");
    }

    @Test
    void a_failed_purge_answers_all_callers_and_starts_again() {
        purge.confirm(DELETION);
        purge.receive(new DeleteMessagesFailure(new IllegalStateException("the disk is full"), 1));
        purge.abandon();
        assertThat(sent).singleElement().isInstanceOf(OutcomeUnknown.class);

        assertThat(purge.receive(later.get(0))).isTrue();
        assertThat(deleted).containsExactly("events", "events");
    }

    @Test
    void the_number_of_waiting_callers_is_bounded() {
        for (var n = 0; n <= 1_000; n++) purge.confirm(DELETION);
        assertThat(sent).singleElement().isInstanceOf(OutcomeUnknown.class);
    }

    @Override
    public void checkEventsUnused(BiConsumer<@Nullable Boolean, @Nullable Throwable> then) {
        then.accept(areEventsUnused, null);
    }

    @Override
    public void deleteEvents() {
        deleted.add("events");
    }

    @Override
    public void deleteAllSnapshots() {
        deleted.add("snapshots");
    }

    @Override
    public void retryLater(Object message, Throwable cause) {
        later.add(message);
    }

    @Override
    public void send(PendingCommand deletion, CommandOutcome outcome) {
        sent.add(outcome);
    }
}
