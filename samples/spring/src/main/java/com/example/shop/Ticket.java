package com.example.shop;

import static dev.parvi.entity.Rejection.Code.ALREADY_EXISTS;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import org.springframework.stereotype.Component;

/** Seats that a buyer has paid for. */
@Component
public final class Ticket extends TicketEntity {
    @Override
    protected Effect<TicketState> issue(TicketState state, Issued ticket, CommandContext context) {
        if (context.revision() > 0) return reject(ALREADY_EXISTS, "the ticket is issued");
        return persist(issued(ticket)).thenReply(next -> next);
    }

    @Override
    protected Effect<TicketState> refund(TicketState state, Empty command, CommandContext context) {
        return state.getRefunded() ? reply(state) : persist(refunded()).thenReply(next -> next);
    }

    @Override
    protected TicketState issued(TicketState state, Issued event) {
        return state.toBuilder()
                .setConcert(event.getConcert())
                .setBuyer(event.getBuyer())
                .setSeats(event.getSeats())
                .setCents(event.getCents())
                .build();
    }

    @Override
    protected TicketState refunded(TicketState state, Refunded event) {
        return state.toBuilder().setRefunded(true).build();
    }
}
