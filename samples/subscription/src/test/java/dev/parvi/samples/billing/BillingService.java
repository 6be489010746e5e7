package dev.parvi.samples.billing;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;

/** The sample in memory. A second instance with the same provider stands for a restored store: its steps get the same keys. */
final class BillingService {
    static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    static final Empty NOTHING = Empty.getDefaultInstance();

    final InMemoryEntities entities;
    final SubscriptionClient.BlockingSubscriptionClient subscriptions;

    private Duration skipped = Duration.ZERO;

    BillingService(Provider provider) {
        InstantSource clock = () -> START.plus(skipped);
        entities = InMemoryEntities.of(clock.withZone(ZoneOffset.UTC), new Invoice())
                .failingOnUnsettled()
                .with(new Subscription(provider));
        subscriptions = SubscriptionClient.blocking(entities);
    }

    /** Moves the clock without firing timers. The next signal overtakes them, as it does after a restore. */
    void skipTo(Duration sinceStart) {
        skipped = skipped.plus(Duration.between(entities.now(), START.plus(sinceStart)));
    }

    Standing standing(String id) {
        try {
            return subscriptions.get(id).getCustomStatus().unpack(Standing.class);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** Returns all invoices in the form of {@link FakeProvider#ledger}, ordered by month. */
    List<String> invoices() {
        return InvoiceClient.of(entities).list().orderBy("month").ids().join().stream()
                .map(id -> InvoiceClient.blocking(entities).get(id, NOTHING))
                .map(bill -> bill.getCents() + "/" + bill.getPlan())
                .toList();
    }

    static Contract contract(String token) {
        return Contract.newBuilder()
                .setPlan(choice("basic", 1_000).getPlan())
                .setCard(card(token))
                .setDue(Contracts.timestamp(START))
                .build();
    }

    static Card card(String token) {
        return Card.newBuilder().setToken(token).build();
    }

    static Choice choice(String plan, long cents) {
        return Choice.newBuilder()
                .setPlan(Plan.newBuilder().setName(plan).setCents(cents))
                .build();
    }
}
