package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessState;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

/** Derives the keys and random numbers of a process. Other systems have already received these keys, so no formula here may ever change. */
record ProcessKeys(String entity, ProcessState state) {
    private static final Pattern NUMBERED = Pattern.compile("(?s)(.*) #(\\d{1,9})");

    /** Returns whether the current run has begun without a journal, and so uses other formulas for its keys. */
    boolean areEarlier() {
        return ProcessEngine.ofKeys(state).isEarlier();
    }

    /**
     * Returns the suffix that distinguishes the use of a step or receiver in this run from its uses in earlier runs. The number of the run would not
     * do, because a restore from a backup can change it. For example, a repeated signal may then begin a new run before a charge instead of after it,
     * and the charge must still keep its key. So the suffix counts only the earlier runs that have used this step or receiver.
     */
    String useOf(String subject) {
        var uses = state.getUsesOrDefault(ProcessEvents.bucketOf(subject), 0);
        return uses == 0 ? "" : "+" + uses;
    }

    private String useOfStep(ProcessCall step) {
        if (!EarlierUses.countsInputs(state)) return useOf(step.getName());
        var uses = EarlierUses.of(state, step);
        return (uses == 0 ? "" : "+" + uses) + (state.getUseResets() == 0 ? "" : "~" + state.getUseResets());
    }

    /** Returns the prefix of the cause keys of the process. A cause key names the events that a command of the process causes. */
    String ofCauses() {
        return areEarlier() ? entity : hex(state.getName());
    }

    /**
     * Returns the name of the next run, which seeds the run's random numbers. The name derives from all requests so far, so each run gets other
     * numbers.
     */
    ByteString next(Message request) {
        return digest("run" + hex(state.getRunName()) + "/" + hex(OutcomeRecords.digest(request)));
    }

    String ofStep(ProcessCall step) {
        if (!step.getStepKey().isEmpty()) return step.getStepKey();
        if (!areEarlier() || !step.getDigest().isEmpty())
            return hex(digest(((step.getCompensates() || step.getUndoes()) && !areEarlier() ? "compensation/" : "step/")
                    + hex(step.getDigest()) + useOfStep(step) + "/" + step.getName()));
        var numbered = NUMBERED.matcher(step.getName());
        return entity + "/"
                + (numbered.matches() ? numbered.group(2) + "/" + numbered.group(1) : "1/" + step.getName());
    }

    /** Returns the source of random bits for the function. The algorithm of {@link Random} is specified, so another JDK replays the same numbers. */
    IntSupplier randomOfFunction(Instant startedAt) {
        return areEarlier()
                ? new Random(31 * startedAt.toEpochMilli() + entity.hashCode() * 0x9E3779B97F4A7C15L)::nextInt
                : random("");
    }

    /**
     * Returns a repeatable source of random bits for a purpose. The bits depend on all 128 bits of the digest that names the process, which a seed of
     * {@link Random} could not hold.
     */
    IntSupplier random(String purpose) {
        var drawn = new AtomicLong();
        return () -> digest("random" + hex(state.getRunName()) + "/" + drawn.getAndIncrement() + "/" + purpose)
                .asReadOnlyByteBuffer()
                .getInt();
    }

    private ByteString digest(String purpose) {
        return OutcomeRecords.digest(StringValue.of(ofCauses() + "/" + purpose));
    }

    static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
