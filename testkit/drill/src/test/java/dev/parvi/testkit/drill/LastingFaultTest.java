package dev.parvi.testkit.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LastingFaultTest {
    @Test
    void one_end_of_a_link_may_end() {
        assertThat(violations(2, "B")).isEmpty();
        assertThat(violations(2)).isEmpty();
    }

    @Test
    void a_healthy_node_or_a_second_one_must_not_end() {
        assertThat(violations(2, "C")).containsExactly("lasting-link at A and B has ended a healthy node: C");
        assertThat(violations(2, "A", "B")).containsExactly("lasting-link at A and B has ended more than one node");
    }

    @Test
    void entities_must_be_served_while_the_fault_lasts() {
        assertThat(violations(20))
                .containsExactly("after 30 s of lasting-link at A and B, a command was not served for 20 s more");
    }

    private static List<String> violations(int waitSeconds, String... ended) {
        return LastingFault.violations(
                FaultKind.LASTING_LINK, List.of("A", "B"), List.of(ended), Duration.ofSeconds(waitSeconds));
    }
}
