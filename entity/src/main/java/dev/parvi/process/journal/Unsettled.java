package dev.parvi.process.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEndedOrBuilder;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessReported;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.UnsettledEffect;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps the <i>unsettled</i> effects of a process in its state, for operators. An effect is unsettled if its run has ended without accepting or
 * undoing it. The last turn of the run marks the calls of such effects, and this class collects them. Signals that the process has never taken are
 * listed too.
 */
public final class Unsettled {
    /** The maximum number of effects in the reply of {@code Get}, which must fit into a message between nodes. */
    private static final int SHOWN_MAX = 200;

    private static final String SIGNAL = "the signal ";

    private Unsettled() {}

    static int countMarked(ProcessState state) {
        return (int)
                state.getCallsList().stream().filter(ProcessCall::hasUnsettled).count();
    }

    /**
     * Returns a marked call for each signal that an ending process has neither taken nor discarded. A signal may arrive during the last turn, and
     * that turn would miss it. So the entity finds these signals when it stores the end.
     */
    static List<ProcessCall> markersOfSignals(ProcessState state, ProcessEndedOrBuilder end) {
        var place = end.getCallsList().stream()
                .mapToInt(call -> call.getPlace() + 1)
                .reduce(state.getCallsCount(), Math::max);
        var markers = new ArrayList<ProcessCall>();
        for (var signal : state.getSignalsList()) {
            if (signal.getKind() != ProcessCall.Kind.SIGNAL
                    || end.getDiscardedList().contains(signal.getName())) continue;
            markers.add(Calls.of(ProcessCall.Kind.MARKER, Calls.OWN_MARKER + "signal")
                    .setPlace(place++)
                    .setValue(ByteString.EMPTY)
                    .setUnsettled(ofSignal(signal))
                    .build());
        }
        return markers;
    }

    /** Returns the unsettled effect that reports a signal. The call is the signal itself, or a wait that the signal has ended. */
    public static UnsettledEffect ofSignal(ProcessCall call) {
        var effect = UnsettledEffect.newBuilder()
                .setWhat(SIGNAL + Calls.signalOf(call))
                .setSucceeded(true);
        if (call.getTimeMillis() > 0) effect.setReceivedAt(Calls.timestamp(Instant.ofEpochMilli(call.getTimeMillis())));
        return effect.build();
    }

    /** Returns whether effects of this process may remain even after its compensations have run, or after its parent has undone its result. */
    static boolean leavesEffects(ProcessState state, ProcessInfo.Status end) {
        var hasEarlierEffects = state.getUsesCount() + EarlierUses.size(state) + state.getUseResets() > 0;
        return countMarked(state) + state.getUnsettledTotal() > 0
                || hasEarlierEffects && end != ProcessInfo.Status.COMPLETED
                || Stream.concat(state.getCallsList().stream(), state.getSignalsList().stream())
                        .anyMatch(ProcessCall::getLeavesEffects);
    }

    /**
     * Adds the unsettled effects of the run that ends to the state. The worker reads these effects from the state to log them, so all of them are
     * kept, even beyond {@link #SHOWN_MAX}. Only the effects of earlier runs are dropped to make room.
     */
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

    /** Returns the number of effects that no operator has marked as settled. */
    public static int count(ProcessState state) {
        return state.getUnsettledTotal() - state.getSettledTotal();
    }

    /**
     * Returns the event with which an operator marks all effects so far as settled, or no event if none is unsettled.
     *
     * @param seen the number of unsettled effects that the operator has seen, which must still be current; 0 to skip this check
     */
    public static List<ProcessEvent> settle(ProcessState state, int seen, Instant now) {
        if (count(state) == 0) return List.of();
        if (seen != 0 && seen != count(state))
            throw Rejection.of(
                    Rejection.Code.FAILED_PRECONDITION,
                    "the process now has " + count(state) + " unsettled effects, and not " + seen
                            + "; look at them again");
        var report =
                ProcessReported.newBuilder().setProgress(state.getProgress()).setSettledAt(Calls.timestamp(now));
        return List.of(ProcessEvent.newBuilder().setReported(report).build());
    }

    /**
     * Moves the unsettled effects to the list of settled effects. {@link #leavesEffects} uses {@code unsettled_total} to report to a parent whether
     * effects may remain. An operator's mark must not change that report, so the total is not reduced.
     */
    static void onSettled(ProcessState.Builder state, Timestamp time) {
        var effects = last(state.getUnsettledList(), SHOWN_MAX);
        state.clearUnsettled()
                .clearSettled()
                .addAllSettled(effects)
                .setSettledAt(time)
                .setSettledTotal(state.getUnsettledTotal());
    }

    public static List<UnsettledEffect> shown(ProcessState state) {
        return last(state.getUnsettledList(), SHOWN_MAX);
    }

    public static List<UnsettledEffect> last(List<UnsettledEffect> effects, int count) {
        return List.copyOf(effects.subList(Math.max(0, effects.size() - count), effects.size()));
    }

    public static String describe(UnsettledEffect effect) {
        if (effect.getWhat().startsWith(SIGNAL))
            return effect.getWhat() + " was acknowledged"
                    + (effect.hasReceivedAt() ? " at " + Calls.instant(effect.getReceivedAt()) : "")
                    + ", and was neither taken nor discarded";
        return effect.getWhat() + (effect.getWhat().endsWith(effect.getKey()) ? "" : " with the key " + effect.getKey())
                + (effect.getSucceeded() ? " has succeeded" : " may have taken effect") + " in run " + effect.getRun()
                + ", and was neither accepted nor undone";
    }
}
