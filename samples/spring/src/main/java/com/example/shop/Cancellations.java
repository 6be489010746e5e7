package com.example.shop;

import com.google.protobuf.Empty;
import dev.parvi.entity.EventContext;
import org.springframework.stereotype.Component;

/** Makes each ticket of a concert void when it is called off. */
@Component
public final class Cancellations extends ConcertConsumer {
    @Override
    protected void calledOff(CalledOff event, EventContext context) {
        var tickets = TicketClient.of(context);
        context.forEach(
                tickets.list().where("concert", context.id()), id -> tickets.refund(id, Empty.getDefaultInstance()));
    }
}
