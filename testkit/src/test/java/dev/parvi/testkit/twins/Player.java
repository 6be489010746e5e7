package dev.parvi.testkit.twins;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.NoteEffect;
import dev.parvi.entity.ReadEffect;

final class Player extends PlayerEntity {
    @Override
    protected NoteEffect<Walk> move(PlayerState state, Step step, CommandContext context) {
        var steps = memory(context).map(Walk::getSteps).orElse(0);
        var walk = Walk.newBuilder()
                .setX(step.getX())
                .setSteps(steps + 1)
                .setTrail(step.getTrail())
                .build();
        if (steps % 10 != 0 || step.getIsSneaking()) return remember(walk).thenReply(after -> walk);
        var idleAt = Timestamp.newBuilder()
                .setSeconds(context.time().getEpochSecond() + 60)
                .build();
        return remember(walk).persist(saved(step.getX(), idleAt)).thenReply(after -> walk);
    }

    @Override
    protected Effect<Empty> quit(PlayerState state, Empty command, CommandContext context) {
        return persist(left()).thenForget().done();
    }

    @Override
    protected Effect<Empty> alarm(PlayerState state, CommandContext context) {
        var x = memory(context).map(Walk::getX).orElse(state.getX());
        return persist(saved(x, state.getIdleAt()), left()).done();
    }

    @Override
    protected ReadEffect<Walk> get(PlayerState state, Empty query, CommandContext context) {
        return reply(memory(context).orElse(Walk.newBuilder().setX(state.getX()).build()));
    }

    @Override
    protected PlayerState saved(PlayerState state, PlayerState event) {
        if (event.getX() < 0) throw new IllegalArgumentException("outside of the world");
        return event;
    }

    @Override
    protected PlayerState left(PlayerState state, Empty event) {
        return state.toBuilder().clearIdleAt().build();
    }

    static Step step(int x) {
        return Step.newBuilder().setX(x).build();
    }
}
