package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessState;

/**
 * Decides from when a function sees its cancellation. A running function sees it in its next turn, so that it is not stopped between two commands. A
 * held function has stopped already, and sees it when it resumes.
 *
 * <p>A held turn cannot simply end for that: its first event keeps the outcomes of its open commands from being removed.
 */
public final class Cancellation {
    private Cancellation() {}

    /** Returns whether a function that runs from this state begins no further effect. */
    public static boolean isSeen(ProcessState state) {
        return state.getCancels()
                || state.getCancelRequested() && (ProcessEngine.of(state).isEarlier() || isInterrupted(state));
    }

    /** Returns whether the cancellation has come during a hold, and so can stop the function between any two effects. */
    public static boolean followsHold(ProcessState state) {
        return state.hasCancelledInTurn() || isUnrecorded(state);
    }

    /** Returns whether the function may still read, because it may end or register a compensation before its next effect. The turn limits a loop of reads. */
    public static boolean allowsReads(ProcessState state) {
        return state.hasCancelledInTurn() ? state.getCancelledInTurn() == state.getTurn() : isUnrecorded(state);
    }

    /** Returns whether the function is held, or has added no call since an operator has ended its hold. */
    static boolean isInterrupted(ProcessState state) {
        if (state.hasWait() || state.hasFailure() || ProcessEngine.of(state).isEarlier()) return false;
        var count = state.getInterventionsCount();
        return state.hasHold() || count > 0 && state.getInterventions(count - 1).getPlace() == state.getCallsCount();
    }

    /** Returns whether the next record must say that the cancellation is seen, because it replaces the hold. */
    static boolean isUnrecorded(ProcessState state) {
        return state.getCancelRequested() && !state.getCancels() && isInterrupted(state);
    }

    /** Returns the record for the cancellation of an interrupted function. It fences a retry that has started from an earlier state. */
    static ProcessEvent fence(ProcessState state) {
        var record = ProcessRecord.newBuilder().setCancels(true);
        if (state.hasHold()) record.setHold(state.getHold().toBuilder().clearFinalMessage());
        if (state.hasAttempt()) record.setAttempt(state.getAttempt());
        return ProcessEvent.newBuilder().setRecorded(record).build();
    }
}
