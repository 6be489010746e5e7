package dev.parvi.core.process;

import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCallOrBuilder;
import dev.parvi.protobuf.ProcessFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The compensations that a replay has registered, and where between the calls of the function it has done so. Not thread-safe.
 *
 * <p>A compensation has no name, so the journal records only how many were registered at each call. After an operator has accepted changed code, this
 * class must therefore infer which compensations the code still has. Suppose that the journal shows a compensation between the calls A and B. It
 * counts as kept if the code registers a compensation directly after A, or directly before B.
 */
final class Compensations {
    private final Deque<Runnable> remaining = new ArrayDeque<>();

    /** By place, the calls that the function has made. */
    private final Map<Integer, Made> made = new HashMap<>();

    private final boolean isOverridden;

    private final Position start = new Position(0, 0, 0, 0);
    private Position last = start;
    private int atLastCall;
    private int total;
    private boolean isStoppedBetweenWaits;

    /**
     * The number of compensations from {@code onFailure}. An undo is not counted, because it belongs to its call and cannot replace another
     * compensation.
     */
    private int explicit;

    /** The numbers of registered compensations at one call, or at all calls of a group. */
    static final class Position {
        final int total;
        final int sinceLastCall;
        private final int explicit;
        private final int explicitBefore;
        private int explicitAfter;

        private Position(int total, int sinceLastCall, int explicit, int explicitBefore) {
            this.total = total;
            this.sinceLastCall = sinceLastCall;
            this.explicit = explicit;
            this.explicitBefore = explicitBefore;
        }
    }

    private record Made(Position position, int total, boolean hasUndo) {}

    /**
     * The recorded compensations that the code has not registered.
     *
     * @param undos the places of the calls that have lost their undo
     * @param others a description of each other compensation
     */
    record Dropped(List<Integer> undos, List<String> others) {}

    Compensations(boolean isOverridden) {
        this.isOverridden = isOverridden;
    }

    /**
     * Adds the undo of a call to the numbers of compensations in the call's record. The undo itself is registered only after that record is built.
     */
    static void countUndo(ProcessCall.Builder call) {
        call.setWithUndo(true).setCompensations(call.getCompensations() + 1).setRegistered(call.getRegistered() + 1);
    }

    void add(Runnable compensation) {
        addUndo(compensation);
        explicit++;
    }

    void addUndo(Runnable undo) {
        remaining.push(undo);
        total++;
    }

    int total() {
        return total;
    }

    boolean hasNext() {
        return !remaining.isEmpty();
    }

    /** Returns the compensations in reverse order, and then null. */
    @Nullable
    Runnable next() {
        return remaining.poll();
    }

    Position position() {
        return new Position(total, total - atLastCall, explicit, explicit - last.explicit);
    }

    /** Notes that the function has repeated or added a call. */
    void onCall(int place, ProcessCallOrBuilder asked, Position position) {
        moveTo(position);
        atLastCall = asked.getCompensations();
        made.put(place, new Made(position, atLastCall, asked.getWithUndo()));
    }

    private void moveTo(Position next) {
        if (!next.equals(last)) last.explicitAfter = next.explicitBefore;
        last = next;
    }

    /** Returns whether a call is a wait. Waiting for the end of a step does not count, because it is part of that step. */
    static boolean isWait(ProcessCallOrBuilder call) {
        return switch (call.getKind()) {
            case SLEEP, SIGNAL, PROCESS, TASKS -> !CallJournal.isJoin(call);
            default -> false;
        };
    }

    /** Notes whether the function has stopped between two waits instead of at a wait. A later call of this method replaces the value. */
    void onStop(boolean isBetweenWaits) {
        isStoppedBetweenWaits = isBetweenWaits;
    }

    /**
     * Returns the places of the effects since the last wait that no compensation takes back. If the last wait has taken a signal and no effect has
     * followed, returns the place of that signal.
     *
     * <p>Authors expect a function to be stopped only at a wait. For example, they give the last deposit of a transfer no compensation, even if a
     * mail follows it. But a bug, an operator or a cancellation can stop the function between two waits, and such an effect then remains. In all
     * other cases, the result is empty.
     */
    List<Integer> uncovered(List<ProcessCall> calls) {
        var places = new ArrayList<Integer>();
        if (!isStoppedBetweenWaits && calls.stream().noneMatch(RunEffects::isStopMarker)) return places;
        var later = position();
        var isCovered = false;
        var hasEffect = false;
        for (var place = calls.size() - 1; place >= 0; place--) {
            var call = calls.get(place);
            var now = made.get(place);
            if (RunEffects.isOwnMarker(call) || !Calls.isCancellable(call) || call.getUndoes()) continue;
            if (isWait(call)) {
                if (RunEffects.isSignal(call) && !hasEffect) places.add(place);
                break;
            }
            if (call.getNumber() == 0
                    && call.getKind() != ProcessCall.Kind.STEP
                    && call.getKind() != ProcessCall.Kind.FAN_OUT) continue;
            hasEffect = true;
            if (now == null) continue;
            if (!now.position.equals(later)) isCovered = later.explicit > now.position.explicit;
            later = now.position;
            if (!isCovered && !now.hasUndo) places.add(place);
        }
        return places;
    }

    /**
     * Returns the recorded compensations that a failed function has not registered. There are none unless an operator has overridden a difference.
     */
    Dropped dropped(List<ProcessCall> calls, ProcessFailure failure) {
        var dropped = new Dropped(new ArrayList<>(), new ArrayList<>());
        if (!isOverridden) return dropped;
        moveTo(position());
        var shortfall = Math.max(failure.getCompensations(), failure.getPromised()) - total;
        ProcessCall previous = null;
        for (var call : calls) {
            if (call.getCompensates() || call.getKind() == ProcessCall.Kind.MARKER) continue;
            var now = made.get(call.getPlace());
            var promised = Math.max(call.getCompensations(), call.getPromised());
            shortfall = Math.max(shortfall, promised - (now == null ? total : now.total));
            if (call.getWithUndo() && (now == null || !now.hasUndo)) dropped.undos.add(call.getPlace());
            for (var n = lackingBetween(previous, call); n > 0; n--)
                dropped.others.add("a dropped compensation between "
                        + (previous == null ? "the start" : Calls.describe(previous)) + " and " + Calls.describe(call));
            previous = call;
        }
        // The loop cannot locate three kinds of dropped compensations: a compensation after the last call, a
        // compensation that a later release has added, and compensations before a call that was stored without the
        // field "registered". Only the totals show that these are dropped.
        while (dropped.undos.size() + dropped.others.size() < shortfall) dropped.others.add("a dropped compensation");
        return dropped;
    }

    private int lackingBetween(@Nullable ProcessCall previous, ProcessCall call) {
        var isInSameGroup = previous != null
                && !previous.getOrdered()
                && !call.getOrdered()
                && previous.getCompensations() == call.getCompensations();
        if (isInSameGroup) return 0;
        var earlier = previous == null ? new Made(start, 0, false) : made.get(previous.getPlace());
        var now = made.get(call.getPlace());
        var kept = Math.max(
                earlier == null ? 0 : earlier.position.explicitAfter, now == null ? 0 : now.position.explicitBefore);
        // The field "registered" includes the call's own undo, which must not be counted here. If the call was stored
        // without the field "with_undo", the current code decides whether the call has had an undo.
        var hasUndo = call.hasWithUndo() ? call.getWithUndo() : now != null && now.hasUndo;
        return call.getRegistered() - (hasUndo ? 1 : 0) - kept;
    }
}
