package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.process.ProcessContext;
import dev.parvi.process.Task;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.testkit.ledger.BrokenProcesses;
import dev.parvi.testkit.ledger.Market;
import dev.parvi.testkit.simulation.application.Surroundings;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs generated processes under all faults and restores, judges them by the provider's ledger, and shows that this finds broken engines. Each charge
 * is made once, and is used, undone, listed as unsettled, or listed by {@code parvi lost}.
 */
@Tag("unit")
final class LedgerSimulationTest {
    /** Enough for all methods and cases, and to find each of the broken variants below. */
    private static final int SEEDS = 200;

    private static final int SALES_SEEDS = 40;

    /** The methods that generated functions do not call, each with the reason. */
    private static final Map<String, String> UNUSED = Map.of("totals", "a process has no totals, so the call holds it");

    @Test
    void each_charge_is_taken_or_undone_or_listed_with_all_of_the_api() {
        var market = Market.mixed();
        simulation(market).run(SEEDS);
        // A few chosen seeds need not cover everything.
        if (System.getProperty(Simulation.SEEDS) != null) return;

        assertThat(Stream.of(ProcessContext.class.getMethods())
                        .filter(method -> !market.called().contains(method)))
                .as("the methods that no generated function has called")
                .map(Method::getName)
                .containsExactlyInAnyOrderElementsOf(UNUSED.keySet());
        assertThat(Task.class.getMethods()).extracting(Method::getName).containsOnly("join", "cancel");
        assertThat(market.cases()).containsAll(Market.CASES);
    }

    @Test
    void whatever_operators_leave_behind_is_listed_and_a_cancelled_process_begins_nothing() {
        var market = Market.operated();
        simulation(market).run(SEEDS);
        if (System.getProperty(Simulation.SEEDS) == null)
            assertThat(market.cases()).containsAll(Market.OPERATED_CASES);
    }

    @Test
    void each_sale_is_paid_once_across_a_restore() {
        restoredSales().run(SALES_SEEDS);
    }

    @Test
    void a_step_that_has_given_up_and_is_not_listed_is_found() {
        assertFound(
                "IGNORED charge .* stands, and is not listed",
                BrokenProcesses.notListing(call -> call.hasRejection() && !call.hasTask()));
    }

    @Test
    void a_dropped_result_of_a_step_that_is_not_listed_is_found() {
        assertFound(
                "charge .* stands, and is not listed",
                BrokenProcesses.notListing(call -> call.hasValue() && !call.getAwaitsEnd()));
    }

    @Test
    void a_dropped_result_of_a_child_that_is_not_listed_is_found() {
        assertFound("child .* stands, and is not listed", BrokenProcesses.notListing(ProcessCall::getAwaitsEnd));
    }

    @Test
    void a_key_that_depends_on_the_order_of_runs_is_found() {
        assertFound("has two keys", restoredSales().breaking(BrokenProcesses.countingByName()), SALES_SEEDS);
    }

    @Test
    void a_cancellation_that_passes_to_the_next_run_is_found() {
        assertFound("during which it was cancelled", BrokenProcesses.continuingWhenCancelled());
    }

    @Test
    void a_full_mailbox_that_rejects_a_sale_is_found() {
        assertFound("sale .* is paid", BrokenProcesses.rejectingWhenFull());
    }

    static Simulation simulation(Market market) {
        return market.simulation().breaking(market::observe);
    }

    private static Simulation restoredSales() {
        return simulation(Market.ofSales()).breaking(Surroundings::alwaysRecover);
    }

    private static void assertFound(String violation, Consumer<Surroundings> fault) {
        assertFound(violation, simulation(Market.mixed()).breaking(fault), SEEDS);
    }

    private static void assertFound(String violation, Simulation broken, int seeds) {
        assertThatThrownBy(() -> broken.run(seeds))
                .isInstanceOf(AssertionError.class)
                .message()
                .containsPattern("^seed \\d+: .*" + violation)
                .contains("The end of its trace");
    }
}
