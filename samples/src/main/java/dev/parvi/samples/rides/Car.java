package dev.parvi.samples.rides;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Rejection;

/** The positions of a car. They are far more than the other events of its {@link Driver}, and are of no use after a day. */
public final class Car extends CarEntity {
    @Override
    protected Effect<CarState> locate(CarState state, MoveRequest command, CommandContext context) {
        var position = command.getPosition();
        var fault = Cells.faultOf(position);
        if (fault.isPresent())
            return reject(
                    Rejection.Code.INVALID_ARGUMENT,
                    fault.get().field(),
                    fault.get().message());
        if (position.getSequence() <= state.getPosition().getSequence()) return reply(state);
        var entersCell = !state.hasPosition() || !Cells.of(position).equals(Cells.of(state.getPosition()));
        return persist(located(position, entersCell)).thenReply(after -> after);
    }

    @Override
    protected ReadEffect<CarState> get(CarState state, GetRequest query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected CarState located(CarState state, Located event) {
        return state.toBuilder().setPosition(event.getPosition()).build();
    }
}
