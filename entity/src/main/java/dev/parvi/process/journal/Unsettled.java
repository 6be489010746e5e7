package dev.parvi.process.journal;

import com.google.protobuf.Timestamp;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.UnsettledEffect;
import java.util.List;
import java.util.stream.Stream;

/** Keeps the effects that the runs of a process have neither accepted nor undone. The last turn of a run has marked their calls. */
public final class Unsettled {
    /** The reply of {@code Get} must fit into a message between nodes. */
    private static final int SHOWN_MAX = 200;

    private Unsettled() {}

    static int countMarked(ProcessState state) {
        return (int)
                state.getCallsList().stream().filter(ProcessCall::hasUnsettled).count();
    }

    /** Returns whether a parent must assume that effects of this process stand, even after its compensations or its undo. */
    static boolean leavesEffects(ProcessState state, ProcessInfo.Status end) {
        var hasEarlierEffects = state.getUsesCount() + EarlierUses.size(state) + state.getUseResets() > 0;
        return countMarked(state) + state.getUnsettledTotal() > 0
                || hasEarlierEffects && end != ProcessInfo.Status.COMPLETED
                || Stream.concat(state.getCallsList().stream(), state.getSignalsList().stream())
                        .anyMatch(ProcessCall::getLeavesEffects);
    }

    /** Adds the effects of the run that ends. All of them stay for now, because the worker logs them from the state. */
    static void collect(ProcessState.Builder state, Timestamp time) {
        var added = state.getCallsList().stream()
                .filter(ProcessCall::hasUnsettled)
                .map(call -> call.getUnsettled().toBuilder()
                        .setWhat(
                                call.getUnsettled().getWhat().isEmpty()
                                        ? Calls.describe(call)
                                        : call.getUnsettled().getWhat())
                        .setRun(state.getRuns() + 1)
                        .setTime(time)
                        .build())
                .toList();
        if (added.isEmpty()) return;
        var kept = last(state.getUnsettledList(), Math.max(0, SHOWN_MAX - added.size()));
        state.clearUnsettled()
                .addAllUnsettled(kept)
                .addAllUnsettled(added)
                .setUnsettledTotal(state.getUnsettledTotal() + added.size());
    }

    public static List<UnsettledEffect> shown(ProcessState state) {
        return last(state.getUnsettledList(), SHOWN_MAX);
    }

    public static List<UnsettledEffect> last(List<UnsettledEffect> effects, int count) {
        return List.copyOf(effects.subList(Math.max(0, effects.size() - count), effects.size()));
    }

    public static String describe(UnsettledEffect effect) {
        return effect.getWhat() + (effect.getWhat().endsWith(effect.getKey()) ? "" : " with the key " + effect.getKey())
                + (effect.getSucceeded() ? " has succeeded" : " may have taken effect") + " in run " + effect.getRun()
                + ", and was neither accepted nor undone";
    }
}
