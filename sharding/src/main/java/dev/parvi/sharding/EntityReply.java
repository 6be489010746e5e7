package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;

/**
 * An outcome with the type and id of the entity that sent it, so that the receiver can check that the right entity replied.
 *
 * @param method the name of the rpc in the {@code .proto}
 * @param node the address of the sender if it is another node and accepts a {@link CallBatch}; otherwise empty
 */
record EntityReply(String type, String id, String method, CommandOutcome outcome, String node) {
    EntityReply(String type, String id, String method, CommandOutcome outcome) {
        this(type, id, method, outcome, "");
    }

    static EntityReply to(EntityCommand command, CommandOutcome outcome) {
        return new EntityReply(
                command.type().name(), command.id(), command.method().name(), outcome);
    }
}
