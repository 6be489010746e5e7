package dev.parvi.sharding;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Determines whether other nodes may have removed this one and taken over its entities without its knowledge. This is
 * possible after the process was paused, and while it cannot reach every member of the cluster. The store refuses the
 * events of such a node, but replies without events would come from an outdated state.
 */
final class OwnershipDoubt {
    /** Shorter than any node waits before it removes another. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Longer than a node needs to learn that it was removed. */
    private static final long LASTS_NANOS = Duration.ofMinutes(1).toNanos();

    private final BooleanSupplier isCutOff;
    private final LongSupplier nanos;
    private final LongSupplier millis;
    private volatile Moment seen;
    private volatile long endNanos;

    /** @param isCutOff returns whether a member of the cluster is unreachable */
    OwnershipDoubt(BooleanSupplier isCutOff) {
        this(isCutOff, System::nanoTime, System::currentTimeMillis);
    }

    OwnershipDoubt(BooleanSupplier isCutOff, LongSupplier nanos, LongSupplier millis) {
        this.isCutOff = isCutOff;
        this.nanos = nanos;
        this.millis = millis;
        this.seen = now();
        this.endNanos = seen.nanos();
    }

    /** Records that the process runs. Must be called every second. */
    void onRunning() {
        var now = now();
        if (isPausedSince(now) || isCutOff.getAsBoolean()) endNanos = now.nanos() + LASTS_NANOS;
        seen = now;
    }

    /** Also true at once after a pause, before any other thread has noticed it. */
    boolean exists() {
        var now = now();
        return now.nanos() - endNanos < 0 || isPausedSince(now) || isCutOff.getAsBoolean();
    }

    /** While a virtual machine is suspended, only the wall clock may continue. */
    private boolean isPausedSince(Moment now) {
        return now.nanos() - seen.nanos() > PAUSE.toNanos() || now.millis() - seen.millis() > PAUSE.toMillis();
    }

    private Moment now() {
        return new Moment(nanos.getAsLong(), millis.getAsLong());
    }

    private record Moment(long nanos, long millis) {}
}
