package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.util.StoredShape;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Cancellation;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessCallOrBuilder;
import dev.parvi.protobuf.ProcessFailure;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessWait;
import dev.parvi.protobuf.ProcessWrite;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the calls of a turn with the recorded ones. Decides for each whether it is replayed, takes effect, or stops the function. Not thread-safe.
 *
 * <p>Its state has three independent parts: the {@link Stage} of the turn, the {@link Code} that runs, and the {@link Order} of its calls. Together
 * with the stored state, they give the {@link Mode}, which says what a call may do. A violation of the following invariants is a bug in Parvi, and
 * holds the process:
 *
 * <ol>
 *   <li>A new effect begins only in the mode {@code LIVE}, and only after all recorded calls, unless an operator has forced the code.
 *   <li>A command gets a key only if it may be sent.
 *   <li>The function fails once, and its compensations begin after that.
 *   <li>A run ends only after its unsettled effects are marked. The last write of a run stores calls without their data, so that write must not
 *       contain a marked call.
 *   <li>Nothing is written after the end of the turn.
 *   <li>Groups of calls are not nested.
 * </ol>
 */
final class CallJournal {
    /** The maximum size of a stored value, such as a reply. Its record must fit into a message between nodes, and into one append to the store. */
    static final int VALUE_BYTES_MAX = 448 << 10;

    private static final int CALLS_MAX = 10_000;
    private static final int BYTES_MAX = 1 << 20;

    /** Compensations have larger limits, because they must be able to undo all that the function has done. */
    private static final int FOR_COMPENSATIONS = 3;

    private static final String MAY_BE_OTHER_WAIT =
            ", so a release may have added, removed or moved a wait; if only its time has changed, --force keeps the recorded deadline";

    private final TurnRunner.Start start;
    private final ProcessState state;
    private final FunctionGuard guard;
    private final TurnEffects effects;
    private final CallList calls;
    private final Compensations compensations;
    private final ChangedWaits changedWaits;
    private final ProcessRecord.Builder unstored = ProcessRecord.newBuilder();
    private final ProcessWrite.Builder next = ProcessWrite.newBuilder().setNextTurn(true);

    /** For each rejection or step failure that was thrown to the function, the places (journal indexes) of the calls that caused it. */
    private final Map<Throwable, List<Integer>> sources = new IdentityHashMap<>(2);

    private final Map<String, Boolean> markers = new HashMap<>();
    private final CustomStatus status = new CustomStatus();

    /** Counts the calls of the function, or of all compensations together. The limits of a run apply to this count. */
    private final Usage passed = new Usage();

    /** Counts the calls that have ended in this turn. The count decides when the turn is full. */
    private final Usage added = new Usage();

    private Stage stage = Stage.FUNCTION;
    private Code code = Code.FUNCTION;
    private Order order = Order.FIXED;
    private CallList visits;
    private int commands;
    private volatile long nowMillis;

    /**
     * The number of calls that the code has repeated or added, not counting markers.
     */
    private int madeCalls;

    /** How far the turn has got. It only moves forward, and may skip stages. */
    private enum Stage {
        FUNCTION,
        /**
         * The function still runs, but {@code isAfter} has assumed that an earlier turn reached a later wait, and was cancelled there. The function
         * must therefore not complete, even if it returns.
         */
        FUNCTION_BEFORE_CANCELLED_WAIT,
        /** The function has failed. */
        COMPENSATIONS,
        /** All code has run, and the unsettled effects are being marked. */
        SETTLEMENT,
        /** The last write of the turn has begun. */
        OVER
    }

    /** What the running code may do with a call that has no recorded outcome. */
    private enum Mode {
        /** The code completes open calls, and begins new calls. */
        LIVE,
        /** The code completes open calls, and is stopped before its first new call. */
        CANCELLED,
        /** The code has failed in an earlier turn, or an operator has abandoned it. It only repeats its recorded calls. */
        CLOSED
    }

    /**
     * The code that runs.
     *
     * @param part 0 for the function, and from 1 on for the compensations
     * @param undoOf if the function is running the undo of a call, the place of that call
     * @param undoesChild whether the function is undoing a child process. Such an undo has the rules and the keys of a compensation
     */
    private record Code(int part, OptionalInt undoOf, boolean undoesChild) {
        static final Code FUNCTION = ofPart(0);

        static Code ofPart(int part) {
            return new Code(part, OptionalInt.empty(), false);
        }
    }

    /** In which order a replay must make the calls. */
    private sealed interface Order {
        Order FIXED = new Fixed();

        record Fixed() implements Order {}

        /**
         * The calls of {@code all}, or the visits of a fan-out, may have any order. All of them are recorded with the same {@code position}: the
         * numbers of compensations at the start of the group.
         */
        record Group(Compensations.Position position, boolean areVisits) implements Order {}
    }

    private static final class Usage {
        int calls;
        int bytes;

        void add(int size) {
            calls++;
            bytes += size;
        }

        void clear() {
            calls = 0;
            bytes = 0;
        }
    }

    private static final class CustomStatus {
        @Nullable
        ByteString current;

        @Nullable
        ByteString stored;

        void addIfChanged(ProcessRecord.Builder record) {
            if (current == null || current.equals(stored)) return;
            record.setCustomStatus(current);
            stored = current;
        }
    }

    CallJournal(TurnRunner.Start start, FunctionGuard guard, TurnEffects effects) {
        this.start = start;
        this.state = start.state();
        this.guard = guard;
        this.effects = effects;
        this.calls = new CallList(state.getCallsList());
        this.visits = new CallList(state.getVisitsList());
        this.changedWaits = new ChangedWaits(calls.all(), start.wasForced());
        this.commands = state.getCommands();
        this.compensations = new Compensations(start.isOverridden());
        compensations.onStop(isAbandoned());
        if (state.hasCustomStatus()) status.stored = state.getCustomStatus();
        if (start.isForced() && state.getHold().getReason() == HoldReason.CODE_DIFFERS)
            unstored.getInterventionBuilder()
                    .setKind(ProcessIntervention.Kind.FORCED)
                    .setPlace(state.getCallsCount())
                    .setTimeMillis(start.host().tick().millis());
    }

    private void require(boolean invariant, String violation) {
        if (!invariant)
            throw guard.hold(new IllegalStateException(
                    "a bug in Parvi: " + violation + " (" + stage + ", " + mode() + ", " + code + ")"));
    }

    private void moveTo(Stage later) {
        require(stage.compareTo(later) < 0, "the turn goes back to an earlier stage");
        stage = later;
    }

    /** Returns what the running code may do. A fan-out counts as one call, so a cancellation does not end it between two visits. */
    private Mode mode() {
        if (hasFailed() || isAbandoned() || isInAbandonedUndo()) return Mode.CLOSED;
        return isCancelled() && !isVisiting() ? Mode.CANCELLED : Mode.LIVE;
    }

    /** Builds the record for a call that the running code makes, without adding the record to the journal. */
    ProcessCall.Builder call(Kind kind, String name) {
        var call = Calls.of(kind, name).setCompensates(part() > 0);
        if (ProcessEngine.of(state).isEarlier()) return call;
        call.setPart(part()).setOrdered(order instanceof Order.Fixed).setUndoesChild(code.undoesChild);
        if (part() > 0) return call;
        var position = position();
        if (position.sinceLastCall > 0) call.setWithUndo(false);
        return call.setCompensations(position.total).setRegistered(position.sinceLastCall);
    }

    private Compensations.Position position() {
        return order instanceof Order.Group group ? group.position : compensations.position();
    }

    private boolean isVisiting() {
        return order instanceof Order.Group group && group.areVisits;
    }

    /**
     * Returns the record of a call that the code repeats, or null if the call is new. The record may still be open, without an outcome. Throws if the
     * code differs from the journal.
     */
    @Nullable
    ProcessCall repeat(ProcessCall.Builder asked) {
        var call = list().find(asked.build());
        if (call == null) return null;
        // After an operator has abandoned a part, later turns accept its calls in any order. This turn must do the
        // same. Otherwise it would stop earlier than those turns, and register fewer compensations.
        if (!start.wasForced() && !isAbandoned() && ProcessEngine.of(state).hasJournal() && !list().isNext(call))
            throw guard.differ("it leaves out " + Calls.describe(Objects.requireNonNull(list().firstUnmet()))
                    + ", or has its calls in another order");
        var difference = differenceOf(call, asked);
        if (!difference.isEmpty() && !start.isForced() && !isAbandoned()) throw guard.differ(difference);
        onMade(call.getPlace(), asked);
        if (!EarlierUses.countsInputs(state) && !start.wasForced() && !isVisiting() && difference.isEmpty())
            CallDifferences.doubt(calls.all(), call, asked)
                    .ifPresent(start.host().observer()::onAdvice);
        list().meet(call);
        if (!difference.isEmpty()) call = list().set(CallDifferences.accept(call, asked));
        if (!Calls.isOpen(call) || call.getKind() == Kind.STEP && call.hasTask()) pass(call);
        return call;
    }

    private String differenceOf(ProcessCall recorded, ProcessCall.Builder asked) {
        if (!recorded.getDigest().isEmpty() && !recorded.getDigest().equals(asked.getDigest())) {
            var change = ChangedWaits.describe(recorded, asked);
            if (!guard.uncatchable(() -> changedWaits.isSame(recorded, asked))) return change + MAY_BE_OTHER_WAIT;
            // A rehearsal (a replay without effects) treats the current wait as cancelled. So a cancelled call here may
            // be a wait that is still under way.
            if (effects.isRehearsal() && recorded.getCancelled())
                start.host().observer().onAdvice(change + "; waits that have begun keep their deadlines");
        }
        return CallDifferences.describe(recorded, asked, start.wasForced());
    }

    private void onMade(int place, ProcessCall.Builder call) {
        if (call.getKind() == Kind.MARKER) return;
        madeCalls++;
        if (!isVisiting() && part() == 0) compensations.onCall(place, call, position());
    }

    private void pass(ProcessCall call) {
        if (call.getKind() == Kind.MARKER || isVisiting()) return;
        nowMillis = Math.max(nowMillis, call.getTimeMillis());
        if (isJoin(call)) return;
        passed.add(call.getName().length()
                + call.getValue().size()
                + call.getRejection().getSerializedSize());
    }

    /** Returns whether a wait only waits until steps have ended. Such a wait counts as part of those steps, not as a call of its own. */
    static boolean isJoin(ProcessCallOrBuilder call) {
        return call.hasJoin() && call.getJoin().getMode() == ProcessJoin.Mode.ALL;
    }

    /**
     * Throws unless a new call may take effect, or a new wait may begin. The wait for a started child may begin, even after a cancellation or
     * at the limit of calls.
     */
    void begin(ProcessCall.Builder call) {
        begin(call, isJoin(call));
    }

    /**
     * Throws unless a new query or list may be read. A cancelled function normally begins no new call, but there are two exceptions for reads. Code
     * that an operator has forced may need a new query to reach the recorded calls and register their compensations. {@link Cancellation#allowsReads}
     * is the other exception.
     */
    void beginRead(ProcessCall.Builder call) {
        begin(call, mode() == Mode.CANCELLED && (lacksCallsOfFunction() || Cancellation.allowsReads(state)));
    }

    private void begin(ProcessCall.Builder call, boolean passesCancellation) {
        var isChild = call.getKind() == Kind.PROCESS;
        var mode = isChild ? Mode.LIVE : mode();
        if (mode == Mode.CLOSED) throw endBefore(call);
        requireMet(Calls.describe(call.build()));
        if (mode == Mode.CANCELLED && !passesCancellation) throw endBefore(call);
        var factor = part() > 0 ? FOR_COMPENSATIONS : 1;
        if (!isChild && (passed.calls >= factor * CALLS_MAX && !isJoin(call) || passed.bytes >= factor * BYTES_MAX))
            throw guard.hold(new Withheld(
                    HoldReason.LIMIT_REACHED,
                    "a process may have 10,000 calls, and 1 MiB with their replies; use forEach or continueWith"));
        if (effects.isRehearsal()) throw endPart();
    }

    private Stop endBefore(ProcessCall.Builder call) {
        if (code.equals(Code.FUNCTION) && (isAbandoned() || Cancellation.followsHold(state)))
            compensations.onStop(!Compensations.isWait(call));
        return endPart();
    }

    /**
     * Returns whether the process may wait for a child that it has started. Even an abandoned part waits, because the wait passes the cancellation on
     * to the child.
     */
    boolean mayAwaitChild() {
        return !hasFailed() && !isInAbandonedUndo() && !effects.isRehearsal();
    }

    /** Returns whether an open call gets a further attempt. */
    boolean mayResume() {
        return mode() != Mode.CLOSED && !effects.isRehearsal();
    }

    /** Returns whether the function sees a cancellation. Compensations and the undo of a child never see it. */
    boolean isCancelled() {
        return !isCompensating() && Cancellation.isSeen(state);
    }

    private boolean hasFailed() {
        return part() == 0 && state.hasFailure();
    }

    private boolean isInAbandonedUndo() {
        return code.undoOf.isPresent() && isUndoAbandoned(code.undoOf.getAsInt());
    }

    boolean isUndoAbandoned(int place) {
        return state.getInterventionsList().stream().anyMatch(each -> each.hasUndoOf() && each.getUndoOf() == place);
    }

    /**
     * Ends an abandoned undo after its last recorded call. A release may have repaired the undo since. The repaired undo would go on, and mistake the
     * later recorded calls of the function for its own.
     */
    void endAbandonedUndo() {
        if (code.undoOf.isEmpty()) return;
        var next = calls.firstUnmet();
        for (var each : state.getInterventionsList())
            if (each.hasUndoOf()
                    && each.getUndoOf() == code.undoOf.getAsInt()
                    && (next == null || next.getPlace() >= each.getPlace() + (next.getCancelled() ? 1 : 0)))
                throw endPart();
    }

    /** Runs an undo within the function. If an operator has abandoned it, it only repeats its recorded calls. */
    boolean inUndo(int place, BooleanSupplier undo) {
        return within(new Code(part(), OptionalInt.of(place), code.undoesChild), undo);
    }

    boolean undoChild(BooleanSupplier undo) {
        return within(new Code(part(), code.undoOf, part() == 0), undo);
    }

    private boolean within(Code inner, BooleanSupplier undo) {
        var outer = code;
        code = inner;
        try {
            return undo.getAsBoolean();
        } finally {
            // The thread of an endless undo may return after another thread has begun the compensations.
            if (code.equals(inner)) code = outer;
        }
    }

    boolean isAbandoned() {
        return state.getInterventionsList().stream().anyMatch(each -> each.hasPart() && each.getPart() == part());
    }

    /** Returns whether an earlier turn, perhaps with other code, may already have passed the point that the function has reached. */
    private boolean isReplaying() {
        if (calls.firstUnmet() != null || mode() == Mode.CLOSED || state.hasWait()) return true;
        // A process that has begun without a journal may not have recorded a wait that was cancelled. An earlier turn
        // may therefore have passed this point and reached such a wait without leaving a call. So the function counts
        // as replaying.
        var assumesWait = isCancelled() && ProcessEngine.ofKeys(state).isEarlier();
        if (assumesWait && stage == Stage.FUNCTION) moveTo(Stage.FUNCTION_BEFORE_CANCELLED_WAIT);
        return assumesWait;
    }

    /**
     * Implements {@code process.isAfter}. Returns false if an earlier turn has passed this point of the code without recording the marker. Otherwise
     * records the marker, and returns true.
     */
    boolean isAfter(String change) {
        return isAfter(Kind.MARKER, change, false);
    }

    /** @param isNew whether the code is known to be here for the first time, although recorded calls follow */
    boolean isAfter(Kind kind, String change, boolean isNew) {
        return markers.computeIfAbsent(change, first -> {
            var marker = call(kind, change);
            if (repeat(marker) != null) return true;
            if (!isNew && isReplaying() || !guard.guarded(() -> effects.isAfter(change))) return false;
            add(marker.setValue(ByteString.EMPTY));
            return true;
        });
    }

    /** Returns whether the compensations follow even if the function returns. */
    boolean mustNotComplete() {
        return mode() == Mode.CLOSED || stage == Stage.FUNCTION_BEFORE_CANCELLED_WAIT;
    }

    /**
     * Throws if the replay has not met all recorded calls, unless an operator forces the code.
     *
     * @param what describes the call that the code makes instead of the recorded call, or is empty
     */
    void requireMet(String what) {
        var missing = list().firstUnmet();
        if (missing == null || start.isForced()) return;
        var recorded = Calls.describe(missing);
        if (missing.getCompensates() && isCancelled() && !what.isEmpty()) return;
        throw guard.differ(
                recorded.equals(what)
                        ? "it has " + what + " with another " + (missing.getKind() == Kind.STEP ? "input" : "request")
                        : what.isEmpty() ? "it leaves out " + recorded : "it has " + what + " instead of " + recorded);
    }

    /** Adds a call that has no outcome yet, before its effect begins. */
    ProcessCall open(ProcessCall.Builder call) {
        if (call.getKind() == Kind.STEP || call.getKind() == Kind.FAN_OUT) requireLive();
        onMade(list().all().size(), call);
        return list().add(call.setTimeMillis(start.millis()));
    }

    /** Checks invariant 1 of the class comment before a new effect begins. */
    void requireLive() {
        require(mode() == Mode.LIVE && !effects.isRehearsal(), "an effect begins in code that is stopped");
        require(start.isForced() || list().firstUnmet() == null, "an effect begins before a recorded call");
    }

    /** Changes a call that stays open. */
    ProcessCall update(ProcessCall.Builder call) {
        return list().set(call);
    }

    /** Gives a command a key that no other call has had. */
    ProcessCall.Builder numbered(ProcessCall.Builder call) {
        require(mayResume(), "a command gets a key in code that is only replayed");
        return call.setRevision(start.event().shownRevision()).setNumber(++commands);
    }

    /** Records the outcome of an open call. */
    ProcessCall close(ProcessCall.Builder ended) {
        var call = list().set(ended);
        pass(call);
        if (!isVisiting()) added.add(ended.clone().clearPlace().build().getSerializedSize());
        return call;
    }

    /** Records a call that needs no record before its effect. */
    ProcessCall add(ProcessCall.Builder ended) {
        return close(open(ended).toBuilder());
    }

    /**
     * Stores the changes so far. Returns the position of their last event in the log of the process, or 0 for a turn without a journal, which stores
     * its calls only at its end.
     */
    long store(ProcessRecord.Builder further) {
        guard.requireRunning();
        var write = ProcessWrite.newBuilder().setRecord(further);
        return ProcessEngine.of(state).hasJournal() ? guard.guarded(() -> write(write)) : 0;
    }

    /**
     * Begins to store the changes so far. The commands that follow are sent when this write is stored, so the function blocks only once for the write
     * and the commands.
     */
    void beginStore() {
        guard.requireRunning();
        guard.guarded(() -> {
            effects.beginWrite(withChanges(ProcessWrite.newBuilder()));
            return true;
        });
    }

    long write(ProcessWrite.Builder write) {
        return effects.write(withChanges(write));
    }

    private ProcessWrite.Builder withChanges(ProcessWrite.Builder write) {
        require(stage != Stage.OVER, "a write follows the end of the turn");
        require(!write.hasEnd() && !write.hasRun() || stage == Stage.SETTLEMENT, "a run ends without its settlement");
        var endsTurn = write.getNextCase() != ProcessWrite.NextCase.NEXT_NOT_SET;
        // An operator's force lasts only until the turn ends, or until the process is held for another reason than
        // CODE_DIFFERS. The next attempt is not forced, and would be held for the recorded calls that the code has left
        // out. So those calls are made optional here.
        if (endsTurn
                || write.getRecord().hasHold() && write.getRecord().getHold().getReason() != HoldReason.CODE_DIFFERS)
            excuseIfForced();
        write.getRecordBuilder()
                .mergeFrom(unstored.build())
                .addAllCalls(calls.takeChanges())
                .addAllVisits(visits.takeChanges());
        unstored.clear();
        require(
                !write.hasEnd() || write.getRecord().getCallsList().stream().noneMatch(ProcessCall::hasUnsettled),
                "the end of a run replaces a marked call");
        if (endsTurn) moveTo(Stage.OVER);
        if (write.hasWait() && calls.all().stream().anyMatch(Tasks::isPendingStep))
            write.getWaitBuilder().setHasTasks(true);
        // A replay that is held before the last recorded call has an outdated status, which must not be stored.
        if (calls.firstUnmet() == null) status.addIfChanged(write.getRecordBuilder());
        return write;
    }

    private void excuseIfForced() {
        if (!start.isForced()) return;
        calls.excuse(call -> true);
        visits.excuse(call -> true);
    }

    /**
     * Begins the last stage of a run, in which the calls with unsettled effects are marked. Calls that forced code has left out become optional
     * first.
     */
    void beginSettlement() {
        moveTo(Stage.SETTLEMENT);
        excuseIfForced();
    }

    void setStatus(ByteString custom) {
        status.current = custom;
    }

    boolean endsRun() {
        return next.hasRun();
    }

    /** Stores the end of a turn that was stopped. */
    void writePause() {
        write(next);
    }

    /**
     * Ends the turn if it has added enough calls. A cancellation and the removal of old outcomes both wait for the end of a turn, so turns must be
     * short.
     */
    void endIfFull() {
        if (!isVisiting() && guard.guarded(() -> effects.isFull(added.calls, added.bytes)))
            throw guard.stop(Stop.Kind.TURN, null);
    }

    /**
     * Returns the recorded call of a wait that is over. If the wait is not over, this ends the turn, and the entity records the call when it resumes
     * the process.
     */
    ProcessCall repeatOrAwait(ProcessCall.Builder call, ProcessWait.Builder wait) {
        var over = repeat(call);
        if (over != null) return over;
        begin(call);
        if (Calls.isTimed(call.build()) && !call.getDigest().isEmpty()) locate(call);
        throw await(wait.setCall(
                ProcessEngine.of(state).hasJournal() ? call.setPlace(calls.all().size()) : call));
    }

    /** Records where the code begins a wait with a time. */
    void locate(ProcessCall.Builder wait) {
        wait.getSiteBuilder().addAllFrames(guard.uncatchable(WaitSites::current).frames());
    }

    Stop await(ProcessWait.Builder wait) {
        code.undoOf.ifPresent(wait::setUndoOf);
        next.setWait(wait);
        return guard.stop(Stop.Kind.TURN, null);
    }

    /** Ends the run as if the function had returned, and lets the function begin again with a new request. */
    Stop continueWith(ProcessCall run) {
        if (isCompensating())
            throw guard.misuse(
                    "a compensation cannot continue the process; catch the rejection in the function instead");
        if (mustNotComplete() || isCancelled()) throw endPart();
        requireMet("");
        if (effects.isRehearsal()) throw endPart();
        next.setRun(run);
        return guard.stop(Stop.Kind.TURN, null);
    }

    /** Returns whether the code runs where it has not run before, as far as the journal shows. */
    boolean isLive() {
        return (start.isForced() || calls.firstUnmet() == null && list().firstUnmet() == null) && mayResume();
    }

    Stop endPart() {
        return guard.stop(Stop.Kind.PART, null);
    }

    /** Parses the message that is recorded with a call. Holds the process if the message type has changed so that this release would misread it. */
    <M extends Message> M read(M prototype, ProcessCall call) {
        var fault = StoredShape.faultOf(call.getShape(), prototype.getDescriptorForType());
        try {
            var message = MessageBytes.parse(prototype, call.getValue());
            if (call.getShape().isEmpty()) fault = StoredShape.faultIn(message);
            if (fault.isEmpty()) return message;
        } catch (InvalidProtocolBufferException unfit) {
            if (fault.isEmpty()) fault = String.valueOf(unfit.getMessage());
        }
        throw guard.differ("it cannot read the message of " + Calls.describe(call) + ", even with --force: " + fault);
    }

    /** Lets the following calls have any order. */
    void beginUnordered(boolean areVisits) {
        require(order instanceof Order.Fixed, "a group of calls begins within another one");
        order = new Order.Group(compensations.position(), areVisits);
    }

    void endUnordered() {
        order = Order.FIXED;
    }

    /**
     * Returns the recorded visits that must be kept for later. Forced code may not have reached an unfinished fan-out of the journal yet. If it
     * reaches that fan-out later, it must send the commands of the recorded visits with the same keys.
     */
    List<ProcessCall> postponedVisits() {
        return start.wasForced() && calls.outstanding().anyMatch(ProcessCall::hasFanOut)
                ? visits.outstanding().toList()
                : List.of();
    }

    void clearVisits() {
        visits = CallList.ofOptional(postponedVisits());
        unstored.setClearsVisits(true);
    }

    boolean isCompensating() {
        return part() > 0 || code.undoesChild;
    }

    Compensations compensations() {
        return compensations;
    }

    int madeCalls() {
        return madeCalls;
    }

    void onFailure(Runnable compensation) {
        requireFunction();
        compensations.add(compensation);
    }

    void requireFunction() {
        if (isCompensating())
            throw guard.misuse(
                    "a compensation cannot register another one, with onFailure or an undo; handle its failure with try and catch");
    }

    /**
     * Records the failure of the function. Holds the process if the function has failed before a recorded call, or with another number of
     * compensations than recorded, unless an operator has accepted that.
     */
    ProcessFailure fail(ProcessFailure.Builder now) {
        var missing = calls.firstUnmet();
        if (missing != null && !missing.getCompensates()) requireMet("");
        if (lacksCallsOfFunction() && missingCompensations() > 0 && !isAbandoned())
            throw guard.differ("the function " + (isCancelled() ? "is cancelled, and so begins no new effect. It " : "")
                    + "ends before it has registered " + missingCompensations()
                    + " of its compensations, which --force cannot change");
        now.setCompensations(compensations.total());
        var failure = state.hasFailure() ? state.getFailure().toBuilder() : now;
        if (failure.getCompensations() != now.getCompensations() && !start.isForced() && !isAbandoned())
            throw guard.differ("the function ends with " + now.getCompensations() + " compensations instead of "
                    + failure.getCompensations());
        // The time of the failure advances process.now() for the compensations. Compensations that have begun without a
        // journal have run without that advance, and their replay must see the same time. So the time is left out for
        // them.
        if (ProcessEngine.of(state).isEarlier() || !state.hasFailure() && missing != null && missing.getCompensates())
            failure.clearTimeMillis();
        if (now.getCompensations() < failure.getCompensations())
            failure.setPromised(Math.max(failure.getPromised(), failure.getCompensations()));
        var ended = failure.setCompensations(now.getCompensations()).build();
        if (!ended.equals(state.getFailure())) unstored.setFailure(ended);
        nowMillis = Math.max(nowMillis, ended.getTimeMillis());
        passed.clear();
        moveTo(Stage.COMPENSATIONS);
        return ended;
    }

    private boolean lacksCallsOfFunction() {
        return calls.outstanding().anyMatch(call -> !call.getCompensates());
    }

    /** Returns the next compensation, or null after the last one. */
    @Nullable
    Runnable nextPart() {
        require(stage == Stage.COMPENSATIONS, "a compensation begins before the function has failed");
        code = Code.ofPart(part() + 1);
        return compensations.next();
    }

    /**
     * Accepts that the code of an abandoned part has not repeated all its recorded calls. A part is identified only by its number, and after a
     * release that number could belong to another compensation. Missing calls are therefore accepted only if they were already reported when the
     * operator abandoned the part. Otherwise the process is held again.
     */
    void excusePart() {
        if (lacksCalls()
                && state.getInterventionsList().stream()
                        .noneMatch(each -> each.getPart() == part() && each.getLacksCalls())) requireMet("");
        calls.excuse(this::isOfPart);
    }

    boolean lacksCalls() {
        var missing = calls.firstUnmet();
        return missing != null && isOfPart(missing);
    }

    private boolean isOfPart(ProcessCall call) {
        return part() == 0 ? !call.getCompensates() : call.getPart() <= part() || !compensations.hasNext();
    }

    /**
     * Notes from which calls a failure has come, and returns the failure. If the failure ends a compensation, an operator can try these calls again.
     */
    <T extends Throwable> T blame(T failure, List<Integer> places) {
        if (!isVisiting())
            sources.computeIfAbsent(failure, first -> new ArrayList<>()).addAll(places);
        return failure;
    }

    List<Integer> sourcesOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(20)
                .flatMap(each -> sources.getOrDefault(each, List.of()).stream())
                .distinct()
                .toList();
    }

    /** Returns the commands and the fan-out of the current part that may have taken effect without a recorded outcome. */
    List<ProcessCall> openEffects() {
        return Stream.concat(calls.all().stream(), visits.all().stream())
                .filter(call -> Calls.isOpen(call)
                        && (call.getNumber() > 0
                                || call.hasFanOut()
                                        && call.getFanOut().getVisited()
                                                        + visits.all().size()
                                                > 0)
                        && call.getPart() == part()
                        && !call.getOptional())
                .toList();
    }

    /** Returns how many recorded compensations the code has not registered. */
    int missingCompensations() {
        var recorded = calls.all().stream()
                .mapToInt(ProcessCall::getCompensations)
                .max()
                .orElse(0);
        return part() > 0 ? 0 : Math.max(recorded, state.getFailure().getCompensations()) - compensations.total();
    }

    private CallList list() {
        return isVisiting() ? visits : calls;
    }

    CallList calls() {
        return calls;
    }

    CallList visits() {
        return visits;
    }

    int part() {
        return code.part;
    }

    Instant now() {
        var started = Calls.instant(state.getRuns() > 0 ? state.getRunStartedAt() : state.getStartedAt());
        return nowMillis > started.toEpochMilli() ? Instant.ofEpochMilli(nowMillis) : started;
    }
}
