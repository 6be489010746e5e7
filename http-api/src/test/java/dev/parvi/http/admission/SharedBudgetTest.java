package dev.parvi.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SharedBudgetTest {
    private final SharedBudget budget = new SharedBudget(900);

    @Test
    void greedy_callers_leave_room_for_another() {
        assertThat(takeAll("first")).hasSize(800);
        assertThat(takeAll("second")).hasSize(89);
        assertThat(budget.part("third").tryGrow(11)).isTrue();
        assertThat(budget.part("fourth").tryGrow(1)).isFalse();
    }

    @Test
    void what_is_released_twice_is_given_back_once() {
        var parts = takeAll("first");
        parts.forEach(SharedBudget.Part::release);
        parts.forEach(SharedBudget.Part::release);
        assertThat(parts.getFirst().tryGrow(1)).isFalse();

        assertThat(takeAll("first")).hasSize(800);
    }

    @Test
    void only_a_request_that_is_alone_may_exceed_the_budget() {
        var alone = budget.part("first");
        assertThat(alone.tryGrow(800)).isTrue();
        assertThat(alone.tryGrow(800)).isTrue();
        assertThat(budget.part("second").tryGrow(1)).isFalse();
    }

    private List<SharedBudget.Part> takeAll(String caller) {
        var parts = new ArrayList<SharedBudget.Part>();
        for (var part = budget.part(caller); part.tryGrow(1); part = budget.part(caller)) parts.add(part);
        return parts;
    }
}
