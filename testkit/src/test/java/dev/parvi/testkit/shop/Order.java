package dev.parvi.testkit.shop;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Rejection;

public final class Order extends OrderEntity {
    @Override
    protected Effect<Receipt> place(OrderState state, Payment command, CommandContext context) {
        if (state.hasPayment()) return reject(Rejection.Code.ALREADY_EXISTS, "the order is placed");
        return persist(placed(command)).thenReply(OrderState::getReceipt);
    }

    @Override
    protected Effect<Receipt> report(OrderState state, Receipt command, CommandContext context) {
        return persist(reported(command)).thenReply(OrderState::getReceipt);
    }

    /** Has two events, so that pages and repetitions of the feed can divide an append. */
    @Override
    protected Effect<Receipt> promise(OrderState state, Voucher command, CommandContext context) {
        return persist(revoked(), promised(command)).thenReply(OrderState::getReceipt);
    }

    @Override
    protected Effect<Receipt> revoke(OrderState state, Voucher command, CommandContext context) {
        return persist(revoked()).thenReply(OrderState::getReceipt);
    }

    @Override
    protected OrderState placed(OrderState state, Placed event) {
        return state.toBuilder().setPayment(event.getPayment()).build();
    }

    @Override
    protected OrderState reported(OrderState state, Reported event) {
        return state.toBuilder().setReceipt(event.getReceipt()).build();
    }

    @Override
    protected OrderState promised(OrderState state, Promised event) {
        return state;
    }

    @Override
    protected OrderState revoked(OrderState state, Revoked event) {
        return state;
    }
}
