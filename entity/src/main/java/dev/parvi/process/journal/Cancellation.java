package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessState;

/**
 * Decides when the function of a process notices a requested cancellation. A running function notices it only in its next turn, which begins after a
 * wait or after many calls, so that it is not stopped between two commands. A held function has already been stopped by a failure, and notices the
 * cancellation when it resumes.
 *
 * <p>The held function resumes within the same turn, because that turn must not end early. It may have sent commands whose outcomes it has not
 * recorded, and the receivers are bound to keep those outcomes only until the turn is over.
 */
public final class Cancellation {
    private Cancellation() {}

    /** Returns whether a function that runs from this state notices the cancellation, and so begins no further effect. */
    public static boolean isSeen(ProcessState state) {
        return state.getCancels()
                || state.getCancelRequested() && (ProcessEngine.of(state).isEarlier() || isInterrupted(state));
    }

    /** Returns whether the cancellation has come during a hold, and so can stop the function between any two effects. */
    public static boolean followsHold(ProcessState state) {
        return state.hasCancelledInTurn() || isUnrecorded(state);
    }

    /**
     * Returns whether a function that was cancelled during a hold may still send queries and read lists. It needs them to reach its next effect, and
     * on the way it may return or register a compensation. A loop of reads must not delay the cancellation forever, so reads are allowed only until
     * the end of that turn.
     */
    public static boolean allowsReads(ProcessState state) {
        return state.hasCancelledInTurn() ? state.getCancelledInTurn() == state.getTurn() : isUnrecorded(state);
    }

    /** Returns whether the function is held, or has added no call since an operator has ended its hold. */
    static boolean isInterrupted(ProcessState state) {
        if (state.hasWait() || state.hasFailure() || ProcessEngine.of(state).isEarlier()) return false;
        var count = state.getInterventionsCount();
        return state.hasHold() || count > 0 && state.getInterventions(count - 1).getPlace() == state.getCallsCount();
    }

    /**
     * Returns whether the function notices the cancellation only because of a hold, and no record says so yet. The next record clears the hold, so
     * that record must store that the cancellation was noticed.
     */
    static boolean isUnrecorded(ProcessState state) {
        return state.getCancelRequested() && !state.getCancels() && isInterrupted(state);
    }

    /**
     * Returns the record to store when a function is cancelled while {@link #isInterrupted} is true. A retry of the turn may already be running from
     * a state without the cancellation. The record raises the number of records, so the entity rejects the next write of that retry.
     */
    static ProcessEvent fence(ProcessState state) {
        var record = ProcessRecord.newBuilder().setCancels(true);
        if (state.hasHold()) record.setHold(state.getHold().toBuilder().clearFinalMessage());
        if (state.hasAttempt()) record.setAttempt(state.getAttempt());
        return ProcessEvent.newBuilder().setRecorded(record).build();
    }
}
