package dev.parvi.process;

import com.google.protobuf.ByteString;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the earlier turns of a process, and those that the current turn adds. A replay finds a call by what it asks for, not by its place, so
 * a release may reorder calls. Not thread-safe.
 */
final class CallJournal {
    private final List<ProcessCall> earlier;
    private final Map<Identity, Queue<Integer>> places = new HashMap<>();
    private final BitSet unrepeated = new BitSet();

    /** The calls of the function that are not repeated yet, also the optional ones. */
    private final BitSet outstanding = new BitSet();

    private final ProcessTurn.Builder turn;

    private int addedBytes;
    private int lastRepeated;

    private record Identity(ProcessCall.Kind kind, String name, ByteString digest, boolean compensates) {
        Identity(ProcessCall call) {
            this(call.getKind(), call.getName(), call.getDigest(), call.getCompensates());
        }
    }

    CallJournal(ProcessState state) {
        this.earlier = new ArrayList<>(state.getCallsList());
        if (state.hasWait() && !isUnfinished(state.getWait().getCall()))
            earlier.add(state.getWait().getCall());
        this.turn = ProcessTurn.newBuilder().setNumber(state.getTurn());
        for (var place = 0; place < earlier.size(); place++) {
            var call = earlier.get(place);
            places.computeIfAbsent(new Identity(call), first -> new ArrayDeque<>(1))
                    .add(place);
            // A release may remove a marker.
            var isMarker = call.getKind() == ProcessCall.Kind.MARKER;
            unrepeated.set(place, !isMarker && !call.getOptional());
            outstanding.set(place, !isMarker && !call.getCompensates());
        }
    }

    /** Returns the next earlier call that has asked for the same, or null. */
    @Nullable
    ProcessCall repeat(ProcessCall asked) {
        var same = places.get(new Identity(asked));
        var place = same == null ? null : same.poll();
        if (place == null) return null;
        unrepeated.clear(place);
        outstanding.clear(place);
        lastRepeated = place;
        return earlier.get(place);
    }

    /** Removes the call that {@link #repeat} has returned last, because a new attempt takes its place. */
    void dropLastRepeated() {
        turn.addDropped(lastRepeated);
    }

    boolean hasOutstanding() {
        return !outstanding.isEmpty();
    }

    /** The next attempt of such a step replaces it, so attempts do not count towards the limit of calls. */
    static boolean isUnfinished(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.STEP && !Calls.hasOutcome(call);
    }

    /** Returns the first earlier call that the replay has not made yet, or null. */
    @Nullable
    ProcessCall firstUnrepeated() {
        return unrepeated.isEmpty() ? null : earlier.get(unrepeated.nextSetBit(0));
    }

    /** After an operator has forced a turn, the function need not make the earlier calls that it has left out. It may still make them later. */
    void excuseUnrepeated() {
        unrepeated.stream().forEach(turn::addExcused);
    }

    void add(ProcessCall call) {
        turn.addCalls(call);
        addedBytes += call.getSerializedSize();
    }

    int addedBytes() {
        return addedBytes;
    }

    ProcessTurn.Builder turn() {
        return turn;
    }

    /** Returns what remains of a call after the end of its process: what was done and when, but no data. */
    static ProcessCall withoutData(ProcessCall call) {
        var rest = call.toBuilder().clearDigest().clearOutcome().clearErasable();
        if (call.hasValue()) rest.setValue(ByteString.EMPTY);
        if (call.hasRejection())
            rest.getRejectionBuilder().setCode(call.getRejection().getCode());
        return rest.build();
    }
}
