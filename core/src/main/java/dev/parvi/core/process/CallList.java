package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The recorded calls of a process or of the visits of its fan-out, with what a replay has met and what it has changed. Not thread-safe. */
final class CallList {
    private final List<ProcessCall> calls = new ArrayList<>();
    private final Map<Identity, Queue<Integer>> places = new HashMap<>();
    private final BitSet ordered = new BitSet();
    private final BitSet unmet = new BitSet();

    /** The calls that the replay has not met, also the optional ones. */
    private final BitSet outstanding = new BitSet();

    private final BitSet changed = new BitSet();
    private int stored;
    private @Nullable List<ProcessCall> pending;

    /**
     * The fields by which a replay finds a recorded call. The digest of a wait contains its time, which a turn without a journal does not record. So
     * the digest of a wait is left out here, and compared separately.
     */
    private record Identity(ProcessCall.Kind kind, String name, ByteString digest, boolean compensates) {
        Identity(ProcessCall call) {
            this(
                    call.getKind(),
                    call.getName(),
                    Calls.isTimed(call) ? ByteString.EMPTY : call.getDigest(),
                    call.getCompensates());
        }
    }

    CallList(List<ProcessCall> recorded) {
        for (var call : recorded) {
            var place = stored++;
            calls.add(
                    call.getPlace() == place
                            ? call
                            : call.toBuilder().setPlace(place).build());
            places.computeIfAbsent(new Identity(call), first -> new ArrayDeque<>(1))
                    .add(place);
            // A release may remove a marker from the code, so a replay need not repeat markers.
            if (call.getKind() == ProcessCall.Kind.MARKER || RunEffects.isStopMarker(call)) continue;
            ordered.set(place, call.getOrdered() || Calls.isTimed(call));
            unmet.set(place, !call.getOptional());
            outstanding.set(place);
        }
    }

    /** Returns a list of calls that must be stored again, and that the code may leave out. */
    static CallList ofOptional(List<ProcessCall> calls) {
        var list = new CallList(calls);
        list.excuse(call -> true);
        list.changed.set(0, calls.size());
        return list;
    }

    /** Returns the first recorded call with the same identity that the replay has not met yet, or null. */
    @Nullable
    ProcessCall find(ProcessCall asked) {
        var same = places.get(new Identity(asked));
        return same == null || same.isEmpty() ? null : calls.get(same.element());
    }

    /** Returns whether the replay may repeat this call now, because no earlier recorded call must be repeated first. */
    boolean isNext(ProcessCall found) {
        var first = unmet.nextSetBit(0);
        if (!unmet.get(found.getPlace()) || first == found.getPlace()) return true;
        var barrier = ordered.nextSetBit(first);
        return barrier < 0 || barrier > found.getPlace();
    }

    void meet(ProcessCall found) {
        Objects.requireNonNull(places.get(new Identity(found))).remove();
        unmet.clear(found.getPlace());
        outstanding.clear(found.getPlace());
    }

    @Nullable
    ProcessCall firstUnmet() {
        return unmet.isEmpty() ? null : calls.get(unmet.nextSetBit(0));
    }

    /** Returns the recorded calls that the replay has not met, also the optional ones. */
    Stream<ProcessCall> outstanding() {
        return outstanding.stream().mapToObj(calls::get);
    }

    /** Accepts that the code has not made these calls. It may still make them later. */
    void excuse(Predicate<ProcessCall> which) {
        for (var place : unmet.stream().toArray()) {
            if (!which.test(calls.get(place))) continue;
            unmet.clear(place);
            set(calls.get(place).toBuilder().setOptional(true));
        }
    }

    ProcessCall add(ProcessCall.Builder call) {
        calls.add(ProcessCall.getDefaultInstance());
        return set(call.setPlace(calls.size() - 1));
    }

    ProcessCall set(ProcessCall.Builder call) {
        var built = call.build();
        calls.set(built.getPlace(), built);
        changed.set(built.getPlace());
        pending = null;
        return built;
    }

    /**
     * Removes the calls of this part that are at the end of the list and not stored yet, such as queries and markers. No effect has followed from
     * them, so the next attempt may get new answers. A fan-out and the calls before it stay.
     */
    void dropUnstored(int part) {
        while (calls.size() > stored
                && calls.get(calls.size() - 1).getPart() == part
                && calls.get(calls.size() - 1).getKind() != ProcessCall.Kind.FAN_OUT) {
            calls.remove(calls.size() - 1);
            changed.clear(calls.size());
            pending = null;
        }
    }

    /**
     * Returns the started steps and children whose end no wait has taken yet. A replay needs them after each compensation, so the result is cached.
     */
    List<ProcessCall> pending() {
        if (pending == null) pending = Tasks.pending(calls).toList();
        return pending;
    }

    List<ProcessCall> all() {
        return calls;
    }

    /** Returns the calls that are new or have changed since the last call of this method. */
    List<ProcessCall> takeChanges() {
        var changes = changed.stream().mapToObj(calls::get).toList();
        changed.clear();
        stored = calls.size();
        return changes;
    }
}
