package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.membership.StoreMembershipTest;
import dev.parvi.persistence.cassandra.simulation.Flaw;
import dev.parvi.persistence.cassandra.simulation.StoreSimulationTest;
import dev.parvi.testkit.SeedSearch.Subject;
import dev.parvi.testkit.edits.EditSimulationTest;
import dev.parvi.testkit.ledger.Market;
import dev.parvi.testkit.purses.Purses;
import dev.parvi.testkit.shop.ChanceSteps;
import dev.parvi.testkit.shop.Shop;
import dev.parvi.testkit.simulation.application.Surroundings;
import dev.parvi.testkit.twins.Twins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stage {@code seeds}. It is in this module because only its tests see all simulations, which can then share one budget and a warm JVM. */
@Tag("seeds")
final class FurtherSeedsTest {
    /** The default is beyond the seeds of all other stages. */
    private static final long FIRST = Long.parseLong(System.getProperty("parvi.seeds.first", "2001"));

    private static final Duration BUDGET =
            Duration.ofMinutes(Long.parseLong(System.getProperty("parvi.seeds.minutes", "3")));
    private static final String ONLY = System.getProperty("parvi.seeds.only", ".*");

    @Test
    void the_guarantees_hold_in_as_many_seeds_as_the_time_allows() {
        var chosen =
                subjects().stream().filter(each -> each.name().matches(ONLY)).toList();
        assertThat(chosen)
                .as(
                        "those of %s that match %s",
                        subjects().stream().map(Subject::name).toList(), ONLY)
                .isNotEmpty();

        var failures = new SeedSearch(chosen, FIRST).run(BUDGET);

        if (failures.isEmpty()) return;
        failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
        throw failures.get(0);
    }

    private static List<Subject> subjects() {
        var all = new ArrayList<>(List.of(
                new Subject("store", 16, () -> StoreSimulationTest::runSeed),
                new Subject("roster", 1, () -> StoreMembershipTest::runSeed),
                new Subject("edits", 1, () -> EditSimulationTest::runSeed),
                of("queries", 1, () -> SimulationTest.shop().clients(Shop::query)),
                of("rejections", 1, () -> SimulationTest.shop().clients(Shop::overdraw)),
                of("steps", 1, ChanceSteps::simulation),
                of("untimed-keys", 1, Purses::withUntimedKeys),
                of("ledger", 3, () -> LedgerSimulationTest.simulation(Market.mixed())),
                of("ledger-operated", 3, () -> LedgerSimulationTest.simulation(Market.operated())),
                of(
                        "ledger-restored",
                        3,
                        () -> LedgerSimulationTest.simulation(Market.mixed()).breaking(Surroundings::alwaysRecover))));
        all.addAll(withAndWithoutRoster("orders", SimulationTest::shop));
        all.addAll(withAndWithoutRoster("timers", () -> SimulationTest.shop().clients(Shop::promise)));
        all.addAll(
                withAndWithoutRoster("competition", () -> SimulationTest.shop().clients(Shop::compete)));
        all.addAll(withAndWithoutRoster("retention", Purses::simulation));
        // Without the roster, an outdated owner may answer for ever that no alarm is due. Each release with alarms has
        // the roster.
        all.add(of("alarms", 3, Twins::seats));
        all.add(of("memory", 1, Twins::players));
        for (var application : RingApplications.values())
            all.add(of(
                    "ring-" + application.name().toLowerCase(Locale.ROOT), 2, () -> application.simulation(Flaw.NONE)));
        return all;
    }

    private static List<Subject> withAndWithoutRoster(String name, Supplier<Simulation> simulation) {
        return List.of(
                of(name, 2, simulation),
                of(name + "-without-roster", 1, () -> simulation.get().breaking(Surroundings::dropRoster)));
    }

    private static Subject of(String name, int share, Supplier<Simulation> simulation) {
        return new Subject(name, share, () -> {
            var seeds = simulation.get().seeds();
            return seed -> seeds.run(seed, seed);
        });
    }
}
