package dev.parvi.process.journal;

import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessCancelRequested;
import dev.parvi.protobuf.ProcessContinued;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWait;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides when the waits of a process begin and end. Only the entity of the process makes these decisions, one command at a time. So if a signal, a
 * timer and a cancellation arrive together, they resume the process only once. The methods return events, and throw rejections.
 */
public record ProcessWaits(ProcessState state, Instant now) {

    /**
     * A wait for a child or for tasks may have no deadline. It then gets a timer with this interval, at which the process asks for the results again.
     * The pending timer also keeps the process from expiring.
     */
    private static final Duration JOINED_EVERY = Duration.ofDays(1);

    /** Returns the event that begins a wait, or that ends it at once. */
    ProcessEvent begin(ProcessWait wait) {
        var call = wait.getCall();
        if (state.getCancelRequested() && isCancellable(wait)) return cancelled(call);
        for (var signal : state.getSignalsList())
            if (answers(signal, call)) return resumed(Calls.endedBy(call.toBuilder(), signal));
        var until = switch (wait.getEndCase()) {
            case UNTIL -> Calls.instant(wait.getUntil());
            case DURATION ->
                now.plusSeconds(wait.getDuration().getSeconds())
                        .plusNanos(wait.getDuration().getNanos());
            case END_NOT_SET -> now.plus(JOINED_EVERY);
        };
        return until.isAfter(now) || call.hasJoin()
                ? event().setWaiting(wait.toBuilder().setUntil(Calls.timestamp(until)))
                        .build()
                : timedOut(call);
    }

    public List<ProcessEvent> wake(ProcessTurn turn, boolean asksParents) {
        if (!state.hasWait() || state.getTurn() != turn.getNumber()) return List.of();
        if (asksParents && isCancellable(state.getWait()))
            return List.of(event().setDue(turn).build());
        var call = state.getWait().getCall();
        return List.of(
                isRenewed(call)
                        ? begin(state.getWait().toBuilder()
                                .clearEnd()
                                .setRenewed(call.hasJoin())
                                .build())
                        : timedOut(call));
    }

    /** Returns whether a wait has no deadline of its own, so that its timer only renews the wait and never ends it. */
    public static boolean isRenewed(ProcessCall wait) {
        return wait.getKind() == Kind.PROCESS
                || wait.hasJoin() && !wait.getJoin().getTimed();
    }

    /**
     * Ends the current wait if it waits for this signal. Otherwise keeps the signal for a later wait. The number of kept signals is not limited here,
     * but by {@code Mailbox} in the command pipeline, because the answer to a full mailbox depends on the kind of sender.
     */
    public List<ProcessEvent> signal(ProcessCall signal) {
        requireRunning();
        if (answers(signal, state.getWait().getCall())) return endedBy(signal);

        return List.of(event().setSignalled(signal).build());
    }

    /** Takes the result of a child. */
    public List<ProcessEvent> notify(ProcessCall result) {
        if (answers(result, state.getWait().getCall())) return endedBy(result);
        var isKnown = Stream.concat(state.getCallsList().stream(), state.getSignalsList().stream())
                .anyMatch(call -> answers(result, call));
        return isKnown || state.getStatus() != ProcessInfo.Status.RUNNING
                ? List.of()
                : List.of(event().setSignalled(result).build());
    }

    public List<ProcessEvent> join(ProcessJoined joined) {
        var events = new ArrayList<ProcessEvent>();
        if (!state.getParentsList().contains(joined.getParent()))
            events.add(event().setJoined(joined).build());
        if (joined.getCancels()) events.addAll(cancel());
        return events;
    }

    public List<ProcessEvent> cancel() {
        if (state.getStatus() != ProcessInfo.Status.CANCELLED) requireRunning();
        if (state.getCancelRequested()) return List.of();
        if (Cancellation.isInterrupted(state)) return List.of(cancelRequested(), Cancellation.fence(state));
        return state.hasWait() && isCancellable(state.getWait())
                ? List.of(cancelRequested(), cancelled(state.getWait().getCall()))
                : List.of(cancelRequested());
    }

    void requireRunning() {
        if (state.getStatus() != ProcessInfo.Status.RUNNING)
            throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process has ended");
    }

    static ProcessEvent cancelRequested() {
        return event().setCancelRequested(ProcessCancelRequested.getDefaultInstance())
                .build();
    }

    private static boolean isCancellable(ProcessWait wait) {
        var call = wait.getCall();
        return Calls.isCancellable(call)
                && call.getKind() != Kind.PROCESS
                && (!call.hasJoin() || call.getJoin().getMode() == ProcessJoin.Mode.FIRST);
    }

    static boolean answers(ProcessCall arrived, ProcessCall awaited) {
        if (awaited.hasJoin())
            return arrived.getKind() == Kind.SIGNAL
                    && awaited.getJoin().getSignalsList().contains(arrived.getName());
        return arrived.getKind() == awaited.getKind()
                && (awaited.getKind() == Kind.SIGNAL
                        ? List.of(awaited.getName().split(Calls.OR, -1)).contains(arrived.getName())
                        : arrived.getName().equals(awaited.getName()));
    }

    private List<ProcessEvent> endedBy(ProcessCall arrived) {
        return List.of(resumed(Calls.endedBy(state.getWait().getCall().toBuilder(), arrived)));
    }

    /**
     * Returns the event that ends a wait as cancelled. If the wait is the pause between two attempts of a step, the event replaces the call of that
     * step, and so needs its place. A process without a journal stores no places, but there the step is always the last call.
     */
    public ProcessEvent cancelled(ProcessCall call) {
        var place = ProcessEngine.of(state).hasJournal() ? call.getPlace() : state.getCallsCount() - 1;
        return resumed(call.toBuilder().setCancelled(true).setPlace(place));
    }

    /**
     * Returns the event that ends a wait whose time is over, which normally adds the wait to the journal. If the wait is the pause between two
     * attempts of a step, the step is already in the journal, so the event only begins the next turn.
     */
    private ProcessEvent timedOut(ProcessCall call) {
        return call.getKind() == Kind.STEP ? nextTurn() : resumed(call.toBuilder());
    }

    ProcessEvent resumed(ProcessCall.Builder call) {
        return nextTurn(call.setTimeMillis(now.toEpochMilli()).build());
    }

    ProcessEvent nextTurn() {
        return nextTurn(ProcessCall.getDefaultInstance());
    }

    private ProcessEvent nextTurn(ProcessCall ended) {
        return event().setContinued(ProcessContinued.newBuilder()
                        .setTurn(state.getTurn() + 1)
                        .setCall(ended))
                .build();
    }

    private static ProcessEvent.Builder event() {
        return ProcessEvent.newBuilder();
    }
}
