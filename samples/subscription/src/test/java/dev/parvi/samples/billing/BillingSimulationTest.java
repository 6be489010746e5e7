package dev.parvi.samples.billing;

import static dev.parvi.samples.billing.BillingService.NOTHING;
import static dev.parvi.samples.billing.BillingService.card;
import static dev.parvi.samples.billing.BillingService.choice;
import static dev.parvi.samples.billing.BillingService.contract;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityClient;
import dev.parvi.testkit.Simulation;
import java.time.Instant;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adds what {@link BillingModelTest} lacks: crashes and restores in the middle of a charge, and signals that arrive meanwhile. */
@Tag("unit")
final class BillingSimulationTest {
    private static final Contract PAUSED_FOR_YEARS = contract("bad").toBuilder()
            .setDue(Contracts.timestamp(Instant.EPOCH))
            .setPaused(true)
            .build();

    private FakeProvider provider = new FakeProvider();
    private int invoices;

    @Test
    void a_period_is_paid_at_most_once_and_its_invoice_has_what_was_paid() {
        Simulation.of(new Invoice())
                .failingOnUnsettled()
                .with(new Subscription((key, operation, arguments) -> provider.post(key, operation, arguments)))
                .setUp(this::subscribe)
                .clients(BillingSimulationTest::act)
                .invariant(this::check)
                .run(20);

        assertThat(invoices).isPositive();
    }

    private void subscribe(EntityClient client) {
        provider = new FakeProvider();
        SubscriptionClient.of(client).start("ann", PAUSED_FOR_YEARS);
    }

    private static void act(EntityClient client, RandomGenerator random) {
        var subscriptions = SubscriptionClient.of(client);
        switch (random.nextInt(7)) {
            case 0 -> subscriptions.pause("ann", NOTHING);
            case 1 -> subscriptions.upgrade("ann", choice("pro", random.nextInt(2_000, 3_000)));
            case 2, 3 -> subscriptions.replaceCard("ann", card("good"));
            default -> subscriptions.resume("ann", NOTHING);
        }
    }

    /** A payment may lack its invoice: after a restore, a repeated Pause can overtake the charge. */
    private void check(Simulation.World world) {
        assertThat(provider.ledger()).hasSizeLessThanOrEqualTo(1);
        var bills = world.states(Invoice.TYPE).values();
        assertThat(bills).hasSizeLessThanOrEqualTo(1);
        for (var bill : bills) assertThat(provider.ledger()).containsExactly(bill.getCents() + "/" + bill.getPlan());
        invoices += bills.size();
    }
}
