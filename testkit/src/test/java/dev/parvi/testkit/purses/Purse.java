package dev.parvi.testkit.purses;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Rejection;

public final class Purse extends PurseEntity {
    @Override
    protected Effect<PurseState> book(PurseState state, Booking command, CommandContext context) {
        if (state.getBalance() + command.getAmount() >= 0)
            return persist(booked(command.getReason(), command.getAmount())).thenReply(after -> after);
        return command.getAmount() % 2 == 0
                ? reply(state)
                : reject(Rejection.Code.FAILED_PRECONDITION, "the balance is too low");
    }

    @Override
    protected Effect<PurseState> scrub(PurseState state, Nothing command, CommandContext context) {
        return persist(scrubbed()).thenForget().thenReply(after -> after);
    }

    @Override
    protected ReadEffect<PurseState> get(PurseState state, Nothing query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected PurseState booked(PurseState state, Booked event) {
        return state.toBuilder()
                .setBalance(state.getBalance() + event.getAmount())
                .setLastReason(event.getReason())
                .build();
    }

    @Override
    protected PurseState scrubbed(PurseState state, Scrubbed event) {
        return state.toBuilder().clearLastReason().build();
    }
}
