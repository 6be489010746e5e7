package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.protobuf.ConsumerPosition.Stage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests when a node learns that other nodes have divided workers. */
class DivisionsTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final Map<Integer, Stage> stages = new HashMap<>();
    private int reads;
    private boolean isDown;
    private final Divisions divisions = new Divisions(quarter -> {
        reads++;
        return isDown
                ? CompletableFuture.failedFuture(new IllegalStateException("the store is down"))
                : CompletableFuture.completedFuture(stages.getOrDefault(quarter, Stage.UNDIVIDED));
    });

    @Test
    void a_node_with_four_workers_reads_at_its_start_and_then_once_a_minute() {
        divisions.refresh(false, 0);
        stages.put(1, Stage.DIVIDED);
        divisions.refresh(false, MINUTE - 1);
        assertThat(reads).isEqualTo(4);

        divisions.refresh(false, MINUTE);
        assertThat(divisions.readers()).containsExactly(0, 8, 9, 10, 11, 2, 3);
    }

    @Test
    void a_failed_read_and_a_division_under_way_are_read_again_at_once() {
        isDown = true;
        divisions.refresh(false, 0);
        isDown = false;
        stages.put(0, Stage.DIVIDING);
        divisions.refresh(false, 1);
        assertThat(divisions.readers()).containsExactly(0, 1, 2, 3);

        stages.put(0, Stage.DIVIDED);
        divisions.refresh(false, 2);
        assertThat(divisions.readers()).containsExactly(4, 5, 6, 7, 1, 2, 3);
    }

    @Test
    void nothing_is_read_after_the_division() {
        divisions.refresh(true, 0);
        for (var quarter = 0; quarter < 4; quarter++) stages.put(quarter, Stage.DIVIDED);
        divisions.refresh(true, 1);
        divisions.refresh(true, 2 * MINUTE);

        assertThat(divisions.readers()).hasSize(16);
        assertThat(reads).isEqualTo(8);
    }

    @Test
    void a_divided_quarter_runs_until_it_has_removed_its_timers() {
        stages.put(0, Stage.DIVIDED);
        divisions.refresh(false, 0);
        assertThat(divisions.mayHaveTimers(0)).isTrue();

        divisions.onReplaced(0);
        assertThat(divisions.mayHaveTimers(0)).isFalse();
    }

    @Test
    void a_node_that_has_not_joined_begins_no_division() {
        assertThat(Divisions.areWantedBy(List.of())).isFalse();
    }
}
