package com.example.shop;

import static dev.parvi.entity.Rejection.Code.FAILED_PRECONDITION;

import com.google.protobuf.Empty;
import dev.parvi.entity.Rejection;
import dev.parvi.process.ProcessContext;
import org.springframework.stereotype.Component;

/** A purchase. It ends with a ticket, or with the seats and the money back where they were. */
@Component
public final class Checkout extends CheckoutProcess {
    private final PaymentProvider payments;

    public Checkout(PaymentProvider payments) {
        this.payments = payments;
    }

    @Override
    protected TicketState run(Order order, ProcessContext process) {
        var id = process.id();
        var buyer = process.principal();
        var concerts = ConcertClient.blocking(process);
        var seats = Seats.newBuilder().setCount(order.getSeats()).build();
        var cents = concerts.reserve(order.getConcert(), seats).getCents();
        process.onFailure(() -> concerts.release(order.getConcert(), seats));

        // The second release has added this step, while purchases were waiting for their charges.
        if (process.isAfter("fraud-check")) process.step("fraud-check", key -> payments.screen(key, buyer));

        process.step("charge", id, key -> payments.charge(key, id, buyer, cents), done -> payments.revoke(done.key()));

        var tickets = TicketClient.blocking(process);
        var issued = Issued.newBuilder().setConcert(order.getConcert()).setBuyer(buyer);
        var ticket = tickets.issue(
                id, issued.setSeats(order.getSeats()).setCents(cents).build());
        process.onFailure(() -> tickets.refund(id, Empty.getDefaultInstance()));

        // The refunds for a concert that was called off meanwhile may have missed this ticket.
        if (concerts.get(order.getConcert(), Empty.getDefaultInstance()).getCalledOff())
            throw Rejection.of(FAILED_PRECONDITION, "the concert is called off");
        return ticket;
    }
}
