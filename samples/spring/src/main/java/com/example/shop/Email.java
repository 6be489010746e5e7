package com.example.shop;

import static dev.parvi.entity.Rejection.Code.ALREADY_EXISTS;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import org.springframework.stereotype.Component;

/** A unique value. An entity handles one command at a time, so the first buyer who claims an address gets it. */
@Component
public final class Email extends EmailEntity {
    @Override
    protected Effect<Empty> claim(EmailState state, Empty command, CommandContext context) {
        if (context.revision() == 0)
            return persist(claimed(context.principal())).done();
        return state.getOwner().equals(context.principal()) ? reply(command) : reject(ALREADY_EXISTS, "it is taken");
    }

    @Override
    protected EmailState claimed(EmailState state, Claimed event) {
        return state.toBuilder().setOwner(event.getOwner()).build();
    }
}
