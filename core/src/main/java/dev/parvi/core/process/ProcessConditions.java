package dev.parvi.core.process;

import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessLine;
import dev.parvi.protobuf.ProcessState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the conditions of one process, which are the problems that operators are shown. They come from its journal: steps that fail or have given up,
 * rejected commands, and unsettled effects. Not for applications.
 */
public final class ProcessConditions {
    /**
     * The error of an attempt is in the events, not in the state. Only the last attempt matters, so reading this many of the latest events is enough.
     */
    private static final int EVENTS_MAX = 100;

    private ProcessConditions() {}

    /** Returns the conditions of a process. Each has the process as its subject. */
    public static CompletableFuture<List<Condition>> of(Logs logs, String process, ProcessState state) {
        return ProcessTimeline.read(logs, process, state, EVENTS_MAX).thenApply(timeline -> {
            var conditions = new ArrayList<Condition>();
            for (var place = 0; place < state.getCallsCount(); place++) {
                var line = timeline.lineOf(place);
                of(process, state, state.getCalls(place), line)
                        .ifPresent(found -> conditions.add(
                                found.setSince(line.getFailedAtCount() > 0 ? line.getFailedAt(0) : line.getTime())
                                        .build()));
            }
            var count = Unsettled.count(state);
            if (count > 0)
                conditions.add(ConditionKind.UNSETTLED_EFFECTS
                        .of(
                                process,
                                "It has left " + (count == 1 ? "an unsettled effect" : count + " unsettled effects")
                                        + ", such as a charge without an answer or a signal that it has not taken.")
                        .setSince(state.getUnsettled(0).getTime())
                        .build());
            return conditions;
        });
    }

    /**
     * Returns the condition of a step that keeps asking for a pause with {@code RetryAfter}, if the step is still open. The journal does not count
     * such attempts, so the caller must have observed them, and passes the place of the step.
     */
    public static Optional<Condition> ofPostponedStep(String process, ProcessState state, int place) {
        return state.getCallsList().stream()
                .filter(call -> call.getPlace() == place && isOpenStep(state, call))
                .findFirst()
                .map(call -> ConditionKind.FAILING_STEPS
                        .of(
                                process,
                                "In " + process + ", " + Calls.describe(call)
                                        + " has asked for a pause with RetryAfter, and has had no result for ten minutes.")
                        .build());
    }

    private static boolean isOpenStep(ProcessState state, ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.STEP
                && Calls.isOpen(call)
                && state.getStatus() == ProcessInfo.Status.RUNNING;
    }

    private static Optional<Condition.Builder> of(
            String process, ProcessState state, ProcessCall call, ProcessLine line) {
        var isStep = call.getKind() == ProcessCall.Kind.STEP;
        var start = "In " + process + ", " + Calls.describe(call);
        var error = line.getFailure().isEmpty() ? "." : ": " + line.getFailure() + ".";
        if (isOpenStep(state, call) && call.getAttempts() > 0)
            return Optional.of(ConditionKind.FAILING_STEPS.of(
                    process, start + " has failed in attempt " + call.getAttempts() + error));
        if (!call.hasRejection()) return Optional.empty();
        if (isStep && !call.getRejects())
            return Optional.of(ConditionKind.STEP_GIVEN_UP.of(process, start + " has given up" + error));
        // A rejected query is not reported. Queries and commands have the same kind, but only a command has a number.
        return call.getNumber() > 0
                ? Optional.of(ConditionKind.COMMAND_REJECTED.of(
                        process,
                        start + " was rejected with " + call.getRejection().getCode() + "."))
                : Optional.empty();
    }
}
