package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.parvi.entity.EventContext;
import dev.parvi.testkit.shop.ChanceSteps;
import dev.parvi.testkit.shop.OrderClient;
import dev.parvi.testkit.shop.OrderSteps;
import dev.parvi.testkit.shop.Placed;
import dev.parvi.testkit.shop.Shop;
import dev.parvi.testkit.shop.WalletEntity;
import dev.parvi.testkit.simulation.application.Surroundings;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class SimulationTest {
    /** Enough to find each of the {@link BrokenVariantsTest broken variants}. */
    static final int SEEDS = 150;

    static Simulation shop() {
        return Shop.simulation().with(new OrderSteps()).nextRelease(new OrderSteps.Changed());
    }

    @Test
    void the_guarantees_hold() {
        shop().run(SEEDS);
    }

    @Test
    void the_guarantees_of_timers_hold() {
        shop().clients(Shop::promise).run(SEEDS);
    }

    @Test
    void the_guarantees_hold_for_commands_that_compete() {
        shop().clients(Shop::compete).run(SEEDS / 5);
    }

    @Test
    void answers_reflect_every_acknowledged_command() {
        shop().clients(Shop::query).run(SEEDS);
        shop().clients(Shop::overdraw).run(SEEDS);
    }

    /** Steps block, so these seeds are slower. */
    @Test
    void the_guarantees_hold_for_steps_queries_lists_and_recurring_commands() {
        ChanceSteps.simulation().run(SEEDS / 25);
    }

    /** Only fencing protects these nodes. All else is as in the seeds above, so fewer suffice. */
    @Test
    void the_other_guarantees_hold_without_a_roster() {
        shop().breaking(Surroundings::dropRoster).run(SEEDS / 5);
        shop().breaking(Surroundings::dropRoster).clients(Shop::promise).run(SEEDS / 5);
        shop().breaking(Surroundings::dropRoster).clients(Shop::compete).run(SEEDS / 5);
    }

    @Test
    void a_seed_repeats_exactly() {
        var traces = LongStream.rangeClosed(1, 30)
                .mapToObj(seed -> shop().repeat(seed))
                .toList();

        assertThat(traces).doesNotHaveDuplicates();
        for (var seed = 1; seed <= traces.size(); seed++)
            assertThat(shop().repeat(seed)).isEqualTo(traces.get(seed - 1));
    }

    @Test
    void a_failure_has_its_seed_and_a_short_trace_and_repeats() {
        var simulation = shop().invariant(
                        world -> assertThat(world.events(WalletEntity.TYPE).keySet())
                                .as("wallets")
                                .doesNotContain("savings"));

        var failure = catchThrowable(() -> simulation.run(SEEDS));

        assertThat(failure).message().matches("(?s)seed \\d+: \\[wallets].*everything is at rest");
        assertThat(String.valueOf(failure.getMessage()).lines()).hasSizeLessThan(80);
        var seed = Long.parseLong(String.valueOf(failure.getMessage()).split("[ :]", -1)[1]);
        assertThatThrownBy(() -> simulation.repeat(seed))
                .hasMessageStartingWith("seed " + seed + ": [wallets]")
                .hasMessageContaining("steps/0 starts");
    }

    @Test
    void a_consumer_may_wait_for_its_commands() {
        var simulation = Shop.simulation().with(new OrderSteps.Blocking());

        simulation.run(20);

        for (var seed = 1; seed <= 3; seed++)
            assertThat(simulation.repeat(seed)).isEqualTo(simulation.repeat(seed));
    }

    @Test
    void a_client_that_waits_fails_with_a_sentence() {
        var simulation = shop().clients(
                        (client, random) -> OrderClient.of(client).delete("o").join());

        assertThatThrownBy(() -> simulation.run(1)).hasMessageContaining("only consumers may wait for a future");
    }

    @Test
    void a_consumer_that_always_fails_is_reported_with_its_exception() {
        var simulation = Shop.simulation().with(new OrderSteps() {
            @Override
            protected void placed(Placed event, EventContext context) {
                throw new IllegalStateException("no mail server");
            }
        });

        assertThatThrownBy(() -> simulation.run(SEEDS))
                .message()
                .containsPattern("^seed \\d+: long after the last fault, .* is held: .*(no mail server|purge waits)");
    }

    @Test
    void a_simulation_needs_clients_and_the_entities_of_its_consumers() {
        assertThatThrownBy(() -> Simulation.of(new Counter()).run(1)).hasMessageContaining("call clients(...) first");
        assertThatThrownBy(() -> Simulation.of(new Counter())
                        .with(new OrderSteps())
                        .clients((client, random) -> {})
                        .run(1))
                .hasMessage("the simulation has no entity of the type order");
    }
}
