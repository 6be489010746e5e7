package dev.parvi.testkit;

import dev.parvi.testkit.ledger.Market;
import dev.parvi.testkit.simulation.application.Surroundings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("seeds")
final class LongLedgerSimulationTest {
    private static final int SEEDS = 1_500;

    @Test
    void each_charge_is_taken_or_undone_or_listed() {
        LedgerSimulationTest.simulation(Market.mixed()).run(SEEDS);
    }

    @Test
    void whatever_operators_leave_behind_is_listed() {
        LedgerSimulationTest.simulation(Market.operated()).run(SEEDS);
    }

    @Test
    void a_restore_excuses_only_the_steps_that_it_has_lost() {
        LedgerSimulationTest.simulation(Market.mixed())
                .breaking(Surroundings::alwaysRecover)
                .run(SEEDS);
    }
}
