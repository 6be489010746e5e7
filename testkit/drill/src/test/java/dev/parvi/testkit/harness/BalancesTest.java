package dev.parvi.testkit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Int64Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BalancesTest {
    private final Balances balances = new Balances();

    @Test
    void correct_answers_are_no_violation() {
        acknowledge("a", 1, 1);
        acknowledge("a", 2, 2);
        acknowledge("b", 1, 1);
        balances.onEnd(Map.of("a", 2L, "b", 1L));

        assertThat(violations()).isEmpty();
    }

    @Test
    void a_lost_deposit_is_found_at_each_node_that_lacks_it() {
        acknowledge("a", 1, 1);
        acknowledge("a", 2, 2);
        balances.onEnd(Map.of("a", 1L));
        balances.onEnd(Map.of("a", 2L));
        balances.onEnd(Map.of());

        assertThat(violations())
                .containsExactly("lost: a is at 1 after 2 deposits", "lost: a is at 0 after 2 deposits");
    }

    @Test
    void a_deposit_that_was_applied_twice_is_found() {
        acknowledge("a", 2, 2);
        balances.onEnd(Map.of("a", 2L));

        assertThat(violations()).containsExactly("applied twice: a is at 2 after 1 deposits");
    }

    @Test
    void a_state_that_does_not_fit_its_revision_is_found() {
        acknowledge("a", 1, 7);

        assertThat(violations()).containsExactly("wrong state: a has another balance at revision 1");
    }

    @Test
    void a_deposit_without_an_acknowledgement_is_a_violation() {
        balances.onFailed("a");

        assertThat(violations()).containsExactly("not acknowledged: a deposit into a");
    }

    @Test
    void missing_deposits_are_counted() {
        acknowledge("a", 1, 1);
        acknowledge("a", 2, 2);
        acknowledge("b", 1, 1);

        assertThat(balances.missing(Map.of("a", 2L, "b", 1L))).isZero();
        assertThat(balances.missing(Map.of("a", 1L, "b", 3L))).isOne();
        assertThat(balances.missing(Map.of("a", 2L))).isOne();
    }

    private void acknowledge(String id, long revision, long balance) {
        balances.onAcknowledged(id, revision, Int64Value.of(balance).toByteString());
    }

    private List<String> violations() {
        var found = new ArrayList<String>();
        balances.checkAll((entity, reader) -> 0, found::add);
        return found;
    }
}
