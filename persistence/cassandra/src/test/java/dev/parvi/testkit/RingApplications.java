package dev.parvi.testkit;

import dev.parvi.persistence.cassandra.simulation.Flaw;
import dev.parvi.testkit.club.Club;
import dev.parvi.testkit.purses.Purses;
import dev.parvi.testkit.shop.Shop;
import dev.parvi.testkit.simulation.RingDisk;
import dev.parvi.testkit.simulation.application.Surroundings;
import dev.parvi.testkit.twins.Twins;

/** The applications of the testkit's simulations, on the Cassandra store. */
public enum RingApplications {
    ORDERS,
    TIMERS,
    DELETIONS,
    RETENTION,
    ERASURES,
    PROCESSES,
    ALARMS,
    COPIES;

    public Simulation simulation(Flaw flaw) {
        var simulation = switch (this) {
            case ORDERS -> SimulationTest.shop();
            case TIMERS -> SimulationTest.shop().clients(Shop::promise);
            case DELETIONS -> SimulationTest.shop().clients(Shop::close);
            case RETENTION -> Purses.simulation();
            case ERASURES -> Club.simulation();
            case PROCESSES -> ProcessSimulationTest.errands();
            case ALARMS -> Twins.seats();
            case COPIES -> SimulationTest.shop().breaking(Surroundings::alwaysRecover);
        };
        return simulation.breaking(RingDisk.with(flaw));
    }
}
