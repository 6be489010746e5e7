package dev.parvi.process.journal;

import com.google.protobuf.ByteString;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessStateOrBuilder;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.LinkedHashSet;
import java.util.stream.Collectors;

/**
 * Counts in how many earlier runs of a process a step or child has occurred with the same name and input. A new run begins with each
 * {@code continueWith}. The count is part of the step's idempotency key. So a step that occurs once has the same key in any order of runs, and a
 * repeated step gets a new key. Other systems have received these keys, so the results of this class must never change.
 *
 * <p>The counts are in a table in the state of the process. An entry has 40 bits of a hash, and 24 bits of count. A full table is emptied. After
 * that, a repeated input looks like a new input, and would get a key that was already used. So the number of these resets is part of the keys too.
 */
public final class EarlierUses {
    public static final int KEPT_MAX = 10_000;

    private static final long COUNT = (1 << 24) - 1;

    /**
     * A flag for {@link #countsInputs} in the runs after the first. It is stored as a prefix of the request's <i>shape</i>, which lists the types of
     * the request's fields.
     */
    static final ByteString MARK = ByteString.copyFrom(new byte[1]);

    private EarlierUses() {}

    /**
     * Returns whether the keys of this run count steps by name and input. Otherwise they count steps by name only. The first run stores this flag in
     * {@code counts_inputs}, and later runs store it as {@link #MARK}.
     */
    public static boolean countsInputs(ProcessStateOrBuilder state) {
        return state.getRuns() == 0
                ? state.getCountsInputs()
                : state.getRequestShape().startsWith(MARK);
    }

    /** Returns the shape of the current request without the prefix {@link #MARK}. */
    public static ByteString requestShape(ProcessState state) {
        var shape = state.getRequestShape();
        return shape.startsWith(MARK) ? shape.substring(MARK.size()) : shape;
    }

    /** Returns how many earlier runs since the last reset have had this step or child. */
    public static int of(ProcessState state, ProcessCall call) {
        var entries = entriesOf(state);
        if (!entries.hasRemaining()) return 0;
        var hash = hashOf(call);
        while (entries.hasRemaining()) {
            var entry = entries.get();
            if ((entry & ~COUNT) == hash) return (int) (entry & COUNT);
        }
        return 0;
    }

    public static int size(ProcessState state) {
        return entriesOf(state).remaining();
    }

    /** Adds the steps and children of the run that ends. */
    static void count(ProcessState.Builder state) {
        var used = state.getCallsList().stream()
                .filter(call -> call.getKind() == ProcessCall.Kind.STEP || call.getAwaitsEnd() && call.hasValue())
                .map(EarlierUses::hashOf)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        var entries = entriesOf(state);
        var table = ByteBuffer.allocate((entries.remaining() + used.size()) * Long.BYTES);
        var overflows = false;
        while (entries.hasRemaining()) {
            var entry = entries.get();
            overflows |= (entry & COUNT) == COUNT;
            table.putLong(used.remove(entry & ~COUNT) ? entry + 1 : entry);
        }
        used.forEach(hash -> table.putLong(hash + 1));
        if (overflows || table.position() > KEPT_MAX * Long.BYTES)
            state.clearInputUses().setUseResets(state.getUseResets() + 1);
        else state.setInputUses(ByteString.copyFrom(table.flip()));
    }

    private static LongBuffer entriesOf(ProcessStateOrBuilder state) {
        return state.getInputUses().asReadOnlyByteBuffer().asLongBuffer();
    }

    private static long hashOf(ProcessCall call) {
        var identity = Calls.of(call.getKind(), call.getName())
                .setDigest(call.getDigest())
                .build();
        return OutcomeRecords.digest(identity).asReadOnlyByteBuffer().getLong() & ~COUNT;
    }
}
