package dev.parvi.core.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConditionsTest {
    @Test
    void the_cases_of_several_nodes_become_one_condition_of_bounded_size() {
        var cases = new ArrayList<>(Conditions.examplesOf(failingSteps("a", 200), 200));
        cases.addAll(Conditions.examplesOf(failingSteps("b", 100), 100));

        assertThat(Conditions.merged(cases)).singleElement().satisfies(one -> {
            assertThat(one.getWhat()).isEqualTo("a0 fails. a1 fails. a2 fails. There are 300 cases in all.");
            assertThat(one.getEntitiesList()).containsExactly("wire/a0", "wire/a1", "wire/a2");
            assertThat(one.getSince().getSeconds()).isEqualTo(98);
        });
    }

    @Test
    void a_step_that_has_failed_on_two_nodes_is_counted_once() {
        var cases = new ArrayList<>(Conditions.examplesAmong(failingSteps("a", 3), List.of("a0", "a1", "a2", "a3")));
        cases.addAll(Conditions.examplesAmong(failingSteps("a", 3), List.of("a0", "a1", "a2", "a3", "a4")));

        assertThat(Conditions.merged(cases)).singleElement().satisfies(one -> {
            assertThat(one.getWhat()).endsWith("There are 5 cases in all.");
            assertThat(one.getCount()).isEqualTo(5);
            assertThat(one.hasCases()).isFalse();
        });
    }

    @Test
    void a_case_that_each_node_reports_is_shown_once() {
        var unserved =
                ConditionKind.UNSERVED_TYPE.of("meal", "No node serves meal.").build();

        assertThat(Conditions.merged(List.of(unserved, unserved, unserved))).containsExactly(unserved);
    }

    @Test
    void subjects_stay_apart_and_the_most_severe_condition_comes_first() {
        var merged = Conditions.merged(List.of(
                ConditionKind.EVENT_SKIPPED.of("mails", "").build(),
                ConditionKind.CONSUMER_FAILED.of("mails", "").build(),
                ConditionKind.CONSUMER_FAILED.of("bills", "").build(),
                ConditionKind.STORE_SILENT
                        .ofNode("pekko://shop@10.0.0.7:7355", "")
                        .build()));

        assertThat(merged)
                .map(each -> each.getName() + " " + each.getSubject())
                .containsExactly(
                        "store-silent 10.0.0.7:7355",
                        "consumer-failed mails",
                        "consumer-failed bills",
                        "event-skipped mails");
    }

    @Test
    void findings_have_only_the_problems_under_their_released_codes() {
        var conditions = Stream.of(
                        ConditionKind.QUARANTINED_HISTORY, ConditionKind.QUARANTINED_CODE, ConditionKind.EVENT_SKIPPED)
                .map(kind -> kind.of("", "").build());

        assertThat(Conditions.findingsOf(conditions.toList()))
                .map(Finding::getCode)
                .containsExactly("quarantined", "quarantined-code");
    }

    private static List<Condition.Builder> failingSteps(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(n -> ConditionKind.FAILING_STEPS
                        .of("wire", prefix + n + " fails.")
                        .addEntities("wire/" + prefix + n)
                        .setSince(Timestamp.newBuilder().setSeconds(count - n)))
                .toList();
    }
}
