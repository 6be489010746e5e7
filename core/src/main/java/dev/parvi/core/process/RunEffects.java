package dev.parvi.core.process;

import static dev.parvi.process.journal.Calls.OWN_MARKER;

import com.google.protobuf.ByteString;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.protobuf.UnsettledEffect;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Tracks which effects a run has taken, kept or undone, and marks all others at its end. Each replay finds this out again, so only the marks are
 * stored. Not thread-safe.
 */
final class RunEffects {

    private static final String STOP_MARKER = OWN_MARKER + "stop";

    private final ProcessState state;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final ProcessKeys keys;
    private final TurnRunner.Start start;
    private final BitSet settled = new BitSet();
    private final BitSet settledParts = new BitSet();
    private final BitSet abandonedUndos = new BitSet();
    private final Set<String> discarded = new TreeSet<>();
    private OptionalInt failedUndo = OptionalInt.empty();

    RunEffects(TurnRunner.Start start, ProcessKeys keys, FunctionGuard guard, CallJournal journal) {
        this.start = start;
        this.state = keys.state();
        this.guard = guard;
        this.journal = journal;
        this.keys = keys;
    }

    /** Returns whether a step has ended without an effect. A refusal says nothing about the attempts before it. */
    static boolean isRefused(ProcessCall step) {
        return !step.getRejection().getCode().isEmpty()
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
        return (call.getKind() == ProcessCall.Kind.MARKER || call.getKind() == ProcessCall.Kind.SLEEP)
                && call.getName().startsWith(OWN_MARKER);
    }

    /** No code repeats this call, so a replay counts it as met. */
    static boolean isStopMarker(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.SLEEP && call.getName().equals(STOP_MARKER);
    }

    /** Records that the function has stopped after an effect that nothing takes back. The stored form of this marker is a sleep. */
    void recordStop() {
        var calls = journal.calls();
        if (!state.hasFailure()
                && !ProcessEngine.of(state).isEarlier()
                && !journal.compensations().uncovered(calls.all()).isEmpty())
            calls.add(Calls.of(ProcessCall.Kind.SLEEP, STOP_MARKER)
                    .setValue(ByteString.EMPTY)
                    .setTimeMillis(start.millis()));
    }

    /**
     * Returns false if the journal has passed this place without the marker. The function has got a wrong answer there, which the replay must repeat.
     * The stored form of this marker is a sleep.
     */
    boolean isCancelCorrected(int place) {
        return journal.isAfter(
                ProcessCall.Kind.SLEEP,
                OWN_MARKER + "cancel " + place,
                EarlierUses.countsInputs(state) && journal.isLive());
    }

    /**
     * Returns false if the journal has passed this place without the marker, because the function has then got the failure. Forced code leaves out
     * recorded calls, so these do not show that.
     */
    private boolean holdsForUndo(int place) {
        return journal.isAfter(OWN_MARKER + "undo " + place) || start.wasForced() && EarlierUses.countsInputs(state);
    }

    /** An abandoned undo may be half done, so its effect stays unsettled. */
    void settle(int place) {
        settled.set(place, !abandonedUndos.get(place));
    }

    /** Notes that the current compensation has left nothing unreported. */
    void settlePart() {
        settledParts.set(journal.part());
    }

    void discardUnused(String signal) {
        discarded.add(signal);
    }

    /** Returns the rpcs of the signals that need no report. */
    Set<String> discarded() {
        return discarded;
    }

    void unsettle(int place) {
        settled.clear(place);
    }

    /** Runs the undo of a call. Returns false if an operator has left it out. Its failure must not become a failure of the function. */
    boolean undo(int place, BooleanSupplier code) {
        settled.clear(place);
        if (journal.isUndoAbandoned(place)) replayAbandoned(place, code);
        else settled.set(place, journal.part() > 0 ? code.getAsBoolean() : undoInFunction(place, code));
        return settled.get(place);
    }

    /** Registers an undo as a compensation. If that is abandoned, its call is reported. */
    void undoOnFailure(Runnable undo) {
        journal.compensations().addUndo(() -> {
            settlePart();
            undo.run();
        });
    }

    private boolean undoInFunction(int place, BooleanSupplier code) {
        try {
            return journal.inUndo(place, code);
        } catch (RuntimeException thrown) {
            guard.requireRunning();
            var failure = Failures.cause(thrown);
            if (!(failure instanceof Rejection || failure instanceof StepFailed))
                throw ofUndo(place, guard.hold(failure));
            if (!holdsForUndo(place)) throw thrown;
            var hold = new Withheld(
                    HoldReason.COMPENSATION_FAILED, describeUndo(place) + " has failed: " + failure.getMessage());
            throw ofUndo(place, guard.hold(journal.blame(hold, journal.sourcesOf(failure))));

        } catch (Stop stopped) {
            throw ofUndo(place, stopped);
        }
    }

    private Stop ofUndo(int place, Stop stop) {
        if (isFailure(stop) && failedUndo.isEmpty()) failedUndo = OptionalInt.of(place);
        return stop;
    }

    private static boolean isFailure(Stop stop) {
        var cause = stop.getCause();
        return stop.kind == Stop.Kind.HELD && cause != null && Withheld.reasonOf(cause) != HoldReason.CODE_DIFFERS;
    }

    /** Meets the calls that the undo had made, and lets the function go on from wherever it has stopped. */
    private void replayAbandoned(int place, BooleanSupplier code) {
        if (abandonedUndos.get(place) || journal.part() > 0) return;
        abandonedUndos.set(place);
        try {
            var unused = journal.inUndo(place, code);
        } catch (RuntimeException | Stop ended) {
            var stop = guard.takeStop();
            if (stop != null && stop.kind != Stop.Kind.PART && !isFailure(stop))
                throw guard.stop(stop.kind, stop.getCause());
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
        journal.beginSettlement();
        if (ProcessEngine.of(state).isEarlier()) return;
        var calls = List.copyOf(journal.calls().all());
        var results = new HashMap<String, ProcessCall>();
        for (var each : List.of(state.getSignalsList(), calls))
            for (var call : each)
                if (call.getKind() == ProcessCall.Kind.PROCESS && Calls.hasOutcome(call))
                    results.put(call.getName(), call);
        var owed = journal.part() > 0 ? owedCompensations(calls) : new HashMap<String, UnsettledEffect>();
        if (start.isOverridden()) settleUndoneSteps(calls);
        var uncovered = journal.compensations().uncovered(calls);
        uncovered.forEach(settled::clear);
        var unmet = journal.calls().outstanding().map(ProcessCall::getPlace).collect(Collectors.toSet());
        var hasChanged = !owed.isEmpty();
        for (var call : calls) {
            var effect = isOwnMarker(call)
                    ? Optional.ofNullable(owed.remove(call.getName()))
                    : settled.get(call.getPlace()) ? Optional.<UnsettledEffect>empty() : effectOf(call, results);
            if (isSignal(call)
                    && !discarded.contains(Calls.signalOf(call))
                    && (start.wasForced() && unmet.contains(call.getPlace()) || uncovered.contains(call.getPlace())))
                effect = Optional.of(Unsettled.ofSignal(call));
            if (effect.isEmpty() && !call.hasUnsettled()) continue;
            var marked = call.toBuilder().clearUnsettled();
            effect.ifPresent(marked::setUnsettled);
            journal.calls().set(marked);
            hasChanged = true;
        }
        owed.forEach((name, effect) -> journal.add(journal.call(ProcessCall.Kind.MARKER, name)
                .setValue(ByteString.EMPTY)
                .setUnsettled(effect)));
        if (hasChanged) journal.write(ProcessWrite.newBuilder());
    }

    static boolean isSignal(ProcessCall call) {
        return call.hasValue()
                && (call.getKind() == ProcessCall.Kind.SIGNAL
                        || !call.getSignal().isEmpty());
    }

    /** No call says what a compensation was meant to take back, so a marker carries its report. Returns the reports by the names of their markers. */
    private Map<String, UnsettledEffect> owedCompensations(List<ProcessCall> calls) {
        var owed = new LinkedHashMap<String, UnsettledEffect>();
        // Forced code may leave out the call at which a compensation has failed, and make no other one in its place.
        journal.calls()
                .outstanding()
                .filter(call -> call.getCompensates() && call.hasRejection() && isLastOfPart(call, calls))
                .forEach(call -> settledParts.clear(call.getPart()));
        for (var part = settledParts.nextClearBit(1); part < journal.part(); part = settledParts.nextClearBit(part + 1))
            owed.put(OWN_MARKER + "compensation " + part, workBehind("the abandoned compensation " + part));
        var dropped = journal.compensations().dropped(calls, state.getFailure());
        dropped.undos().forEach(settled::clear);
        for (var each : dropped.others()) owed.put(OWN_MARKER + "dropped " + owed.size(), workBehind(each));
        return owed;
    }

    private static boolean isLastOfPart(ProcessCall call, List<ProcessCall> calls) {
        return calls.subList(call.getPlace() + 1, calls.size()).stream()
                .noneMatch(later -> later.getPart() == call.getPart() && !later.getOptional());
    }

    private static UnsettledEffect workBehind(String compensation) {
        return UnsettledEffect.newBuilder()
                .setWhat("the work behind " + compensation)
                .build();
    }

    /** Overridden code may get neither to a step nor to its recorded undo. The input of an undo is the key of its step. */
    private void settleUndoneSteps(List<ProcessCall> calls) {
        var undos = new HashMap<ByteString, Integer>();
        journal.calls()
                .outstanding()
                .filter(call -> call.hasValue() && call.getName().startsWith(ProcessSteps.UNDO))
                .forEach(undo -> undos.put(undo.getDigest(), undo.getPlace()));
        for (var step : calls) {
            if (step.getKind() != ProcessCall.Kind.STEP || settled.get(step.getPlace())) continue;
            var undo = undos.get(ResultValues.digestOf(keys.ofStep(step)));
            if (undo == null) continue;
            settled.set(step.getPlace());
            settled.set(undo);
        }
    }

    /** The function gets the outcome of each command and fan-out, unless an operator has given it up, or has accepted code that leaves it out. */
    private Optional<UnsettledEffect> effectOf(ProcessCall call, Map<String, ProcessCall> results) {
        if (call.getKind() == ProcessCall.Kind.STEP)
            return mayHaveEffect(call) ? effect(keys.ofStep(call), call.hasValue()) : Optional.empty();
        if (call.getAwaitsEnd() && call.hasValue()) {
            var result = results.get(Calls.receiverOf(call));
            return result == null || result.hasValue()
                    ? effect(Calls.receiverOf(call), result != null)
                    : Optional.empty();
        }
        if (call.getKind() == ProcessCall.Kind.FAN_OUT) return effect("", call.hasValue());
        return isSent(call) && !call.hasRejection()
                ? effect(Calls.receiverOf(call), call.hasValue())
                : Optional.empty();
    }

    /** Returns false for a query. The earlier form has given its commands no numbers. */
    private boolean isSent(ProcessCall call) {
        if (call.getNumber() > 0) return true;
        if (call.getKind() != ProcessCall.Kind.COMMAND || !keys.areEarlier() || !call.hasValue() || !call.getOptional())
            return false;
        var type = start.host().type(EntityName.parse(Calls.receiverOf(call)).type());
        var method = type == null ? null : type.method(Calls.rpcOf(call));
        return method == null || !method.isQuery();
    }

    private static Optional<UnsettledEffect> effect(String key, boolean hasSucceeded) {
        return Optional.of(UnsettledEffect.newBuilder()
                .setKey(key)
                .setSucceeded(hasSucceeded)
                .build());
    }
}
