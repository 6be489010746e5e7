package dev.parvi.samples.wallets;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Rejection;

/** The wallet as an entity of Parvi. */
public final class Wallet extends WalletEntity {
    @Override
    protected Effect<Balance> topUp(Balance state, Amount amount, CommandContext context) {
        if (amount.getCents() <= 0) return reject(Rejection.Code.INVALID_ARGUMENT, "cents", "must be positive");
        return persist(toppedUp(amount.getCents())).thenReply(next -> next);
    }

    @Override
    protected Effect<Balance> pay(Balance state, Amount amount, CommandContext context) {
        if (amount.getCents() <= 0) return reject(Rejection.Code.INVALID_ARGUMENT, "cents", "must be positive");
        if (amount.getCents() > state.getCents())
            return reject(Rejection.Code.FAILED_PRECONDITION, "the balance is too low");
        return persist(paid(amount.getCents())).thenReply(next -> next);
    }

    @Override
    protected ReadEffect<Balance> get(Balance state, Empty request, CommandContext context) {
        return reply(state);
    }

    @Override
    protected Balance toppedUp(Balance state, ToppedUp event) {
        return balanceOf(state.getCents() + event.getCents());
    }

    @Override
    protected Balance paid(Balance state, Paid event) {
        return balanceOf(state.getCents() - event.getCents());
    }

    @Override
    protected Balance carriedOver(Balance state, CarriedOver event) {
        return balanceOf(event.getCents());
    }

    private static Balance balanceOf(long cents) {
        return Balance.newBuilder().setCents(cents).build();
    }
}
