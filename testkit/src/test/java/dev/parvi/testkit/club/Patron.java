package dev.parvi.testkit.club;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;

final class Patron extends PatronEntity {
    @Override
    protected Effect<PatronState> join(PatronState state, Joined command, CommandContext context) {
        return state.getName().isEmpty() ? persist(joined(command.getName())).thenReply(after -> after) : reply(state);
    }

    @Override
    protected Effect<PatronState> donate(PatronState state, Donated command, CommandContext context) {
        return persist(donated(command.getId())).thenReply(after -> after);
    }

    @Override
    protected Effect<PatronState> leave(PatronState state, Anything command, CommandContext context) {
        return persist(left()).thenForget().thenReply(after -> after);
    }

    @Override
    protected ReadEffect<PatronState> get(PatronState state, Anything query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected PatronState joined(PatronState state, Joined event) {
        return state.toBuilder().setName(event.getName()).build();
    }

    @Override
    protected PatronState donated(PatronState state, Donated event) {
        return state.toBuilder().setDonations(state.getDonations() + 1).build();
    }

    @Override
    protected PatronState left(PatronState state, Left event) {
        return state.toBuilder().clearName().build();
    }
}
