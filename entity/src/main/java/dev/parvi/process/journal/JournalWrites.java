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
    /** No message begins with the tag 0. */
    private static final ByteString NO_MESSAGE = ByteString.copyFrom(new byte[1]);

    /** Until then, a retry finds the outcome under its key, and {@code parvi lost} can list what a restore has lost. */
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

    /** Starts the process with the request for {@code Run} in a signal, and stores the signal with it. */
    public List<ProcessEvent> startWith(Message request, ProcessCall signal, CommandContext context) {
        var started = start(request, context).get(0);
        var running = new ProcessWaits(ProcessEvents.apply(state, started), waits.now());
        return List.of(started, running.signal(signal).get(0));
    }

    /** Other systems get keys that follow from it, so it must never change. */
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

    /** The runner of a turn may have an earlier copy of a task. It can only change how a replay meets the call. */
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

    /** Stores a whole turn in the earlier form. Two deliveries of a turn have other keys if an operator has forced one. */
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

    /** A cancellation belongs to the run during which it was acknowledged. The next turn of that run sees it, and compensates. */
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

    /** The events have copies of replies, which must not outlive an erasure of their entities for long. */
    private boolean mustForget() {
        var keep = type.retention().expireAfter();
        return (keep == null || keep.compareTo(FORGOTTEN_AFTER) > 0)
                && Stream.concat(state.getCallsList().stream(), state.getVisitsList().stream())
                        .anyMatch(call -> call.getErasable() || call.getAwaitsEnd() && call.hasTask());
    }

    /** Opens the failed calls of a compensation again. A command gets a new number, because its rejection is final for its key. */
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
     * Ends the wait, or the function or compensation that is held. The remaining compensations follow. After an undo, the function continues.
     *
     * @param child unless it is empty, only a wait for this process is ended, because it is circular
     */
    public List<ProcessEvent> abandon(String child) {
        var awaited = state.getWait().getCall();
        if (!child.isEmpty() && !Tasks.blockingChild(state).equals(child)) return List.of();
        waits.requireRunning();
        // Only the delivery of such a turn has its calls. It stores them when it fails again.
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
