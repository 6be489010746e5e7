package dev.parvi.process.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Rejection.Code;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventCause;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCounted;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessStarted;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWrite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Decides what callers, turns and operators add to the journal of a process. The methods return events, and throw rejections. */
public final class JournalWrites {
    /**
     * The value for the field {@code request} of the event "started", which only a process without a journal uses. No protobuf message begins with
     * the byte 0, so code that parses this field fails instead of getting an empty request.
     */
    private static final ByteString NO_MESSAGE = ByteString.copyFrom(new byte[1]);

    /**
     * How long the events of a finished run are kept before they are erased. During this time, a retried command still finds its outcome under its
     * key, and {@code parvi lost} can list what a restore has lost.
     */
    private static final Duration FORGOTTEN_AFTER = Duration.ofDays(1);

    private final EntityType<?, ?> type;
    private final ProcessWaits waits;
    private final ProcessState state;

    public JournalWrites(EntityType<?, ?> type, ProcessWaits waits) {
        this.type = type;
        this.waits = waits;
        this.state = waits.state();
    }

    public List<ProcessEvent> start(Message request, CommandContext context) {
        if (context.revision() == 0) {
            var started = ProcessStarted.newBuilder()
                    .setPrincipal(context.principal())
                    .setTime(Calls.timestamp(waits.now()))
                    .setRequest(NO_MESSAGE)
                    .setCountsInputs(true)
                    .setNeedsDistinctSteps(true)
                    .setRun(Calls.answered(ProcessCall.newBuilder(), request).setDigest(nameOf(request, context)));
            return List.of(ProcessEvent.newBuilder().setStarted(started).build());
        }
        if (state.getStatus() == ProcessInfo.Status.STATUS_UNSPECIFIED)
            throw Rejection.of(
                    Code.ALREADY_EXISTS, "a process with this id has ended, and was removed with its result");
        var first = state.getRuns() == 0 ? state.getRequest() : state.getFirstRequest();
        if (state.getPrincipal().equals(context.principal())
                && Calls.parse(request, first).equals(request)) return List.of();
        throw Rejection.of(
                Code.ALREADY_EXISTS, "a process with this id was started with another request, or by another caller");
    }

    /** Starts the process for a signal that contains a request for {@code Run}. Returns the events for both the start and the signal. */
    public List<ProcessEvent> startWith(Message request, ProcessCall signal, CommandContext context) {
        var started = start(request, context).get(0);
        var running = new ProcessWaits(ProcessEvents.apply(state, started), waits.now());
        return List.of(started, running.signal(signal).get(0));
    }

    /**
     * Returns the name of the process, which is a digest of its id, principal and request. Other systems get keys that are derived from the name, so
     * this formula must never change.
     */
    private ByteString nameOf(Message request, CommandContext context) {
        return OutcomeRecords.digest(EventCause.newBuilder()
                .setKey(new EntityName(type.name(), context.entityId()).text())
                .setPrincipal(context.principal())
                .setRequestDigest(OutcomeRecords.digest(request))
                .build());
    }

    public List<ProcessEvent> record(ProcessWrite write) {
        waits.requireRunning();
        var isCircle = write.getRecord().getHold().getReason() == HoldReason.CIRCULAR_WAIT;
        if (state.hasWait() != isCircle
                || state.getTurn() != write.getTurn()
                || state.getRecords() != write.getRecords())
            throw Rejection.of(Code.FAILED_PRECONDITION, "the journal has changed");
        var record = withStoredTasks(write.getRecord());
        var events = new ArrayList<ProcessEvent>();
        if (!write.hasEnd() && (record.getSerializedSize() > 0 || state.hasHold())) events.add(recorded(record));
        if (write.hasEnd() && (record.hasIntervention() || record.hasCustomStatus()))
            events.add(recorded(
                    record.toBuilder().clearCalls().clearVisits().clearFailure().build()));
        if (write.hasNextTurn()) events.add(waits.nextTurn());
        if (write.hasRun()) events.addAll(restart(write.getRun()));
        if (write.hasWait()) events.add(waits.begin(write.getWait()));
        if (write.hasEnd()) events.add(ended(write.getEnd().toBuilder().addAllCalls(record.getCallsList())));
        return events;
    }

    /**
     * Returns the record with the stored version of each pending task. A task can report progress or an outcome while a turn runs, so the turn's copy
     * of the task may be outdated. Only the fields that a replay compares with the code are therefore taken from the turn's copy.
     */
    private ProcessRecord withStoredTasks(ProcessRecord record) {
        var merged = record.toBuilder();
        for (var n = 0; n < record.getCallsCount(); n++) {
            var call = record.getCalls(n);
            if (call.getPlace() < state.getCallsCount() && Tasks.isPendingStep(state.getCalls(call.getPlace())))
                merged.setCalls(
                        n,
                        state.getCalls(call.getPlace()).toBuilder()
                                .setOptional(call.getOptional())
                                .setPromised(call.getPromised())
                                .setCompensations(call.getCompensations()));
        }
        return merged.build();
    }

    /**
     * Stores a whole turn of a process without a journal. The same turn may arrive twice with different idempotency keys, if an operator has forced
     * one of its deliveries. So a repetition is recognized by the number of the turn, and ignored.
     */
    public List<ProcessEvent> advance(ProcessTurn turn) {
        if (state.getStatus() != ProcessInfo.Status.RUNNING || state.hasWait() || state.getTurn() != turn.getNumber())
            return List.of();
        var advanced = ProcessEvent.newBuilder()
                .setAdvanced(turn.toBuilder().clearNext())
                .build();
        var after = new ProcessWaits(turn.hasEnd() ? state : ProcessEvents.apply(state, advanced), waits.now());
        var next = turn.hasEnd()
                ? ended(turn.getEnd().toBuilder())
                : turn.hasWait() ? after.begin(turn.getWait()) : after.nextTurn();
        return turn.getCallsCount() > 0 || turn.getForced() ? List.of(advanced, next) : List.of(next);
    }

    /**
     * Returns the events for {@code continueWith}, which begins a new run. A cancellation applies to the run during which it was acknowledged. So if
     * a cancellation is pending, the current run gets another turn instead, in which it notices the cancellation and compensates.
     */
    private List<ProcessEvent> restart(ProcessCall run) {
        if (state.getCancelRequested()) return List.of(waits.nextTurn());
        if (!EarlierUses.countsInputs(state)) return List.of(restarted(run));
        return List.of(
                ProcessEvent.newBuilder()
                        .setCounted(ProcessCounted.getDefaultInstance())
                        .build(),
                restarted(run.toBuilder()
                        .setShape(EarlierUses.MARK.concat(run.getShape()))
                        .build()));
    }

    private ProcessEvent restarted(ProcessCall run) {
        var event = waits.nextTurn().toBuilder();
        var continued = event.getContinuedBuilder()
                .setUnsettled(Unsettled.countMarked(state))
                .setRun(run.toBuilder().setTimeMillis(waits.now().toEpochMilli()));
        var quiet = waits.now().plus(FORGOTTEN_AFTER);
        continued.setForgetsAt(
                state.hasForgetsBy() && Calls.instant(state.getForgetsBy()).isBefore(quiet)
                        ? state.getForgetsBy()
                        : Calls.timestamp(quiet));
        return event.build();
    }

    private ProcessEvent ended(ProcessEnded.Builder end) {
        var signals = Unsettled.markersOfSignals(state, end);
        end.addAllCalls(signals)
                .setTime(Calls.timestamp(waits.now()))
                .addAllParents(state.getParentsList())
                .setHasWaited(state.getHasWaited())
                .setUnsettled(Unsettled.countMarked(state) + signals.size());
        if (Unsettled.leavesEffects(state, end.getStatus())
                || end.getCallsList().stream().anyMatch(ProcessCall::getLeavesEffects))
            end.getResultBuilder().setLeavesEffects(true);
        if (mustForget()) end.setForgetsAt(Calls.timestamp(waits.now().plus(FORGOTTEN_AFTER)));
        return ProcessEvent.newBuilder().setEnded(end).build();
    }

    /**
     * Returns whether the events of the process must be erased soon after its end. They may contain replies from entities whose data can be erased,
     * and these copies must not outlive such an erasure for long. That is unnecessary if the whole process expires soon enough.
     */
    private boolean mustForget() {
        var keep = type.retention().expireAfter();
        return (keep == null || keep.compareTo(FORGOTTEN_AFTER) > 0)
                && Stream.concat(state.getCallsList().stream(), state.getVisitsList().stream())
                        .anyMatch(call -> call.getErasable() || call.getAwaitsEnd() && call.hasTask());
    }

    /**
     * Lets an operator retry a held process: reopens the failed calls of a compensation or undo, and the tasks that hold the process. The receiver of
     * a rejected command would repeat the rejection for the same key. So the command loses its number, and gets a new key when it is sent again.
     */
    public List<ProcessEvent> retry() {
        var hold = state.getHold();
        var faulty = state.getCallsList().stream()
                .filter(call -> state.hasHold()
                        && Tasks.hasFault(state, call, waits.now().toEpochMilli()))
                .toList();
        if (faulty.isEmpty()
                && hold.getFailedCount() == 0
                && hold.getFinalMessage().isEmpty()) return List.of();
        var record = ProcessRecord.newBuilder()
                .setIntervention(intervention(ProcessIntervention.Kind.RETRIED, hold.getSubject()));
        for (int place : hold.getFailedList())
            record.addCalls(Calls.reopened(state.getCalls(place))
                    .setPlace(place)
                    .clearAttempts()
                    .clearNumber());
        faulty.forEach(call -> record.addCalls(Calls.reopened(call)));
        return List.of(recorded(record.build()));
    }

    /**
     * Lets an operator give up the current wait, or the function or compensation that is held. The remaining compensations then run. If the process
     * is held or waits within an undo that the function has called, only that undo is given up, and the function continues.
     *
     * @param child empty to give up anything. Otherwise the child that is part of a circular wait, and only a wait for that child is given up
     */
    public List<ProcessEvent> abandon(String child) {
        var awaited = state.getWait().getCall();
        if (!child.isEmpty() && !Tasks.blockingChild(state).equals(child)) return List.of();
        waits.requireRunning();
        // A turn without a journal stores its calls only at its end, so the entity does not have them yet, and cannot
        // end the turn. It only records the operator's request. When the turn fails again, the worker finds the
        // request, and stores the calls.
        if (!state.hasWait() && ProcessEngine.of(state).isEarlier())
            return List.of(recorded(ProcessRecord.newBuilder()
                    .setIntervention(intervention(ProcessIntervention.Kind.KIND_UNSPECIFIED, ""))
                    .build()));
        if (!state.hasWait() && !state.hasHold())
            throw Rejection.of(Code.FAILED_PRECONDITION, "the process is neither held nor waiting; cancel it instead");
        var abandoned = intervention(
                ProcessIntervention.Kind.ABANDONED,
                state.hasWait()
                        ? "the " + (child.isEmpty() ? "" : "circular ") + "wait for " + Calls.describe(awaited)
                        : state.getHold().getSubject());
        if (state.getHold().hasUndoOf()) abandoned.setUndoOf(state.getHold().getUndoOf());
        else if (state.getWait().hasUndoOf())
            abandoned.setUndoOf(state.getWait().getUndoOf());
        else if (!state.hasWait())
            abandoned
                    .setPart(state.getHold().getPart())
                    .setLacksCalls(state.getHold().getLacksCalls());
        var events = new ArrayList<ProcessEvent>();
        if (!state.getCancelRequested()
                && !awaited.getCompensates()
                && abandoned.getPart() == 0
                && !abandoned.hasUndoOf()) events.add(ProcessWaits.cancelRequested());
        events.add(
                recorded(ProcessRecord.newBuilder().setIntervention(abandoned).build()));
        if (state.hasWait()) events.add(waits.cancelled(awaited));
        return events;
    }

    private ProcessIntervention.Builder intervention(ProcessIntervention.Kind kind, String subject) {
        return ProcessIntervention.newBuilder()
                .setKind(kind)
                .setSubject(subject)
                .setTimeMillis(waits.now().toEpochMilli())
                .setPlace(state.getCallsCount());
    }

    private ProcessEvent recorded(ProcessRecord record) {
        return ProcessEvent.newBuilder()
                .setRecorded(
                        Cancellation.isUnrecorded(state)
                                ? record.toBuilder().setCancels(true).build()
                                : record)
                .build();
    }
}
