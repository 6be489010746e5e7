package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.protobuf.ProcessCall;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

/**
 * Derives the keys and random numbers of a process. Other systems have these keys, so no result may ever change.
 *
 * @param name empty if the process has begun in the earlier form
 */
record ProcessKeys(String entity, ByteString name) {
    private static final Pattern NUMBERED = Pattern.compile("(?s)(.*) #(\\d{1,9})");

    /** Returns the start of the keys that name the events which the process causes. */
    String ofCauses() {
        return name.isEmpty() ? entity : hex(name);
    }

    /** Returns the name of the next run. It follows from all requests so far, so no key repeats. */
    ByteString next(Message request) {
        return digest("run/" + hex(OutcomeRecords.digest(request)));
    }

    String ofStep(ProcessCall step) {
        if (!name.isEmpty() || !step.getDigest().isEmpty())
            return hex(digest((step.getCompensates() && !name.isEmpty() ? "compensation/" : "step/")
                    + hex(step.getDigest()) + "/" + step.getName()));
        var numbered = NUMBERED.matcher(step.getName());
        return entity + "/"
                + (numbered.matches() ? numbered.group(2) + "/" + numbered.group(1) : "1/" + step.getName());
    }

    /** Returns the source of random bits for the function. The algorithm of {@link Random} is specified, so another JDK replays the same numbers. */
    IntSupplier randomOfFunction(Instant startedAt) {
        return name.isEmpty()
                ? new Random(31 * startedAt.toEpochMilli() + entity.hashCode() * 0x9E3779B97F4A7C15L)::nextInt
                : random("");
    }

    /** Returns random bits that depend on all 128 bits of the name. */
    IntSupplier random(String purpose) {
        var drawn = new AtomicLong();
        return () -> digest("random/" + drawn.getAndIncrement() + "/" + purpose)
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
