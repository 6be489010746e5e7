package dev.parvi.sharding;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.OutcomeUnknown;

/**
 * An outcome with the type and id of the entity that sent it, so that the receiver can check that the right entity replied.
 *
 * @param method the name of the rpc in the {@code .proto}
 * @param keepsOutcomes false if the node runs an earlier release, which does not store the outcomes of consumers' commands without events
 * @param node the address of the sender if it is another node and accepts a {@link CallBatch}; otherwise empty
 */
record EntityReply(String type, String id, String method, CommandOutcome outcome, boolean keepsOutcomes, String node) {
    EntityReply(String type, String id, String method, CommandOutcome outcome) {
        this(type, id, method, outcome, true, "");
    }

    static EntityReply to(EntityCommand command, CommandOutcome outcome) {
        return new EntityReply(
                command.type().name(), command.id(), command.method().name(), outcome);
    }

    /**
     * Returns the outcome for the sender. An outcome that is not stored could be followed by the execution of the same command. Whether an earlier
     * release has stored a reply shows at the next attempt.
     */
    CommandOutcome outcomeOf(EntityCommand command) {
        if (keepsOutcomes
                || !command.origin().hasFinalOutcomes()
                || command.method().isQuery()) return outcome;
        var isPremature = outcome.fold(
                completed -> !completed.replayed(),
                rejection -> RetryPolicy.of(command, rejection) == RetryPolicy.Verdict.FINAL
                        && RetryPolicy.mayBeOvertaken(command, rejection),
                notServing -> false,
                unknown -> false);
        return isPremature
                ? new OutcomeUnknown("the entity runs on an earlier release, which stores only outcomes with events")
                : outcome;
    }
}
