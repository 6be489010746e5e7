package dev.parvi.samples.billing;

import dev.parvi.entity.Limit;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.Task;
import java.time.Duration;
import java.util.List;

/**
 * One charge of a card. It ends either paid and with an invoice, or revoked, so the next charge cannot pay the same period again.
 *
 * <p>A question or a mail needs no undoing. Their empty undos say so, or a cancellation that interrupts them would report them as unsettled.
 *
 * <p>Each replay creates its own instance, which may therefore keep the context in a field.
 */
final class Charge {
    private static final Retry FOR_TWO_MINUTES = Retry.times(8);
    private static final Duration PENDING_MAX = Duration.ofDays(1);

    private final Contract contract;
    private final Provider provider;
    private final Limit limit;
    private final ProcessContext process;

    enum Result {
        PAID,
        DECLINED,
        FAILED
    }

    Charge(Contract contract, Provider provider, Limit limit, ProcessContext process) {
        this.contract = contract;
        this.provider = provider;
        this.limit = limit;
        this.process = process;
    }

    Result collect() {
        var charge = start();
        Payment payment;
        try {
            payment = charge.join();
        } catch (StepFailed failure) {
            // The provider may have taken the money without answering.
            process.undo(failure);
            return Result.FAILED;
        }
        payment = awaitDecision(payment);
        if (payment.status() == Payment.Status.REVOKED) return Result.FAILED;
        if (payment.status() == Payment.Status.PAID) {
            issueInvoice(payment);
            return Result.PAID;
        }
        // Runs the undo. Otherwise a pending charge could still succeed, or a restore could send this key with a better
        // card.
        charge.cancel();
        remindCustomer();
        return Result.DECLINED;
    }

    /** Only a task can be undone after it has returned, as a declined charge must be. */
    private Task<Payment> start() {
        return process.startStep(
                "charge",
                reference(),
                Payment.class,
                FOR_TWO_MINUTES.limitedBy(limit),
                key -> provider.charge(key, contract.getCard(), Contracts.bill(contract)),
                step -> provider.revoke(step.undoKey(), step.key()));
    }

    /** Returns the input of the steps, which determines their keys. It has no time, card or price, because these can differ after a restore. */
    private String reference() {
        return "period " + contract.getPeriod() + ", charge " + contract.getCharges();
    }

    /** Asks each hour about a pending payment. A webhook only shortens the wait, so it may be lost, late or repeated. */
    private Payment awaitDecision(Payment first) {
        var deadline = process.now().plus(PENDING_MAX);
        var retry = Retry.forever().limitedBy(limit);
        var payment = first;
        for (var pass = 1; payment.isPending() && process.now().isBefore(deadline); pass++) {
            process.first(Subscription.ON_SETTLE, process.until(process.now().plus(Duration.ofHours(1))));
            payment = process.step(
                    "ask",
                    List.of(reference(), pass),
                    Payment.class,
                    retry,
                    key -> provider.ask(key, first),
                    asked -> {});
        }
        return payment;
    }

    /** Bills what the provider has taken. After a restore, that is the price of the first request with this key. */
    private void issueInvoice(Payment payment) {
        var id = process.id() + "@" + contract.getPeriod();
        var bill = Contracts.bill(contract).toBuilder()
                .setPlan(payment.plan())
                .setCents(payment.cents())
                .build();
        var invoices = InvoiceClient.blocking(process);
        invoices.issue(id, bill);
        process.onFailure(() -> invoices.issue(id, bill.toBuilder().setCents(0).build()));
    }

    private void remindCustomer() {
        try {
            process.step("mail", reference(), FOR_TWO_MINUTES, key -> provider.mail(key, process.id()), sent -> {});
        } catch (StepFailed failure) {
            // Billing goes on, whether or not the mail was sent.
            process.keep(failure);
            process.log().log(System.Logger.Level.WARNING, "the reminder may be lost: {0}", failure.getMessage());
        }
    }
}
