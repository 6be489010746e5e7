package dev.parvi.core.process;

import dev.parvi.entity.Retry;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessClaim;
import dev.parvi.protobuf.ProcessProgress;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a replay that has checked the code against all recorded calls. Other tasks of the process share the result while its state is
 * unchanged, so they neither load the state nor repeat the check.
 *
 * @param policies the retry policies of the pending steps that the replay has reached, by their places
 * @param trace the trace that the event in {@code start} continues
 */
record CheckedTasks(TurnRunner.Start start, Map<Integer, Retry> policies, String trace) {
    /** Returns whether the function has stored nothing since this replay. */
    boolean isCurrent(ProcessProgress process) {
        return process.getTurn() == start.state().getTurn()
                && process.getRecords() == start.state().getRecords();
    }

    /**
     * Returns a copy in which the listed step has this claim, which is the right to make its next attempt. Returns nothing if the step has changed
     * since the replay, or belongs to another trace.
     */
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
