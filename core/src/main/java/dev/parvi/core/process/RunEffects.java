package dev.parvi.core.process;

import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.protobuf.UnsettledEffect;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * Tracks which effects a run has taken, kept or undone, and marks all others at its end. Each replay finds this out again, so only the marks are
 * stored. Not thread-safe.
 */
final class RunEffects {
    private static final String OWN_MARKER = "parvi: ";

    private final ProcessState state;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final ProcessKeys keys;
    private final BitSet settled = new BitSet();
    private OptionalInt failedUndo = OptionalInt.empty();

    RunEffects(ProcessKeys keys, FunctionGuard guard, CallJournal journal) {
        this.state = keys.state();
        this.guard = guard;
        this.journal = journal;
        this.keys = keys;
    }

    /** Returns whether a step has ended without an effect. A {@code StepFailed} says nothing about the attempts before it. */
    static boolean isRefused(ProcessCall step) {
        return step.getRejects()
                || !step.getRejection().getCode().isEmpty()
                        && !step.getRepeated()
                        && step.getAttempts() <= 1
                        && step.getTask().getBegun() <= 1;
    }

    /** Returns false for a task that has only waited. */
    static boolean hasBegun(ProcessCall step) {
        return !step.hasTask() || step.getTask().getBegun() > 0;
    }

    static boolean mayHaveEffect(ProcessCall step) {
        return hasBegun(step) && !isRefused(step);
    }

    static boolean isOwnMarker(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.MARKER && call.getName().startsWith(OWN_MARKER);
    }

    /** Returns false if an earlier release of Parvi has passed this place. The replay must then repeat its wrong answer. */
    boolean isCorrected(String subject, int place) {
        return journal.isAfter(OWN_MARKER + subject + " " + place);
    }

    void settle(int place) {
        settled.set(place);
    }

    void unsettle(int place) {
        settled.clear(place);
    }

    /** Runs the undo of a call. Returns false if an operator has left it out. Its failure must not become a failure of the function. */
    boolean undo(int place, BooleanSupplier code) {
        settled.clear(place);
        try {
            settled.set(place, code.getAsBoolean());
            return settled.get(place);
        } catch (Rejection | StepFailed failure) {
            guard.requireRunning();
            if (journal.part() > 0 || !isCorrected("undo", place)) throw failure;
            if (state.getInterventionsList().stream().anyMatch(each -> each.hasUndoOf() && each.getUndoOf() == place))
                return false;
            failedUndo = OptionalInt.of(place);
            throw guard.hold(journal.blame(
                    new Withheld(
                            HoldReason.COMPENSATION_FAILED,
                            describeUndo(place) + " has failed: " + failure.getMessage()),
                    journal.sourcesOf(failure)));
        }
    }

    /** Returns the place of the call whose undo holds the function. */
    OptionalInt failedUndo() {
        return failedUndo;
    }

    String describeUndo(int place) {
        return "the undo of " + Calls.describe(journal.calls().all().get(place));
    }

    /** Stores the marks before the end of the run. If a cancellation overtakes that end, the compensations may remove some again. */
    void markUnsettled() {
        if (!state.getJournaled()) return;
        var calls = List.copyOf(journal.calls().all());
        var results = new HashMap<String, ProcessCall>();
        for (var each : List.of(state.getSignalsList(), calls))
            for (var call : each)
                if (call.getKind() == ProcessCall.Kind.PROCESS && Calls.hasOutcome(call))
                    results.put(call.getName(), call);
        var hasChanged = false;
        for (var call : calls) {
            var effect = settled.get(call.getPlace()) ? Optional.<UnsettledEffect>empty() : effectOf(call, results);
            if (effect.isEmpty() && !call.hasUnsettled()) continue;
            var marked = call.toBuilder().clearUnsettled();
            effect.ifPresent(marked::setUnsettled);
            journal.calls().set(marked);
            hasChanged = true;
        }
        if (hasChanged) journal.write(ProcessWrite.newBuilder());
    }

    /** A command or fan-out stays open only if an operator has given it up. */
    private Optional<UnsettledEffect> effectOf(ProcessCall call, Map<String, ProcessCall> results) {
        if (call.getKind() == ProcessCall.Kind.STEP)
            return mayHaveEffect(call) ? effect(keys.ofStep(call), call.hasValue()) : Optional.empty();
        if (call.getAwaitsEnd() && call.hasValue()) {
            var result = results.get(Calls.receiverOf(call));
            return result == null || result.hasValue()
                    ? effect(Calls.receiverOf(call), result != null)
                    : Optional.empty();
        }
        if (!Calls.isOpen(call)) return Optional.empty();
        if (call.hasFanOut()) return effect("", false);
        return call.getNumber() > 0 ? effect(Calls.receiverOf(call), false) : Optional.empty();
    }

    private static Optional<UnsettledEffect> effect(String key, boolean hasSucceeded) {
        return Optional.of(UnsettledEffect.newBuilder()
                .setKey(key)
                .setSucceeded(hasSucceeded)
                .build());
    }
}
