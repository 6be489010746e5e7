package dev.parvi.process;

import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import java.util.Comparator;
import java.util.stream.IntStream;

/** Applies the events of a process. The fingerprint of snapshots does not cover this code, so a stored event must always lead to the same state. */
final class ProcessEvents {
    private ProcessEvents() {}

    static ProcessState apply(ProcessState before, ProcessEvent event) {
        var state = before.toBuilder();
        switch (event.getEventCase()) {
            case STARTED ->
                state.setStatus(ProcessInfo.Status.RUNNING)
                        .setStartedAt(event.getStarted().getTime())
                        .setPrincipal(event.getStarted().getPrincipal())
                        .setRequest(event.getStarted().getRequest());
            case ADVANCED -> advance(state, event.getAdvanced());
            case WAITING -> state.setWait(event.getWaiting()).setHasWaited(true);
            case RESUMED -> resume(state, event.getResumed());
            case SIGNALLED -> state.addSignals(event.getSignalled());
            case CANCEL_REQUESTED -> state.setCancelRequested(true);
            case JOINED -> state.addParents(event.getJoined().getParent());
            case REPORTED -> state.setProgress(event.getReported().getProgress());
            case ENDED -> end(state, event.getEnded());
            case DUE, FORGOTTEN -> {}
            default -> throw new IllegalStateException("a later release of Parvi has stored this event");
        }
        return state.build();
    }

    private static void advance(ProcessState.Builder state, ProcessTurn turn) {
        for (int place : turn.getExcusedList())
            state.setCalls(place, state.getCalls(place).toBuilder().setOptional(true));
        turn.getDroppedList().stream().sorted(Comparator.reverseOrder()).forEach(state::removeCalls);
        state.addAllCalls(turn.getCallsList())
                .setWasForced(state.getWasForced() || turn.getForced())
                .clearProgress();
    }

    private static void resume(ProcessState.Builder state, ProcessCall call) {
        state.clearWait().setTurn(state.getTurn() + 1);
        if (call.getKind() != ProcessCall.Kind.KIND_UNSPECIFIED) state.addCalls(call);
        IntStream.range(0, state.getSignalsCount())
                .filter(place -> Calls.hasOutcome(call) && ProcessEntity.answers(state.getSignals(place), call))
                .findFirst()
                .ifPresent(state::removeSignals);
    }

    private static void end(ProcessState.Builder state, ProcessEnded end) {
        var calls = state.getCallsList().stream().map(CallJournal::withoutData).toList();
        var signals =
                state.getSignalsList().stream().map(CallJournal::withoutData).toList();
        state.clearSignals()
                .addAllSignals(signals)
                .clearCalls()
                .addAllCalls(calls)
                .addAllCalls(end.getCallsList());
        state.setStatus(end.getStatus())
                .setEndedAt(end.getTime())
                .setResult(end.getResult())
                .clearParents();
    }
}
