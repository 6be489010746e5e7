package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.testkit.club.Club;
import dev.parvi.testkit.shop.Shop;
import dev.parvi.testkit.simulation.application.Surroundings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Judges restores, erasures and releases by a provider, a read model and erased names, and shows that these find faults. */
@Tag("unit")
final class LifeCycleSimulationTest {
    /** Enough to find each of the broken variants below. */
    private static final int SEEDS = 150;

    @Test
    void each_charge_happens_once_and_the_read_model_equals_the_store_and_erased_names_are_gone() {
        restored(Club.withoutLetters()).run(SEEDS);
        Club.simulation().run(SEEDS / 3);
    }

    @Test
    void money_is_conserved_by_every_copy() {
        restored(SimulationTest.shop()).run(SEEDS);
        restored(SimulationTest.shop().clients(Shop::close)).run(SEEDS);
    }

    @Test
    void forced_purges_disturb_only_their_own_processes() {
        SimulationTest.shop().forcingPurges().run(SEEDS / 2);
    }

    @Test
    void keys_that_contain_the_generation_are_found() {
        assertFound("the provider has executed .* twice", Club.withoutLetters().breaking(Surroundings::dropEventNames));
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENTS", "OUTCOMES", "STEPS"})
    void a_removal_that_forgets_a_kind_of_log_is_found(DataKind kind) {
        assertFound(
                "(erased name|erased events|not purged)",
                breakWorkers(Club.simulation(), store -> new ForwardingStore(store) {
                    @Override
                    public CompletableFuture<Void> erase(String log, long revision) {
                        return DataKind.of(log) == kind ? Futures.done() : super.erase(log, revision);
                    }
                }));
    }

    @Test
    void a_cut_that_ignores_a_purge_is_found() {
        assertFound(
                "the timer .* never got an outcome",
                breakWorkers(Club.withoutLetters(), store -> new ForwardingStore(store) {
                    @Override
                    public CompletableFuture<Long> head(String log) {
                        return DataKind.of(log) == DataKind.COPIES
                                ? CompletableFuture.completedFuture(0L)
                                : super.head(log);
                    }
                }));
    }

    @Test
    void a_restore_that_deletes_again_is_found() {
        var tombstone = List.of(Logs.event(Tombstone.getDefaultInstance()).build());
        assertFound(
                "which its source never had",
                SimulationTest.shop()
                        .clients(Shop::close)
                        .breaking(parts -> parts.extendRestores((store, result) -> {
                            for (var entity : result.deleted())
                                store.append(entity, store.head(entity).join(), tombstone)
                                        .join();
                        })));
    }

    private static Simulation restored(Simulation simulation) {
        return simulation.breaking(Surroundings::alwaysRecover);
    }

    private static Simulation breakWorkers(Simulation simulation, UnaryOperator<DeliveryStore> broken) {
        return simulation.breaking(parts -> parts.decorateStores(store -> store, broken));
    }

    private static void assertFound(String violation, Simulation simulation) {
        assertThatThrownBy(() -> restored(simulation).run(SEEDS))
                .isInstanceOf(AssertionError.class)
                .message()
                .matches("(?s)seed \\d+: [^\n]*" + violation + ".*");
    }
}
