package dev.parvi.persistence.cassandra.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PerEntityQueueTest {
    private final List<List<String>> started = new ArrayList<>();
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private final List<Runnable> slots = new ArrayList<>();

    @Test
    void one_group_of_an_entity_runs_at_a_time_and_waiting_writes_form_the_next() {
        var lanes = lanes(10, 100);
        lanes.add("a", "a1");
        lanes.add("a", "a2");
        lanes.add("a", "a3");
        assertThat(started).containsExactly(List.of("a1"));
        running.get(0).complete(null);
        assertThat(started).containsExactly(List.of("a1"), List.of("a2", "a3"));
    }

    @Test
    void a_write_that_may_not_join_a_group_waits_for_the_next() {
        var lanes = lanes(10, 2);
        for (var n = 1; n <= 5; n++) lanes.add("a", "a" + n);
        running.get(0).complete(null);
        running.get(1).complete(null);
        assertThat(started).containsExactly(List.of("a1"), List.of("a2", "a3"), List.of("a4", "a5"));
    }

    @Test
    void entities_run_concurrently_up_to_the_limit() {
        var lanes = lanes(2, 100);
        for (var entity : List.of("a", "b", "c", "d")) lanes.add(entity, entity + "1");
        assertThat(started).containsExactly(List.of("a1"), List.of("b1"));
        running.get(1).completeExceptionally(new IllegalStateException("a failed group also completes"));
        assertThat(started).containsExactly(List.of("a1"), List.of("b1"), List.of("c1"));
    }

    @Test
    void a_busy_entity_does_not_starve_others() {
        var lanes = lanes(1, 1);
        lanes.add("a", "a1");
        lanes.add("a", "a2");
        lanes.add("b", "b1");
        running.get(0).complete(null);
        running.get(1).complete(null);
        assertThat(started).containsExactly(List.of("a1"), List.of("b1"), List.of("a2"));
    }

    @Test
    void a_group_that_only_waits_releases_its_slot_and_keeps_its_entity() {
        var lanes = lanes(1, 1);
        lanes.add("a", "a1");
        lanes.add("a", "a2");
        lanes.add("b", "b1");
        lanes.add("c", "c1");
        slots.get(0).run();
        slots.get(0).run();
        assertThat(started).containsExactly(List.of("a1"), List.of("b1"));
        running.get(0).complete(null);
        assertThat(started).containsExactly(List.of("a1"), List.of("b1"));
        running.get(1).complete(null);
        assertThat(started).containsExactly(List.of("a1"), List.of("b1"), List.of("c1"));
    }

    @Test
    void a_hundred_thousand_groups_that_complete_at_once_do_not_overflow_the_stack() {
        var gate = new CompletableFuture<Void>();
        var count = new int[1];
        var lanes = new PerEntityQueue<String>(1, (group, next) -> false, (group, slot) -> {
            count[0]++;
            return group.get(0).equals("first") ? gate : CompletableFuture.completedFuture(null);
        });
        lanes.add("first", "first");
        for (var n = 0; n < 100_000; n++) lanes.add("e" + n % 1_000, "w");
        gate.complete(null);
        assertThat(count[0]).isEqualTo(100_001);
    }

    private PerEntityQueue<String> lanes(int runningMax, int groupMax) {
        return new PerEntityQueue<>(runningMax, (group, next) -> group.size() < groupMax, (group, slot) -> {
            slots.add(slot);
            started.add(List.copyOf(group));
            var end = new CompletableFuture<Void>();
            running.add(end);
            return end;
        });
    }
}
