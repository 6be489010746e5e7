package dev.parvi.process.journal;

import com.google.protobuf.ByteString;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessStarted;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWait;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies the events of a process to its state. Snapshots are not invalidated when this code changes, because their fingerprint does not cover it. So
 * a stored event must always lead to the same state.
 */
public final class ProcessEvents {
    /** The name under which all fan-outs are counted together in {@code uses}, in place of the names of their receivers. See {@link #bucketOf}. */
    public static final String VISITED = "*";

    private static final Duration FORGOTTEN_WITHIN = Duration.ofDays(7);

    /**
     * The maximum number of counters in {@code uses}. The names of steps and receivers may contain data such as ids, so the state stores a hash of
     * each name, and names may share a counter.
     */
    private static final int BUCKETS = 1_024;

    private ProcessEvents() {}

    public static ProcessState apply(ProcessState before, ProcessEvent event) {
        var state = before.toBuilder();
        switch (event.getEventCase()) {
            case STARTED -> start(state, event.getStarted());
            case RECORDED -> record(state, event.getRecorded());
            case CONTINUED -> {
                resume(
                        state.setJournaled(true).setCancels(state.getCancelRequested()),
                        event.getContinued().getCall());
                if (event.getContinued().hasRun())
                    restart(state, event.getContinued().getRun());
            }
            case ADVANCED -> advance(state, event.getAdvanced());
            case WAITING -> await(state, event.getWaiting());
            case ATTEMPTED -> put(state, event.getAttempted());
            case RESUMED -> resume(state, event.getResumed());
            case SIGNALLED -> state.addSignals(event.getSignalled());
            case CANCEL_REQUESTED -> {
                state.setCancelRequested(true);
                if (state.hasHold()) state.getHoldBuilder().clearFinalMessage();
            }
            case JOINED -> state.addParents(event.getJoined().getParent());
            case REPORTED -> {
                state.setProgress(event.getReported().getProgress());
                if (event.getReported().hasSettledAt())
                    Unsettled.onSettled(state, event.getReported().getSettledAt());
            }
            case ENDED -> end(state, event.getEnded());
            case FORGOTTEN -> state.clearForgetsBy();
            case COUNTED -> EarlierUses.count(state);
            case DUE -> {}
            default -> throw new IllegalStateException("a later release of Parvi has stored this event");
        }
        return state.build();
    }

    private static void start(ProcessState.Builder state, ProcessStarted started) {
        state.setStatus(ProcessInfo.Status.RUNNING)
                .setStartedAt(started.getTime())
                .setPrincipal(started.getPrincipal())
                .setRequest(requestOf(started))
                .setRequestShape(started.getRun().getShape())
                .setName(started.getRun().getDigest())
                .setCountsInputs(started.getCountsInputs())
                .setNeedsDistinctSteps(started.getNeedsDistinctSteps())
                .setJournaled(started.hasRun());
    }

    /**
     * Resets the state for the next run, after {@code continueWith}. Signals that no wait has taken, the parents and a requested cancellation are
     * kept.
     */
    private static void restart(ProcessState.Builder state, ProcessCall run) {
        var signals = state.getSignalsList().stream()
                .filter(each -> each.getKind() == ProcessCall.Kind.SIGNAL)
                .toList();
        Unsettled.collect(state, Calls.timestamp(Instant.ofEpochMilli(run.getTimeMillis())));
        if (state.getRuns() == 0) state.setFirstRequest(state.getRequest());
        state.setRuns(state.getRuns() + 1)
                .setRunStartedAt(Calls.timestamp(Instant.ofEpochMilli(run.getTimeMillis())))
                .setRequest(run.getValue())
                .setRequestShape(run.getShape())
                .setEarlierRaces(Races.upTo(state, state.getCallsList()))
                .setRunName(run.getDigest());
        if (ProcessEngine.ofKeys(state).isEarlier()) state.setName(run.getDigest());
        if (!state.hasForgetsBy())
            state.setForgetsBy(
                    Calls.timestamp(Instant.ofEpochMilli(run.getTimeMillis()).plus(FORGOTTEN_WITHIN)));
        state.getCallsList().stream()
                .filter(call -> call.getKind() != ProcessCall.Kind.STEP || !EarlierUses.countsInputs(state))
                .flatMap(ProcessEvents::subjectOf)
                .map(ProcessEvents::bucketOf)
                .distinct()
                .forEach(bucket -> state.putUses(bucket, state.getUsesOrDefault(bucket, 0) + 1));
        state.clearCalls()
                .clearVisits()
                .clearInterventions()
                .clearWasForced()
                .clearProgress()
                .clearSignals()
                .addAllSignals(signals);
    }

    private static Stream<String> subjectOf(ProcessCall call) {
        if (call.getKind() == ProcessCall.Kind.STEP) return Stream.of(call.getName());
        if (call.getKind() == ProcessCall.Kind.FAN_OUT) return Stream.of(VISITED);
        return call.getNumber() > 0 ? Stream.of(Calls.receiverOf(call)) : Stream.empty();
    }

    /**
     * Returns the key of a step's name or of a receiver in the map {@code uses}, which counts the earlier runs that have used that step or receiver.
     */
    public static int bucketOf(String subject) {
        return Math.floorMod(subject.hashCode(), BUCKETS);
    }

    public static ByteString requestOf(ProcessStarted started) {
        return started.hasRun() ? started.getRun().getValue() : started.getRequest();
    }

    /** Returns whether the event begins a turn that is recorded in the journal. */
    public static boolean beginsTurn(ProcessEvent event) {
        return event.hasContinued() || event.getStarted().hasRun();
    }

    /**
     * Returns whether the worker should read the event at once. The events of a turn without problems need no prompt action, so the worker may read
     * them a moment later.
     */
    public static boolean isUrgentForWorker(ProcessEvent event) {
        if (event.hasAttempted() || event.hasCounted()) return false;
        if (event.hasRecorded())
            return event.getRecorded().hasHold() || event.getRecorded().hasIntervention();
        return !event.hasEnded() || event.getEnded().getParentsCount() > 0;
    }

    public static boolean endsTurn(ProcessEvent event) {
        return event.hasWaiting() || event.hasContinued() || event.hasResumed() || event.hasEnded();
    }

    private static void record(ProcessState.Builder state, ProcessRecord record) {
        state.setRecords(state.getRecords() + 1).clearHold().clearAttempt();
        record.getCallsList().forEach(call -> put(state, call));
        if (record.getClearsVisits()) state.clearVisits();
        for (var visit : record.getVisitsList()) {
            if (visit.getPlace() < state.getVisitsCount()) state.setVisits(visit.getPlace(), visit);
            else state.addVisits(visit);
            state.setCommands(Math.max(state.getCommands(), visit.getNumber()));
        }
        if (record.hasFailure()) state.setFailure(record.getFailure()).clearProgress();
        if (record.hasHold()) state.setHold(record.getHold());
        if (record.getCancels() && !state.getCancels()) state.setCancels(true).setCancelledInTurn(state.getTurn());
        if (record.hasCustomStatus()) state.setCustomStatus(record.getCustomStatus());
        if (record.hasAttempt()) state.setAttempt(record.getAttempt());
        if (record.hasIntervention()) state.addInterventions(record.getIntervention());
        if (record.getIntervention().getKind() == ProcessIntervention.Kind.FORCED) state.setWasForced(true);
    }

    private static void put(ProcessState.Builder state, ProcessCall stored) {
        var call = stored.getFailure().isEmpty()
                ? stored
                : stored.toBuilder().clearFailure().build();
        if (call.getPlace() < state.getCallsCount()) state.setCalls(call.getPlace(), call);
        else state.addCalls(call);
        state.setCommands(Math.max(state.getCommands(), call.getNumber()));
        if (call.getKind() == ProcessCall.Kind.FAN_OUT && Calls.hasOutcome(call)) state.clearProgress();
    }

    private static void advance(ProcessState.Builder state, ProcessTurn turn) {
        for (int place : turn.getExcusedList())
            state.setCalls(place, state.getCalls(place).toBuilder().setOptional(true));
        turn.getDroppedList().stream().sorted(Comparator.reverseOrder()).forEach(state::removeCalls);
        state.addAllCalls(turn.getCallsList())
                .setWasForced(state.getWasForced() || turn.getForced())
                .clearProgress();
    }

    private static void await(ProcessState.Builder state, ProcessWait wait) {
        state.setWait(wait).setHasWaited(true).clearAttempt();
        if (wait.getCall().getJoin().getMode() == ProcessJoin.Mode.STOP)
            for (int place : wait.getCall().getJoin().getMembersList())
                state.getCallsBuilder(place).getTaskBuilder().setStops(true);
    }

    /** Closes the tasks of a wait that has ended, which makes their outcomes final. A wait for the first of several tasks closes only the winner. */
    private static void close(ProcessState.Builder state, ProcessJoin join) {
        for (int place : join.getMembersList()) {
            var call = state.getCalls(place);
            if (!call.hasTask()
                    || join.getMode() == ProcessJoin.Mode.FIRST && !(join.hasWinner() && join.getWinner() == place))
                continue;
            state.setCalls(
                    place,
                    call.toBuilder()
                            .setCancelled(!Calls.hasOutcome(call))
                            .setTask(call.getTask().toBuilder().setClosed(true).clearClaim()));
        }
    }

    private static void resume(ProcessState.Builder state, ProcessCall call) {
        state.clearWait().clearHold().clearAttempt().setTurn(state.getTurn() + 1);
        if (call.getKind() == ProcessCall.Kind.STEP) put(state, call);
        else if (call.getKind() != ProcessCall.Kind.KIND_UNSPECIFIED
                && !call.getJoin().getUnrecorded()) state.addCalls(call);
        close(state, call.getJoin());
        IntStream.range(0, state.getSignalsCount())
                .filter(place -> Calls.hasOutcome(call) && ProcessWaits.answers(state.getSignals(place), call))
                .findFirst()
                .ifPresent(state::removeSignals);
    }

    private static void end(ProcessState.Builder state, ProcessEnded end) {
        if (ProcessEngine.of(state).hasJournal()) end.getCallsList().forEach(call -> put(state, call));
        else state.addAllCalls(end.getCallsList());
        Unsettled.collect(state, end.getTime());
        var calls = state.getCallsList().stream().map(Calls::withoutData).toList();
        var signals = state.getSignalsList().stream().map(Calls::withoutData).toList();
        state.clearSignals()
                .addAllSignals(signals)
                .clearCalls()
                .addAllCalls(calls)
                .clearVisits()
                .clearInputUses()
                .clearFailure()
                .clearHold()
                .clearAttempt();
        state.setStatus(end.getStatus())
                .setEndedAt(end.getTime())
                .setResult(end.getResult())
                .clearParents();
    }
}
