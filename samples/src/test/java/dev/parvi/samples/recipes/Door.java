package dev.parvi.samples.recipes;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Times;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Notices that it has been open for too long. */
@NullMarked
public final class Door extends DoorEntity {
    private static final Duration OPEN_MAX = Duration.ofMinutes(5);

    @Override
    protected Effect<Empty> open(DoorState state, Empty command, CommandContext context) {
        if (state.hasCloseBy()) return reply(command);
        return persist(opened(Times.timestamp(context.time().plus(OPEN_MAX)))).done();
    }

    @Override
    protected Effect<Empty> close(DoorState state, Empty command, CommandContext context) {
        return persist(closed()).done();
    }

    @Override
    protected Effect<Empty> alarm(DoorState state, CommandContext context) {
        return persist(leftOpen(state.getCloseBy())).done();
    }

    @Override
    protected DoorState opened(DoorState state, Opened event) {
        return state.toBuilder().setCloseBy(event.getCloseBy()).build();
    }

    @Override
    protected DoorState closed(DoorState state, Closed event) {
        return state.toBuilder().clearCloseBy().build();
    }

    @Override
    protected DoorState leftOpen(DoorState state, LeftOpen event) {
        return state.toBuilder().clearCloseBy().build();
    }
}
