package dev.parvi.samples.billing;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;

/** The rules of billing, as pure functions of a contract. */
final class Contracts {
    private static final Duration PERIOD = Duration.ofDays(30);
    private static final Duration RETRY_AFTER_DECLINE = Duration.ofDays(3);
    private static final Duration RETRY_AFTER_FAILURE = Duration.ofHours(1);
    private static final int TAX_PERCENT = 20;

    private Contracts() {}

    static Instant nextCharge(Contract contract) {
        return instant(contract.hasRetry() ? contract.getRetry() : contract.getDue());
    }

    /** Returns what the first unpaid period costs. */
    static Bill bill(Contract contract) {
        var month = YearMonth.from(instant(contract.getDue()).atZone(ZoneOffset.UTC));
        return Bill.newBuilder()
                .setMonth(month.toString())
                .setPlan(contract.getPlan().getName())
                .setCents(Math.multiplyExact(contract.getPlan().getCents(), 100 + TAX_PERCENT) / 100)
                .build();
    }

    static Contract paid(Contract contract) {
        return Contract.newBuilder()
                .setPlan(contract.hasNextPlan() ? contract.getNextPlan() : contract.getPlan())
                .setCard(contract.getCard())
                .setDue(timestamp(instant(contract.getDue()).plus(PERIOD)))
                .setPeriod(contract.getPeriod() + 1)
                .build();
    }

    static Contract declined(Contract contract, Instant now) {
        return retryingAt(now.plus(RETRY_AFTER_DECLINE), contract)
                .setDeclines(contract.getDeclines() + 1)
                .build();
    }

    /** A failure of the provider does not count against the customer. */
    static Contract postponed(Contract contract, Instant now) {
        return retryingAt(now.plus(RETRY_AFTER_FAILURE), contract).build();
    }

    private static Contract.Builder retryingAt(Instant time, Contract contract) {
        return contract.toBuilder().setCharges(contract.getCharges() + 1).setRetry(timestamp(time));
    }

    /** A new card does not wait for the retry of the old one. */
    static Contract withCard(Contract contract, Card card) {
        return contract.toBuilder().setCard(card).clearRetry().build();
    }

    /** A period that has begun keeps its plan, even if it is not paid yet. */
    static Contract upgraded(Contract contract, Choice choice, Instant now) {
        var startsSubscription = choice.getIfNew().equals(contract);
        var periodHasBegun = isDue(contract, now) && !contract.getPaused() && !startsSubscription;
        if (periodHasBegun)
            return contract.toBuilder().setNextPlan(choice.getPlan()).build();
        return contract.toBuilder().setPlan(choice.getPlan()).clearNextPlan().build();
    }

    static Contract paused(Contract contract) {
        return contract.toBuilder().setPaused(true).build();
    }

    /** If the paid time is over, the unpaid period begins now. So no periods pile up during a pause. */
    static Contract resumed(Contract contract, Instant now) {
        var due = isDue(contract, now) ? timestamp(now) : contract.getDue();
        return contract.toBuilder().setPaused(false).setDue(due).build();
    }

    private static boolean isDue(Contract contract, Instant now) {
        return !now.isBefore(instant(contract.getDue()));
    }

    static Timestamp timestamp(Instant time) {
        return Timestamp.newBuilder().setSeconds(time.getEpochSecond()).build();
    }

    static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds());
    }
}
