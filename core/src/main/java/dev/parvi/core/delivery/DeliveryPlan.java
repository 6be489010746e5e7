package dev.parvi.core.delivery;

import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ErasedReply;
import dev.parvi.protobuf.PlannedStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compares what one delivery is about to do with the earlier deliveries of its event, and records it if it may take effect. Not thread-safe. */
final class DeliveryPlan {
    private final DeliveryContext context;
    private final ActionLog actions;
    private final RecordedAnswers answers;

    /** The keys under which commands of this delivery have got their outcomes. */
    private final Set<String> taken = new HashSet<>();

    /** The name of a receiver whose reply was erased, so that this delivery did not get it; otherwise an empty string. */
    private String erased = "";

    /** Whether an erased reply shows that an earlier delivery has handled the event. The recorded actions have then already taken effect. */
    private boolean wasHandled;

    private boolean hasExpired;

    DeliveryPlan(DeliveryContext context, ActionLog actions, RecordedAnswers answers) {
        this.context = context;
        this.actions = actions;
        this.answers = answers;
    }

    /** Returns whether the log has the intent's action, and the answers to queries and lists that the consumer got before it. */
    boolean contains(Intent intent) {
        return answers.unstored(intent.answersBefore()).isEmpty() && actions.contains(intent.action());
    }

    /**
     * Starts to record intents, and returns false if all of them must wait. A new action may be a changed version of a recorded action, and the work
     * would then be done twice. So a new action waits until this delivery has repeated all recorded actions. It also waits if the consumer has missed
     * a reply that was erased. Neither rule applies if an operator has forced the event.
     */
    boolean add(List<Intent> intents) {
        var mayAdd = mayAdd();
        if (isRepetition()
                && !unrecorded(intents.stream().map(Intent::action).toList()).isEmpty()) throw handledBefore();
        var possible = intents.stream()
                .filter(intent -> mayAdd || actions.contains(intent.action()))
                .toList();
        if (possible.isEmpty()) return false;
        var answersBefore =
                possible.stream().mapToInt(Intent::answersBefore).max().orElseThrow();
        actions.add(
                unrecorded(possible.stream().map(Intent::action).toList()),
                answers.unstored(answersBefore),
                intents.size() == 1 ? intents.get(0).carrier() : null);
        return true;
    }

    /** Returns whether the event has already had its effects, even if the log lacks the actions for them. */
    private boolean isRepetition() {
        return hasExpired || actions.startsAgain();
    }

    /** Records that an earlier delivery has handled the event, and that a reply which that delivery got has been removed since. */
    void onExpired() {
        hasExpired = true;
    }

    /** Returns whether an earlier delivery has recorded something that this one has not repeated yet. */
    boolean isRepeating() {
        return !missing().isEmpty();
    }

    private boolean mayAdd() {
        return context.isForced() || erased.isEmpty() && missing().isEmpty();
    }

    private List<PlannedStep> unrecorded(List<PlannedStep> own) {
        return own.stream().filter(action -> !actions.contains(action)).toList();
    }

    /** @param isRepeated whether an earlier delivery has recorded the command or query */
    void onOutcome(EntityCommand command, CommandOutcome outcome, boolean isRepeated) {
        if (command.hasFinalOutcome()) taken.add(command.idempotencyKey());
        var lost = ErasedReply.in(outcome);
        if (lost.isPresent()) erased = command.entity();
        // Several events may share a key that the consumer has chosen, so the erased reply may belong to another event.
        // Only a derived key proves that this event was handled.
        wasHandled |= lost.equals(Optional.of(ErasedReply.HANDLED))
                && isRepeated
                && context.hasDerivedKey(command)
                && !context.isForced();
    }

    boolean isTaken(String key) {
        return taken.contains(key);
    }

    /**
     * Returns whether the answers and the changes of timers of the completed delivery are recorded. Starts to record them if they are not. Throws if
     * they differ from an earlier delivery.
     */
    boolean isComplete() {
        var scheduled = context.scheduled();
        // A change of a timer may depend on a reply, and the reply may be removed before a later delivery. That
        // delivery could not compute the change again. The changes are therefore recorded if this delivery has got a
        // stored reply.
        var recordsChanges = !taken.isEmpty() && !scheduled.isEmpty();
        if (!context.isForced()
                && !wasHandled
                && answers.count() == 0
                && !recordsChanges
                && scheduled.actions(List.of()).isEmpty()) return true;
        if (!actions.isReady()) return false;
        var results = new ArrayList<>(answers.unstored(answers.count()));
        var added = unrecorded(scheduled.actions(actions.recorded()));
        if (wasHandled || hasExpired || actions.startsAgain() && !added.isEmpty()) throw handledBefore();
        if (!added.isEmpty() && !mayAdd()) throw differs(describe(added.get(0)));
        if (context.isForced()) missing().forEach(scheduled::withdraw);
        if (recordsChanges) results.addAll(scheduled.unrecorded(actions));
        if (added.isEmpty() && results.isEmpty()) return true;
        actions.add(added, results, null);
        return false;
    }

    /** Returns the exception that ends this delivery because it has an action that the earlier deliveries did not have. */
    RuntimeException differs(String added) {
        var missing = missing();
        return ended(added + (missing.isEmpty() ? "" : " instead of " + describe(missing.get(0))), "");
    }

    /** Returns the exception that ends this delivery because an earlier delivery has used the key of this command for a different command. */
    RuntimeException reusesKey(String command) {
        return ended(command, ", where the earlier one had another rpc or request");
    }

    /**
     * Returns the exception for a difference, which normally holds the event for an operator. If the event was handled and a reply was removed since,
     * the missing reply explains the difference, and the event counts as handled instead.
     */
    private RuntimeException ended(String added, String detail) {
        if (wasHandled || hasExpired) return handledBefore();
        var cause =
                erased.isEmpty() ? "" : " after a command to " + erased + ", whose reply was removed with that entity";
        return Withheld.differing("it has " + added + cause + detail);
    }

    HandledBefore handledBefore() {
        return new HandledBefore(context.scheduled().changesAsIn(actions));
    }

    private List<PlannedStep> missing() {
        return actions.missing(context.scheduled().actions(actions.recorded()));
    }

    private String describe(PlannedStep action) {
        if (action.getReceiver().equals(StepRun.RECEIVER))
            return "the step \"" + action.getName().substring(1) + "\""
                    + actions.otherKeyOf(action)
                            .map(key -> " that has begun with the key " + key)
                            .orElse("");
        return (action.getDigest().isEmpty() ? "a command" : "a scheduled " + action.getMethod()) + " for "
                + action.getReceiver();
    }
}
