package dev.parvi.samples.billing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SubscriptionTest {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final Empty NOTHING = Empty.getDefaultInstance();

    private final Map<String, String> requests = new LinkedHashMap<>();
    private final InMemoryEntities entities = InMemoryEntities.of(Clock.fixed(START, ZoneOffset.UTC), new Invoice())
            .with(new Subscription((key, path) -> {
                requests.put(key, Arrays.toString(path));
                return path[1].equals("bad") ? "declined" : path[1].equals("slow") ? "pending-1" : "paid";
            }));
    private final SubscriptionClient.BlockingSubscriptionClient subscriptions = SubscriptionClient.blocking(entities);

    @Test
    void a_subscription_renews_with_its_new_plan_and_not_while_it_is_paused() {
        subscriptions.start("ann", contract("good"));
        subscriptions.upgrade(
                "ann", Choice.newBuilder().setPlan(plan("pro", 2_000)).build());
        entities.advance(ofDays(31));
        subscriptions.pause("ann", NOTHING);
        entities.advance(ofDays(365));
        subscriptions.resume("ann", NOTHING);
        subscriptions.stop("ann", NOTHING);

        assertThat(requests.values())
                .containsExactly("[charge, good, 1200]", "[charge, good, 2400]", "[charge, good, 2400]");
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
                Choice.newBuilder()
                        .setPlan(plan("pro", 2_000))
                        .setIfNew(contract("good"))
                        .build());

        assertThat(requests.values()).containsExactly("[charge, good, 2400]");
    }

    @Test
    void dunning_ends_with_a_new_card_or_after_four_declines() {
        for (var id : List.of("ann", "bob")) subscriptions.start(id, contract("bad"));
        entities.advance(ofDays(1));
        assertThat(inStage(Standing.Stage.DUNNING)).containsExactly("ann", "bob");
        subscriptions.replaceCard("ann", Card.newBuilder().setToken("good").build());
        assertThat(inStage(Standing.Stage.ACTIVE)).containsExactly("ann");
        entities.advance(ofDays(12));

        assertThat(inStage(Standing.Stage.UNPAID)).containsExactly("bob");
        assertThat(requests.values()).filteredOn("[mail, bob]"::equals).hasSize(4);
    }

    @Test
    void a_signed_webhook_with_unknown_fields_settles_a_charge_and_may_come_after_the_end() throws Exception {
        var webhook = new Webhook(entities, "secret");
        subscriptions.start("ann", contract("slow"));
        assertThat(webhook.receive(event("1"), "00")).isEqualTo(401);
        assertThat(requests).hasSize(1);

        assertThat(webhook.receive(event("1"), "bbb69c03935556e75f866991fbbfa4735d43df28a99c3f7e3521ba2bb1163af2"))
                .isEqualTo(204);
        assertThat(requests.values()).endsWith("[ask, pending-1]");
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

    private static Plan plan(String name, long cents) {
        return Plan.newBuilder().setName(name).setCents(cents).build();
    }

    private static Contract contract(String card) {
        return Contract.newBuilder()
                .setPlan(plan("basic", 1_000))
                .setCard(Card.newBuilder().setToken(card))
                .setDue(Timestamp.newBuilder().setSeconds(START.getEpochSecond()))
                .build();
    }
}
