package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.NotServing;

/**
 * The command was not executed, because its entity is stopping or has stopped. The shard region finds the entity's next actor.
 *
 * <p>This type is the cause of a {@link NotServing}, because the kinds of outcomes are released API.
 */
final class EntityMoves extends RuntimeException {
    static final NotServing REFUSAL = new NotServing(EnvelopeSerializer.MOVING, new EntityMoves());

    private EntityMoves() {
        super(EnvelopeSerializer.MOVING, null, false, false);
    }

    static boolean isCauseOf(CommandOutcome outcome) {
        return outcome instanceof NotServing refusal && refusal.getCause() instanceof EntityMoves;
    }
}
