package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.StepFailed;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CheckoutTest implements PaymentProvider {
    private static final Order TWO_SEATS =
            Order.newBuilder().setConcert("jazz").setSeats(2).build();

    private final Map<String, Long> paid = new HashMap<>();
    private final Map<String, String> purchasesByKey = new HashMap<>();
    private final Set<String> revoked = new HashSet<>();
    private final Set<String> voided = new HashSet<>();
    private final InMemoryEntities entities = InMemoryEntities.of(Clock.systemUTC(), new Concert(), new Ticket())
            .with(new Checkout(this))
            .with(new Cancellations())
            .with(new Refunds(this))
            .with(new Voided())
            .failingOnUnsettled();
    private final ConcertClient.BlockingConcertClient concerts = ConcertClient.blocking(entities);
    private @Nullable RuntimeException afterCharge;

    private final class Voided extends TicketConsumer {
        @Override
        protected void refunded(Refunded event, EventContext context) {
            voided.add(context.id());
        }
    }

    @BeforeEach
    void announce() {
        concerts.announce(
                "jazz", Announced.newBuilder().setSeats(5).setCentsPerSeat(2500).build());
    }

    @Test
    void a_purchase_ends_with_a_ticket() {
        assertThat(checkouts("ann").run("c1", TWO_SEATS).getBuyer()).isEqualTo("ann");
        assertPaidAndFree(Map.of("c1", 5000L), 3);
    }

    @Test
    void the_seats_of_a_buyer_who_is_declined_are_free_again() {
        assertThatThrownBy(() -> checkouts("thief").run("c1", TWO_SEATS)).hasMessageContaining("fraud-check");
        assertPaidAndFree(Map.of(), 5);
    }

    @Test
    void a_purchase_that_ends_after_the_concert_was_called_off_is_refunded() {
        afterCharge = new IllegalStateException("no answer");
        checkouts("ann").start("c1", TWO_SEATS);
        concerts.callOff("jazz", Empty.getDefaultInstance());
        assertPaidAndFree(Map.of("c1", 5000L), 3);

        afterCharge = null;
        entities.advance(Duration.ofMinutes(1));
        assertThatThrownBy(() -> checkouts("ann").run("c1", TWO_SEATS)).hasMessageContaining("called off");
        assertPaidAndFree(Map.of(), 5);
        assertThat(voided).containsExactly("c1");
    }

    @Test
    void a_charge_that_fails_after_it_has_taken_effect_is_refunded() {
        afterCharge = new StepFailed("unclear");
        assertThatThrownBy(() -> checkouts("ann").run("c1", TWO_SEATS)).hasMessageContaining("charge");
        assertPaidAndFree(Map.of(), 5);
    }

    @Test
    void a_charge_that_arrives_after_the_cancellation_is_refused() {
        afterCharge = new IllegalStateException("no answer");
        checkouts("ann").start("c1", TWO_SEATS);
        checkouts("ann").cancel("c1");
        afterCharge = null;
        charge(purchasesByKey.keySet().iterator().next(), "c1", "ann", 5000);

        assertPaidAndFree(Map.of(), 5);
    }

    private CheckoutClient.BlockingCheckoutClient checkouts(String buyer) {
        return CheckoutClient.of(entities).as(buyer).blocking();
    }

    private void assertPaidAndFree(Map<String, Long> cents, int seats) {
        assertThat(paid).isEqualTo(cents);
        assertThat(concerts.get("jazz", Empty.getDefaultInstance()).getFreeSeats())
                .isEqualTo(seats);
    }

    @Override
    public void screen(String key, String buyer) {
        if (buyer.equals("thief")) throw new StepFailed("declined");
    }

    @Override
    public void charge(String key, String purchase, String buyer, long cents) {
        purchasesByKey.put(key, purchase);
        if (!revoked.contains(key)) paid.put(purchase, cents);
        if (afterCharge != null) throw afterCharge;
    }

    @Override
    public void revoke(String charge) {
        revoked.add(charge);
        paid.remove(purchasesByKey.get(charge));
    }

    @Override
    public void refund(String purchase) {
        paid.remove(purchase);
    }
}
