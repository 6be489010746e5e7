package dev.parvi.testkit.purses;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Rejection;

public final class Remittance extends RemittanceEntity {
    @Override
    protected Effect<Nothing> remit(Remitted state, Remitted command, CommandContext context) {
        if (state.getAmount() != 0) return reject(Rejection.Code.ALREADY_EXISTS, "the id is used");
        return persist(RemittanceEvent.newBuilder().setRemitted(command).build())
                .done();
    }

    @Override
    protected Effect<Nothing> scrub(Remitted state, Nothing command, CommandContext context) {
        return persist(RemittanceEvent.newBuilder()
                        .setRemitted(Remitted.getDefaultInstance())
                        .build())
                .thenForget()
                .done();
    }

    @Override
    protected Remitted remitted(Remitted state, Remitted event) {
        return event;
    }
}
