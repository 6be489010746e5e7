package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessStateOrBuilder;
import java.util.List;

/**
 * Decides whether a restore from a backup could swap the idempotency keys of steps that have the same name and input. The keys of such steps differ
 * only by a counter, so they depend on the order of the steps. A <i>race</i> is a wait for a signal, or for the first of several tasks. After a
 * restore, two races can end in the other order, and the steps that follow them then exchange their keys.
 *
 * <p>If that could happen, the process is held before it repeats the step. Deriving the key from the signal or timer before the step would avoid the
 * swap, but could charge a customer twice. Such a key would change if, after a restore, the timer causes a charge that a signal had caused before. It
 * would also change if a restore repeats a process that had begun without {@code needs_distinct_steps}.
 */
public final class Races {
    private Races() {}

    /**
     * Returns whether a new step repeats an earlier step, and a restore could swap the keys of the two. A process that has begun without
     * {@code needs_distinct_steps} may rely on such repetitions, so the result is always false for it.
     *
     * @param calls the calls of the current run so far
     * @param step the new step, with its plain name, which lacks a suffix for repetitions such as " #2"
     */
    public static boolean forbidRepetition(ProcessState state, List<ProcessCall> calls, ProcessCall step) {
        return upTo(state, calls) > 1 && (EarlierUses.of(state, step) > 0 || repeatsInOpenOrder(state, calls, step));
    }

    /**
     * Returns whether the step has already occurred in this run, and a restore could change the order of its occurrences. The order is fixed if no
     * race lies between them. It is also fixed if each of them follows a wait that has timed out, as repeated reminders do.
     */
    private static boolean repeatsInOpenOrder(ProcessState state, List<ProcessCall> calls, ProcessCall step) {
        var followsTimeouts = state.getEarlierRaces() == 0;
        var hasPassed = false;
        for (var call : calls) {
            if (isRace(call)) {
                if (hasPassed && !(followsTimeouts && isTimeout(call))) return true;
                followsTimeouts = isTimeout(call);
            }
            hasPassed |= call.getKind() == ProcessCall.Kind.STEP
                    && call.getName().equals(step.getName())
                    && call.getDigest().equals(step.getDigest());
        }
        return false;
    }

    private static boolean isTimeout(ProcessCall race) {
        return !race.hasJoin() && !race.hasValue() && !race.getCancelled();
    }

    /**
     * Returns the state with this check turned off, for a turn that an operator has forced. The usual remedy is to give the step a distinct input.
     * But that changes its key, and the other system may have seen the old key before a restore. So an operator can let the step run unchanged.
     */
    public static ProcessState ignoredIn(ProcessState state) {
        return state.toBuilder().clearNeedsDistinctSteps().build();
    }

    /** Returns the number of races in the earlier runs and in these calls, or 0 for a process that does not count them. */
    static long upTo(ProcessStateOrBuilder state, List<ProcessCall> calls) {
        if (!state.getNeedsDistinctSteps()) return 0;
        return state.getEarlierRaces() + calls.stream().filter(Races::isRace).count();
    }

    private static boolean isRace(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.SIGNAL || call.getJoin().getMode() == ProcessJoin.Mode.FIRST;
    }
}
