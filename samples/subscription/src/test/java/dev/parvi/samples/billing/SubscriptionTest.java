package dev.parvi.samples.billing;

import static dev.parvi.samples.billing.BillingService.NOTHING;
import static dev.parvi.samples.billing.BillingService.card;
import static dev.parvi.samples.billing.BillingService.choice;
import static dev.parvi.samples.billing.BillingService.contract;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.InMemoryEntities;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SubscriptionTest {
    private final FakeProvider provider = new FakeProvider();
    private final BillingService service = new BillingService(provider);
    private final InMemoryEntities entities = service.entities;
    private final SubscriptionClient.BlockingSubscriptionClient subscriptions = service.subscriptions;

    @Test
    void a_subscription_renews_with_its_new_plan_and_not_while_it_is_paused() {
        subscriptions.start("ann", contract("good"));
        subscriptions.upgrade("ann", choice("pro", 2_000));
        entities.advance(ofDays(31));
        subscriptions.pause("ann", NOTHING);
        entities.advance(ofDays(365));
        subscriptions.resume("ann", NOTHING);
        subscriptions.stop("ann", NOTHING);

        assertThat(provider.ledger()).containsExactly("1200/basic", "2400/pro", "2400/pro");
        assertThat(subscriptions.run("ann", contract("good")).getStage()).isEqualTo(Standing.Stage.STOPPED);
        assertThat(InvoiceClient.of(entities)
                        .list()
                        .where("month", "2027-01")
                        .totalsBy("plan", "cents")
                        .join()
                        .toString())
                .contains("3600", "basic", "pro");
    }

    @Test
    void an_upgrade_starts_a_subscription_with_the_chosen_plan() {
        subscriptions.upgrade(
                "ann",
                choice("pro", 2_000).toBuilder().setIfNew(contract("good")).build());

        assertThat(provider.ledger()).containsExactly("2400/pro");
    }

    @Test
    void dunning_ends_with_a_new_card_or_after_four_declines() {
        for (var id : List.of("ann", "bob")) subscriptions.start(id, contract("bad"));
        entities.advance(ofDays(1));
        assertThat(inStage(Standing.Stage.DUNNING)).containsExactly("ann", "bob");
        subscriptions.replaceCard("ann", card("good"));
        assertThat(inStage(Standing.Stage.ACTIVE)).containsExactly("ann");
        entities.advance(ofDays(12));

        assertThat(inStage(Standing.Stage.UNPAID)).containsExactly("bob");
        assertThat(provider.operations).filteredOn("mail"::equals).hasSize(1 + 4);
    }

    @Test
    void a_signed_webhook_with_unknown_fields_settles_a_charge_and_may_come_after_the_end() throws Exception {
        var webhook = new Webhook(entities, "secret");
        subscriptions.start("ann", contract("slow"));
        assertThat(webhook.receive(event("1"), "00")).isEqualTo(401);
        assertThat(provider.operations).containsExactly("charge");

        assertThat(webhook.receive(event("1"), "bbb69c03935556e75f866991fbbfa4735d43df28a99c3f7e3521ba2bb1163af2"))
                .isEqualTo(204);
        assertThat(service.invoices()).containsExactly("1200/basic");
        subscriptions.stop("ann", NOTHING);
        assertThat(webhook.receive(event("2"), "7a71b782307f183d5b856f59807ba587662b9532581453ec6edbeb892b8e80e3"))
                .isEqualTo(204);
    }

    @Test
    void a_charge_is_settled_without_its_webhook() {
        subscriptions.start("ann", contract("slow"));
        entities.advance(ofDays(1));

        assertThat(InvoiceClient.of(entities)
                        .list()
                        .where("month", "2027-01")
                        .ids()
                        .join())
                .hasSize(1);
    }

    @Test
    void a_charge_that_stays_pending_is_revoked_and_counts_as_declined() {
        subscriptions.start("ann", contract("undecided"));
        entities.advance(ofDays(2));

        assertThat(provider.ledger()).isEmpty();
        assertThat(inStage(Standing.Stage.DUNNING)).containsExactly("ann");
    }

    @Test
    void a_cancellation_revokes_only_the_charge_under_way() {
        subscriptions.start("ann", contract("good"));
        subscriptions.replaceCard("ann", card("undecided"));
        entities.advance(ofDays(30).plusMinutes(1));
        assertThat(provider.ledger()).hasSize(2);
        subscriptions.cancel("ann");

        assertThat(provider.ledger()).containsExactly("1200/basic").isEqualTo(service.invoices());
        assertThat(inStage(Standing.Stage.STOPPED)).containsExactly("ann");
    }

    @Test
    void a_pause_during_dunning_is_not_billed() {
        subscriptions.start("ann", contract("bad"));
        subscriptions.pause("ann", NOTHING);
        entities.advance(ofDays(365));
        subscriptions.replaceCard("ann", card("good"));
        subscriptions.resume("ann", NOTHING);
        entities.advance(ofDays(29));

        assertThat(provider.ledger()).containsExactly("1200/basic");
    }

    @Test
    void a_failing_mail_does_not_stop_the_billing() {
        provider.failingOperations.add("mail");
        subscriptions.start("ann", contract("bad"));
        subscriptions.replaceCard("ann", card("good"));
        entities.advance(ofMinutes(5));

        assertThat(provider.ledger()).containsExactly("1200/basic");
    }

    @Test
    void the_key_of_an_invalid_card_pays_nothing_when_a_restore_repeats_it_with_a_good_one() {
        subscriptions.start("ann", contract("good"));
        subscriptions.replaceCard("ann", card("invalid"));
        entities.advance(ofDays(31));
        subscriptions.replaceCard("ann", card("good"));

        var restored = new BillingService(provider);
        restored.subscriptions.start("ann", contract("good"));
        restored.subscriptions.replaceCard("ann", card("invalid"));
        restored.skipTo(ofDays(32));
        restored.subscriptions.replaceCard("ann", card("good"));
        restored.entities.advance(ofHours(2));

        assertThat(provider.ledger()).hasSize(2).isEqualTo(restored.invoices());
    }

    @Test
    void an_invoice_has_what_was_paid_when_a_restore_repeats_an_upgrade_too_late() {
        subscriptions.start("ann", contract("good"));
        subscriptions.upgrade("ann", choice("pro", 2_000));
        entities.advance(ofDays(31));

        var restored = new BillingService(provider);
        restored.subscriptions.start("ann", contract("good"));
        restored.skipTo(ofDays(32));
        restored.subscriptions.upgrade("ann", choice("pro", 2_000));

        assertThat(restored.invoices())
                .containsExactly("1200/basic", "2400/pro")
                .isEqualTo(provider.ledger());
    }

    private static byte[] event(String id) {
        return ("{\"id\":\"" + id + "\",\"livemode\":true,\"data\":{\"subscription\":\"ann\",\"risk\":[]}}")
                .getBytes(UTF_8);
    }

    private List<String> inStage(Standing.Stage stage) {
        return SubscriptionClient.of(entities)
                .list()
                .where("customStatus.stage", stage)
                .ids()
                .join();
    }
}
