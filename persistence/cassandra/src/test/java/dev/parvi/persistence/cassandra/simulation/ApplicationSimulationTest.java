package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.RingApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs entities, consumers, timers, processes, removals and copies on the Cassandra store, with all checks of the testkit's simulation. */
@Tag("unit")
final class ApplicationSimulationTest {
    @ParameterizedTest
    @EnumSource
    void the_guarantees_hold(RingApplications application) {
        application.simulation(Flaw.NONE).run(3);
    }
}
