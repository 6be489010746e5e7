package dev.parvi.core.process;

import dev.parvi.entity.Retry;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessClaim;
import dev.parvi.protobuf.ProcessProgress;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one replay of all recorded calls. The other tasks of its state share it, so that they need neither a load nor such a replay.
 *
 * @param policies by the places of the steps that the code has got to
 * @param trace the trace that the event of the start continues
 */
record CheckedTasks(TurnRunner.Start start, Map<Integer, Retry> policies, String trace) {
    /** Returns whether the function has done nothing since. */
    boolean isCurrent(ProcessProgress process) {
        return process.getTurn() == start.state().getTurn()
                && process.getRecords() == start.state().getRecords();
    }

    /** Returns the result with a new claim, unless that step has changed since, or belongs to another trace. */
    Optional<CheckedTasks> with(ProcessCall listed, ProcessClaim claim) {
        var place = listed.getPlace();
        if (!policies.containsKey(place)) return Optional.empty();
        var step = start.state().getCalls(place);
        if (!step.getTask().equals(listed.getTask())
                || !Tasks.identityOf(step).equals(listed.getDigest())
                || !trace.equals(listed.getTask().getTrace())) return Optional.empty();
        var state = start.state().toBuilder()
                .setCalls(
                        place,
                        step.toBuilder().setTask(step.getTask().toBuilder().setClaim(claim)));
        return Optional.of(new CheckedTasks(
                new TurnRunner.Start(start.host(), start.process(), start.event(), state.build(), false),
                policies,
                trace));
    }
}
