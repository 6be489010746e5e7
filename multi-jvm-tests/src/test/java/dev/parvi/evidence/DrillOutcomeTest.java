package dev.parvi.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DrillOutcomeTest {
    private static final String JSON = """
            {"passed":false,"seed":42,"faults":3,"faultSeconds":12.5,"acknowledged":400,"longestWaitSeconds":4.25,
             "violations":{"lost":1,"twice":2,"order":3,"wrong entity":4,"once":5,"stream":6,"repair":7},
             "sentences":["account/x was lost"],"remarks":[]}
            """;

    @Test
    void each_violation_is_counted_once() {
        var outcome = DrillOutcome.of(JSON);

        assertThat(outcome.passed()).isFalse();
        assertThat(outcome.broken()).isEqualTo(Duration.ofMillis(12_500));
        assertThat(outcome.acknowledged()).isEqualTo(400);
        assertThat(outcome.lost()).isOne();
        assertThat(outcome.twice()).isEqualTo(2);
        assertThat(outcome.order()).isEqualTo(3);
        assertThat(outcome.wrongEntity()).isEqualTo(4);
        assertThat(outcome.others()).isEqualTo(5 + 6 + 7);
        assertThat(outcome.longestWait()).isEqualTo(Duration.ofMillis(4_250));
        assertThat(outcome.sentences()).containsExactly("account/x was lost");
    }

    @Test
    void a_sum_has_the_longest_wait_and_passes_only_if_all_do() {
        var bad = DrillOutcome.of(JSON);
        var good = DrillOutcome.of(JSON.replace("false", "true").replace("4.25", "9"));
        var sum = good.plus(bad);

        assertThat(sum.passed()).isFalse();
        assertThat(sum.acknowledged()).isEqualTo(800);
        assertThat(sum.longestWait()).isEqualTo(Duration.ofSeconds(9));
        assertThat(good.plus(good).passed()).isTrue();
    }

    @Test
    void output_that_is_not_a_result_is_refused() {
        assertThatIllegalStateException().isThrownBy(() -> DrillOutcome.of("parvi: no room"));
    }

    @Test
    void a_control_without_violations_fails() {
        var good = DrillOutcome.of(JSON.replace("false", "true"));

        assertThat(new Safety.Row("a drill", good, false, "").isGood()).isTrue();
        assertThat(new Safety.Row("a control", good, true, "").isGood()).isFalse();
        assertThat(new Safety.Row("a control", DrillOutcome.of(JSON), true, "").isGood())
                .isTrue();
        assertThat(new Safety.Row("a drill", DrillOutcome.of(JSON), false, "").isGood())
                .isFalse();
    }

    @Test
    void a_crash_does_not_satisfy_a_control() {
        var crashed = DrillOutcome.of(JSON.replaceAll(":[1-6],", ":0,"));

        assertThat(crashed.others()).isEqualTo(7);
        assertThat(new Safety.Row("a control", crashed, true, "").isGood()).isFalse();
    }

    @Test
    void the_list_of_fault_kinds_is_parsed() {
        assertThat(FaultKinds.all()).anySatisfy(faultKind -> {
            assertThat(faultKind.name()).isEqualTo("kill-two");
            assertThat(faultKind.nodesMin()).isEqualTo(3);
            assertThat(faultKind.missing()).isEmpty();
        });
    }
}
