package dev.parvi.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.EventContext;
import dev.parvi.testkit.shop.Order;
import dev.parvi.testkit.shop.OrderClient;
import dev.parvi.testkit.shop.OrderSteps;
import dev.parvi.testkit.shop.Payment;
import dev.parvi.testkit.shop.Placed;
import dev.parvi.testkit.shop.Revoked;
import dev.parvi.testkit.shop.Shop;
import dev.parvi.testkit.shop.Voucher;
import dev.parvi.testkit.shop.Wallet;
import dev.parvi.testkit.shop.WalletClient;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.application.Surroundings;
import dev.parvi.testkit.simulation.loop.ConsumerThreads;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.nodes.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats the faults that the simulation has found, by scripts: a seed means something else after each change. Its built-in checks judge them. */
@Tag("unit")
final class FoundFaultsTest {
    private static final int SEEDS = 40;
    private static final Payment PAYMENT =
            Payment.newBuilder().setFrom("a").setTo("b").setAmount(4).build();

    @Test
    void a_clock_that_is_set_back_while_a_timer_is_prepared_does_not_make_it_early() {
        passes(script -> script.at(0, () -> script.promise(2))
                .at(2_000 + script.run.loop().below(60), () -> script.setClocks(-5_000)));
    }

    @Test
    void a_cancellation_by_a_slow_clock_counts_for_a_new_worker() {
        passes(script -> script.at(0, () -> script.promise(5))
                .at(1_000, script::restart)
                .at(2_000, () -> {
                    script.cluster().feed().stall(8_000);
                    script.setClocks(-60_000);
                    script.revoke();
                })
                .at(3_000, () -> script.setClocks(0)));
    }

    @Test
    void a_replaced_worker_does_not_send_a_timer_that_its_successor_has_set_again() {
        passes(script -> script.at(0, () -> script.promise(2))
                .at(500, script::revoke)
                .at(3_000 + script.run.loop().below(9_000), () -> {
                    script.isRevocationFailing = true;
                    script.cluster().operator().reset("steps");
                    script.cluster()
                            .nodes()
                            .forEach(node -> script.run
                                    .loop()
                                    .after(50, () -> script.cluster().takeOver(node, 20_000)));
                })
                .at(30_000, () -> script.isRevocationFailing = false));
    }

    @Test
    void an_event_that_the_feed_repeats_after_its_receiver_was_purged_is_not_held() {
        passes(script -> script.at(0, script::place)
                .at(1_000, script::deletePayer)
                .at(10_000, script::restart)
                .at(11_000, () -> script.cluster().repeat("order/o", 1)));
    }

    @Test
    void a_reset_repeats_a_cancellation_that_depended_on_a_purged_reply() {
        passes(script -> script.at(0, () -> script.promise(40))
                .at(500, script::place)
                .at(1_000, script::deletePayer)
                .at(10_000, () -> script.cluster().operator().reset("steps")));
    }

    @Test
    void a_replaced_worker_sends_no_other_command_for_an_event_that_was_purged() {
        passes(script -> script.at(0, () -> {
                    script.payment = context -> {
                        script.payment = other -> pay("savings", other);
                        context.await(script.late.thenRun(() -> pay("b", context)));
                    };
                    script.place();
                })
                .at(
                        300,
                        () -> script.cluster()
                                .nodes()
                                .forEach(node -> script.cluster().takeOver(node, 40_000)))
                .at(5_000, script::deleteOrder)
                .at(30_000, () -> script.late.complete(null))
                .at(
                        35_000,
                        () -> assertThat(script.cluster().disk().entities())
                                .contains("wallet/savings")
                                .doesNotContain("wallet/b")));
    }

    @Test
    void the_steps_of_a_tombstone_outlast_the_purge() {
        passes(script -> script.at(0, () -> {
                    script.farewell = context -> pay("savings", context);
                    script.place();
                })
                .at(1_000, script::deleteOrder)
                .at(60_000, () -> {
                    var steps = script.cluster().disk().remaining(DataKind.STEPS.logOf("steps", "order/o"));
                    // The second entry is the fence of the purge.
                    assertThat(steps)
                            .extracting(entry -> entry.event().getOutcome().getIdempotencyKey())
                            .containsExactly("3", "3s");
                }));
    }

    private static void pay(String wallet, EventContext context) {
        WalletClient.of(context).credit(wallet, Shop.money("o", "price", 4));
    }

    private static void passes(Consumer<Script> steps) {
        passes(steps, true);
        // A roster delays the start of nodes, and stops some writes that these faults need.
        passes(steps, false);
    }

    private static void passes(Consumer<Script> steps, boolean hasRoster) {
        for (var seed = 1; seed <= SEEDS; seed++) {
            var script = new Script(seed, hasRoster);
            assertThat(script.run.execute(() -> steps.accept(script)))
                    .as("seed %d, roster: %b", seed, hasRoster)
                    .isNull();
        }
    }

    /** A run without random faults. */
    private static final class Script extends OrderSteps {
        private final Run run;
        private final CompletableFuture<Void> late = new CompletableFuture<>();
        private boolean isRevocationFailing;
        private @Nullable Consumer<EventContext> payment;
        private Consumer<EventContext> farewell = context -> {};

        Script(long seed, boolean hasRoster) {
            var surroundings = new Surroundings();
            if (!hasRoster) surroundings.dropRoster();
            var application = new Application(
                    new TreeMap<>(Map.of("wallet", new Wallet(), "order", new Order())),
                    List.of(this),
                    List.of(),
                    client -> WalletClient.of(client).credit("a", Shop.money("", "", 10)),
                    (client, random) -> {},
                    histories -> {},
                    Duration.ofHours(1),
                    surroundings);
            run = new Run(application, new EventLoop(seed, null), new ConsumerThreads(false));
        }

        @Override
        protected void revoked(Revoked event, EventContext context) {
            if (isRevocationFailing && context.revision() > 1) throw new IllegalStateException("a mail has failed");
            super.revoked(event, context);
        }

        @Override
        protected void placed(Placed event, EventContext context) {
            if (payment == null) super.placed(event, context);
            else payment.accept(context);
        }

        @Override
        protected void deleted(EventContext context) {
            farewell.accept(context);
        }

        Script at(long millis, Runnable step) {
            run.loop().after(run.network().awaited(millis), () -> {
                step.run();
                cluster().alertAll();
            });
            return this;
        }

        Cluster cluster() {
            return run.cluster();
        }

        void promise(int seconds) {
            OrderClient.of(run.clients())
                    .promise(
                            "o",
                            Voucher.newBuilder()
                                    .setWallet("b")
                                    .setSeconds(seconds)
                                    .build());
        }

        void revoke() {
            OrderClient.of(run.clients()).revoke("o", Voucher.getDefaultInstance());
        }

        void place() {
            OrderClient.of(run.clients()).place("o", PAYMENT);
        }

        void deletePayer() {
            WalletClient.of(run.clients()).delete("a");
        }

        void deleteOrder() {
            OrderClient.of(run.clients()).delete("o");
        }

        void restart() {
            List.copyOf(cluster().nodes()).forEach(node -> cluster().restart(node, false));
        }

        void setClocks(long error) {
            cluster().nodes().forEach(node -> node.setClockError(error));
        }
    }
}
