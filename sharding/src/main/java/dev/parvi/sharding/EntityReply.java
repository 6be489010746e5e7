package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.outcomes.RetryPolicy;

/**
 * An outcome with the type and id of the entity that sent it, so that the receiver can check that the right entity replied.
 *
 * @param method the name of the rpc in the {@code .proto}
 * @param keepsOutcomes false if the node runs an earlier release, which does not store the rejections of consumers' commands
 */
record EntityReply(String type, String id, String method, CommandOutcome outcome, boolean keepsOutcomes) {
    EntityReply(String type, String id, String method, CommandOutcome outcome) {
        this(type, id, method, outcome, true);
    }

    /** Returns the outcome for the sender. A rejection that is not stored could be followed by the execution of the same command. */
    CommandOutcome outcomeOf(EntityCommand command) {
        var isPremature = !keepsOutcomes
                && command.origin().hasFinalOutcomes()
                && outcome instanceof Rejection rejection
                && RetryPolicy.of(command, rejection) == RetryPolicy.Verdict.FINAL
                && RetryPolicy.mayBeOvertaken(command, rejection);
        return isPremature
                ? new NotServing("the entity runs on an earlier release, which cannot store its rejection")
                : outcome;
    }
}
