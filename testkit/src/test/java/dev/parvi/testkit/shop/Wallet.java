package dev.parvi.testkit.shop;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Rejection;

public final class Wallet extends WalletEntity {
    @Override
    protected Effect<Receipt> credit(WalletState state, Money command, CommandContext context) {
        return persist(credited(command)).thenReply(after -> Shop.receipt(true));
    }

    @Override
    protected Effect<Receipt> charge(WalletState state, Money command, CommandContext context) {
        if (command.getAmount() <= state.getBalance())
            return persist(charged(command)).thenReply(after -> Shop.receipt(true));
        return command.getAmount() % 2 == 0
                ? reply(Shop.receipt(false))
                : reject(Rejection.Code.FAILED_PRECONDITION, "the balance is too low");
    }

    @Override
    protected ReadEffect<WalletState> get(WalletState state, GetWallet query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected WalletState credited(WalletState state, Credited event) {
        return WalletState.newBuilder()
                .setBalance(state.getBalance() + event.getMoney().getAmount())
                .build();
    }

    @Override
    protected WalletState charged(WalletState state, Charged event) {
        return WalletState.newBuilder()
                .setBalance(state.getBalance() - event.getMoney().getAmount())
                .build();
    }
}
