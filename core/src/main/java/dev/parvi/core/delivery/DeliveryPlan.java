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
    private final StepLog steps;
    private final RecordedAnswers answers;

    /** The keys that commands of this delivery have their outcomes from. */
    private final Set<String> taken = new HashSet<>();

    /** A deleted entity whose reply the consumer did not get, or an empty string. */
    private String erased = "";

    /** Whether such a reply shows that an earlier delivery has handled the event, with the steps that are recorded. */
    private boolean wasHandled;

    private boolean hasExpired;

    DeliveryPlan(DeliveryContext context, StepLog steps, RecordedAnswers answers) {
        this.context = context;
        this.steps = steps;
        this.answers = answers;
    }

    /** Returns whether the intent and the answers before it are recorded. */
    boolean contains(Intent intent) {
        return answers.unstored(intent.answersBefore()).isEmpty() && steps.contains(intent.step());
    }

    /** Starts to record intents. Returns false if they must wait, because they may replace steps of an earlier delivery. */
    boolean add(List<Intent> intents) {
        var mayAdd = mayAdd();
        if (isRepetition()
                && !unrecorded(intents.stream().map(Intent::step).toList()).isEmpty()) throw handledBefore();
        var possible = intents.stream()
                .filter(intent -> mayAdd || steps.contains(intent.step()))
                .toList();
        if (possible.isEmpty()) return false;
        var answersBefore =
                possible.stream().mapToInt(Intent::answersBefore).max().orElseThrow();
        steps.add(
                unrecorded(possible.stream().map(Intent::step).toList()),
                answers.unstored(answersBefore),
                intents.size() == 1 ? intents.get(0).carrier() : null);
        return true;
    }

    /** Returns whether the event has had its effects, although its steps may not show it. */
    private boolean isRepetition() {
        return hasExpired || steps.startsAgain();
    }

    /** Records that the event was handled, and that a reply to it has expired since. */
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
        return own.stream().filter(step -> !steps.contains(step)).toList();
    }

    /** @param isRepeated whether an earlier delivery has recorded the command or query */
    void onOutcome(EntityCommand command, CommandOutcome outcome, boolean isRepeated) {
        if (command.hasFinalOutcome()) taken.add(command.idempotencyKey());
        var lost = ErasedReply.in(outcome);
        if (lost.isPresent()) erased = command.entity();
        // Several events may share a key that the consumer has chosen.
        wasHandled |= lost.equals(Optional.of(ErasedReply.HANDLED))
                && isRepeated
                && context.hasDerivedKey(command)
                && !context.isForced();
    }

    boolean isTaken(String key) {
        return taken.contains(key);
    }

    /** Returns whether the answers and the changes of timers of the completed delivery are recorded. Throws if they differ from earlier ones. */
    boolean isComplete() {
        var scheduled = context.scheduled();
        // A change may depend on a reply, which a later delivery may not get any more.
        var recordsChanges = !taken.isEmpty() && !scheduled.isEmpty();
        if (!context.isForced()
                && !wasHandled
                && answers.count() == 0
                && !recordsChanges
                && scheduled.steps(List.of()).isEmpty()) return true;
        if (!steps.isReady()) return false;
        var results = new ArrayList<>(answers.unstored(answers.count()));
        var added = unrecorded(scheduled.steps(steps.recorded()));
        if (wasHandled || hasExpired || steps.startsAgain() && !added.isEmpty()) throw handledBefore();
        if (!added.isEmpty() && !mayAdd()) throw differs(describe(added.get(0)));
        if (context.isForced()) missing().forEach(scheduled::withdraw);
        if (recordsChanges) results.addAll(scheduled.unrecorded(steps));
        if (added.isEmpty() && results.isEmpty()) return true;
        steps.add(added, results, null);
        return false;
    }

    /** Returns what ends a delivery that has something which the earlier ones did not have. */
    RuntimeException differs(String added) {
        var missing = missing();
        return ended(added + (missing.isEmpty() ? "" : " instead of " + describe(missing.get(0))), "");
    }

    /** Returns what ends a delivery whose command has the key of another one. */
    RuntimeException reusesKey(String command) {
        return ended(command, ", where the earlier one had another rpc or request");
    }

    /** An erased reply explains any difference, so the event needs no operator then. */
    private RuntimeException ended(String added, String detail) {
        if (wasHandled || hasExpired) return handledBefore();
        var cause =
                erased.isEmpty() ? "" : " after a command to " + erased + ", whose reply was removed with that entity";
        return Withheld.differing("it has " + added + cause + detail);
    }

    HandledBefore handledBefore() {
        return new HandledBefore(context.scheduled().changesAsIn(steps));
    }

    private List<PlannedStep> missing() {
        return steps.missing(context.scheduled().steps(steps.recorded()));
    }

    private String describe(PlannedStep step) {
        if (step.getReceiver().equals(StepRun.RECEIVER))
            return "the step \"" + step.getName().substring(1) + "\""
                    + steps.otherKeyOf(step)
                            .map(key -> " of an earlier release, which had the key " + key)
                            .orElse("");
        return (step.getDigest().isEmpty() ? "a command" : "a scheduled " + step.getMethod()) + " for "
                + step.getReceiver();
    }
}
