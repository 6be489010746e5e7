package dev.parvi.core.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.limits.HangingSteps.Report;
import dev.parvi.core.limits.HangingSteps.Step;
import dev.parvi.protobuf.LimitRule;
import dev.parvi.protobuf.LimitUse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class HangingStepsTest implements LimitsHost {
    private static final Step PRINT = new Step("label", "print");
    private static final Step PACK = new Step("label", "pack");

    private final HangingSteps hanging = new HangingSteps(() -> 8);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<StepTicket> granted = new ArrayList<>();

    @Test
    void at_the_bound_only_steps_of_that_name_wait_until_an_attempt_returns() {
        var first = hang(PRINT);
        for (var n = 0; n < 3; n++) hang(PRINT);

        assertThat(hanging.isFull(PRINT)).isTrue();
        assertThat(hanging.isFull(PACK)).isFalse();
        assertThat(hanging.reports()).containsExactly(new Report(PRINT, 4, true));
        first.onReturned();
        assertThat(hanging.isFull(PRINT)).isFalse();
    }

    @Test
    void invented_names_stop_only_their_own_process() {
        for (var n = 0; n < 8; n++) hang(new Step("label", "print " + n));

        assertThat(hanging.isFull(PACK)).isTrue();
        assertThat(hanging.isFull(new Step("order", "charge"))).isFalse();
    }

    @Test
    void an_attempt_that_has_returned_or_never_begun_takes_no_place() {
        for (var n = 0; n < 8; n++) {
            var late = hanging.attemptOf(PRINT);
            late.onBegun();
            late.onReturned();
            late.onGivenUp();
            hanging.attemptOf(PRINT).onGivenUp();
        }

        assertThat(hanging.isFull(PRINT)).isFalse();
    }

    @Test
    void abandoned_attempts_leave_their_places_to_further_ones() {
        enqueue(300, LimitRule.getDefaultInstance());
        assertThat(granted).hasSize(256);

        granted.forEach(StepTicket::abandon);
        runTasks();
        assertThat(granted).hasSize(300);
    }

    @Test
    void an_abandoned_attempt_counts_for_at_once_until_it_returns() {
        enqueue(10, LimitRule.newBuilder().setAtOnce(5).build());
        granted.forEach(StepTicket::abandon);
        runTasks();
        assertThat(granted).hasSize(5);

        granted.getFirst().close();
        runTasks();
        assertThat(granted).hasSize(6);
    }

    private HangingSteps.Attempt hang(Step step) {
        var attempt = hanging.attemptOf(step);
        attempt.onBegun();
        attempt.onGivenUp();
        return attempt;
    }

    private void enqueue(int steps, LimitRule rule) {
        var limits = new Limits(this, Map.of("printer", rule));
        limits.onMembers(List.of(nodeId()), Set.of(nodeId()));
        for (var n = 0; n < steps; n++)
            limits.enqueue(LimitUse.newBuilder().setName("printer").build(), 0, ticket -> {
                granted.add(ticket);
                ticket.begin();
            });
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) tasks.remove().run();
    }

    @Override
    public long nodeId() {
        return 1;
    }

    @Override
    public long millis() {
        return 0;
    }

    @Override
    public long uptime() {
        return 0;
    }

    @Override
    public Runnable after(Duration pause, Runnable task) {
        if (pause.isZero()) tasks.add(task);
        return () -> {};
    }
}
