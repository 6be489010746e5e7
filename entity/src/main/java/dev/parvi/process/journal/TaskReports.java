package dev.parvi.process.journal;

import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the reports on attempts of steps into events, and decides when a wait for tasks is over. The methods return events, and throw rejections. */
public final class TaskReports {
    private TaskReports() {}

    /**
     * Returns the events for one report, or rejects the report if it is outdated. A worker <i>claims</i> a step before it makes an attempt. A
     * successful result is accepted from any attempt, even after its claim has ended. Progress and failures are accepted only with the current claim.
     */
    public static List<ProcessEvent> decide(ProcessWaits waits, ProcessReport report) {
        waits.requireRunning();
        var state = waits.state();
        require(state.getRuns() == report.getRuns() && report.getPlace() < state.getCallsCount());
        var stored = state.getCalls(report.getPlace());
        require(Tasks.identityOf(stored).equals(report.getIdentity()));
        if (report.getOutcome().hasValue() && stored.hasValue()) return List.of();
        require(Calls.isOpen(stored) && (stored.hasTask() || report.getKind() == ProcessReport.Kind.PROGRESS));
        var isOwn = stored.getTask().getClaim().equals(report.getClaim());
        var call = stored.toBuilder().setPlace(report.getPlace());
        if (report.hasProgress()) call.setProgress(report.getProgress());
        switch (report.getKind()) {
            case CLAIM -> {
                if (isOwn) return List.of();
                require(Tasks.needsAttempt(state, stored)
                        && report.getClaim().getNumber() == stored.getTask().getClaims() + 1);
                call.getTaskBuilder()
                        .setClaim(report.getClaim())
                        .setClaims(report.getClaim().getNumber())
                        .setBegun(stored.getTask().getBegun() + 1)
                        .clearDueMillis()
                        .clearFault();
            }
            case PROGRESS -> require(isOwn);
            default -> {
                require(isOwn || report.getOutcome().hasValue());
                if (isOwn && report.hasClaim() && report.getKind() == ProcessReport.Kind.ENDED)
                    call.setAttempts(call.getAttempts() + 1);
                end(call, report, waits.now().toEpochMilli());
            }
        }
        var attempted = ProcessEvent.newBuilder().setAttempted(call).build();
        // The worker's replay has failed to reach the step, for example because the code has changed. Only a turn can
        // hold the process for that, so a turn is begun, and its replay decides.
        var needsTurn = report.getKind() == ProcessReport.Kind.UNUSED
                && report.hasFault()
                && state.getWait().getCall().hasJoin();
        return needsTurn ? List.of(attempted, waits.nextTurn()) : List.of(attempted);
    }

    private static void end(ProcessCall.Builder call, ProcessReport report, long nowMillis) {
        var task = call.mergeFrom(report.getOutcome())
                .setFailure(report.getFailure())
                .getTaskBuilder()
                .clearClaim();
        if (report.getPauseMillis() > 0) task.setDueMillis(nowMillis + report.getPauseMillis());
        // The queue of a limit is ordered by this time. A failed step goes to the back of the queue, so that steps that
        // keep failing do not block the others.
        if (report.getKind() == ProcessReport.Kind.ENDED || report.hasFault())
            task.setSinceMillis(nowMillis + report.getPauseMillis());
        if (report.hasPolicy()) task.clearLimit().mergeFrom(report.getPolicy());
        if (report.getKind() == ProcessReport.Kind.UNUSED) task.setBegun(task.getBegun() - 1);
        if (report.hasFault())
            task.setFault(report.getFault().toBuilder().setLacksCalls(report.getKind() == ProcessReport.Kind.UNUSED));
        if (task.getFault().getReason() == HoldReason.UNSTORABLE_RESULT) task.setDueMillis(Tasks.PARKED);
    }

    private static void require(boolean isCurrent) {
        if (!isCurrent)
            throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the step has ended, or has another attempt");
    }

    /** Returns the events. If they complete a wait for tasks, appends the event that ends that wait. */
    public static List<ProcessEvent> withEndOfWait(ProcessWaits before, List<ProcessEvent> events) {
        var state = before.state();
        if (events.isEmpty()
                || !state.getWait().getCall().hasJoin()
                        && !events.get(events.size() - 1).getWaiting().getCall().hasJoin()) return events;
        for (var event : events) state = ProcessEvents.apply(state, event);
        if (!state.getWait().getCall().hasJoin()) return events;
        return Stream.concat(events.stream(), endOfWait(new ProcessWaits(state, before.now())).stream())
                .toList();
    }

    /**
     * Returns the event that ends the current wait for tasks, if the wait is over. After a cancellation, a running step may still get an outcome, and
     * the function may need to register a compensation for it. So a wait for all tasks counts as cancelled only if a step has stopped without an
     * outcome.
     */
    private static Optional<ProcessEvent> endOfWait(ProcessWaits waits) {
        var state = waits.state();
        var wait = state.getWait().getCall();
        var join = wait.getJoin();
        var children = Tasks.endedChildren(state);
        var settled = Tasks.awaited(state)
                .filter(task -> Tasks.isSettled(state, task, children))
                .toList();
        if (join.getMode() == ProcessJoin.Mode.FIRST && !settled.isEmpty())
            return Optional.of(waits.resumed(wait.toBuilder()
                    .setJoin(join.toBuilder().setWinner(settled.get(0).getPlace()))));
        if (settled.size() == join.getMembersCount())
            return Optional.of(waits.resumed(wait.toBuilder()
                    .setCancelled(join.getMode() == ProcessJoin.Mode.ALL
                            && settled.stream().anyMatch(Calls::isOpen))));
        if (join.getTimed() && !Calls.instant(state.getWait().getUntil()).isAfter(waits.now()))
            return Optional.of(waits.resumed(wait.toBuilder()));
        return Tasks.awaited(state)
                .filter(task -> Tasks.hasFault(state, task, waits.now().toEpochMilli()))
                .findAny()
                .map(faulty -> waits.nextTurn());
    }
}
