package com.example.shop;

import dev.parvi.entity.EventContext;
import org.springframework.stereotype.Component;

/** Returns the price of a ticket that is void. */
@Component
public final class Refunds extends TicketConsumer {
    private final PaymentProvider payments;

    public Refunds(PaymentProvider payments) {
        this.payments = payments;
    }

    @Override
    protected void refunded(Refunded event, EventContext context) {
        context.once("refund", Void.class, () -> {
            payments.refund(context.id());
            return null;
        });
    }
}
