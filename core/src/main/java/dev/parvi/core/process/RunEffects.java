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
 * Finds the <i>unsettled</i> effects of a run, which are reported to operators. An effect is settled when the function has received its result, has
 * explicitly kept it, or has undone it. At the end of the run, the calls of all other effects are marked as unsettled. Each replay finds the settled
 * effects again, so only the marks are stored. Not thread-safe.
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

    /**
     * Returns whether a step has certainly had no effect, because the other system has refused it. An attempt before the refusal may have had an
     * effect, so only a refusal in the first attempt counts.
     */
    static boolean isRefused(ProcessCall step) {
        return !step.getRejection().getCode().isEmpty()
                && !step.getRepeated()
                && step.getAttempts() <= 1
                && step.getTask().getBegun() <= 1;
    }

    /** Returns whether the code of a step may have run. That is false only for a task for which no attempt has begun. */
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

    /** Returns whether a call is the marker of {@link #recordStop}. No code repeats this call, so a replay counts it as met. */
    static boolean isStopMarker(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.SLEEP && call.getName().equals(STOP_MARKER);
    }

    /**
     * Records a marker if the function was stopped between two waits, after an effect that no compensation takes back. Later turns then still report
     * that effect. The marker is stored as a call of the kind {@code SLEEP}.
     */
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
     * Returns whether {@code Task.cancel} may return false, as it should for a task whose effect may remain. If so, records a marker, as a call of
     * the kind {@code SLEEP}. If an earlier turn has passed this point without the marker, {@code Task.cancel} returned true in that turn. The replay
     * must take the same path, so it must get true again.
     */
    boolean isCancelCorrected(int place) {
        return journal.isAfter(
                ProcessCall.Kind.SLEEP,
                OWN_MARKER + "cancel " + place,
                EarlierUses.countsInputs(state) && journal.isLive());
    }

    /**
     * Returns whether a failed undo holds the process, and records a marker if so. If an earlier turn has passed this point without the marker, the
     * function got the failure as an exception, and the replay must throw it again.
     *
     * <p>A recorded call that the replay has not repeated yet normally proves that an earlier turn has passed this point. For forced code it proves
     * nothing, because that code may leave out recorded calls. So forced code is held even without the marker, provided that
     * {@link EarlierUses#countsInputs} is true.
     */
    private boolean holdsForUndo(int place) {
        return journal.isAfter(OWN_MARKER + "undo " + place) || start.wasForced() && EarlierUses.countsInputs(state);
    }

    /** Marks the effect of a call as settled, unless its undo was abandoned. An abandoned undo may be half done. */
    void settle(int place) {
        settled.set(place, !abandonedUndos.get(place));
    }

    /** Notes that the current compensation need not be reported as unsettled. */
    void settlePart() {
        settledParts.set(journal.part());
    }

    void discardUnused(String signal) {
        discarded.add(signal);
    }

    /** Returns the names of the signals that the function has passed to {@code discardUnused}. They are not reported if they remain unused. */
    Set<String> discarded() {
        return discarded;
    }

    void unsettle(int place) {
        settled.clear(place);
    }

    /**
     * Runs the undo of a call. Returns false if the effect of the call may remain, for example because an operator has abandoned the undo. If the
     * undo fails, the process is normally held, so that the function cannot mistake the failure for its own.
     */
    boolean undo(int place, BooleanSupplier code) {
        settled.clear(place);
        if (journal.isUndoAbandoned(place)) replayAbandoned(place, code);
        else settled.set(place, journal.part() > 0 ? code.getAsBoolean() : undoInFunction(place, code));
        return settled.get(place);
    }

    /**
     * Registers an undo as a compensation. If an operator abandons it, the call that it undoes is reported as unsettled, so the compensation needs no
     * report of its own.
     */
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

    /**
     * Replays an undo that an operator has abandoned, because the replay must repeat its recorded calls. The function then continues, no matter where
     * the undo has stopped.
     */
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

    /**
     * Marks the calls whose effects are unsettled, and stores the marks before the end of the run. A cancellation may still arrive between the marks
     * and the end. The compensations then run and may settle a marked effect, so this method also removes marks.
     */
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

    /**
     * Returns the reports of abandoned and dropped compensations, by the names of their markers. The report of an unsettled effect is normally stored
     * on its call. But the journal does not show which call a compensation was meant to take back, so each of these reports gets a marker of its own.
     */
    private Map<String, UnsettledEffect> owedCompensations(List<ProcessCall> calls) {
        var owed = new LinkedHashMap<String, UnsettledEffect>();
        // Forced code may leave out the rejected call at which a compensation has failed. If the compensation makes no
        // later call instead, it returns without having done its work, so it stays unsettled.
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

    /**
     * Settles each step whose successful undo is in the journal, but was not repeated by this replay. After an operator has forced or abandoned code,
     * the replay may reach neither the step nor its undo. So the two are matched here: the input of an undo is the key of its step.
     */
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

    /**
     * Returns the effect that an unsettled call may have had. A command or fan-out is normally settled, because the function gets its outcome. It is
     * unsettled if an operator has given it up, or has accepted code that leaves it out.
     */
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

    /**
     * Returns whether a call is a command that may have been sent, and not a query. Normally a number distinguishes a command from a query. A command
     * of a turn without a journal has no number, so its method is looked up instead.
     */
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
