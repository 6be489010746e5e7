package dev.parvi.persistence.cassandra.connection;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Two clocks that measure elapsed time: a monotonic clock, and the time of day. The first may stop while a virtual machine is suspended,
 * and the second may be set back, so the longer of the two results counts.
 */
public record Clocks(LongSupplier nanos, LongSupplier millis) {
    public static final Clocks SYSTEM = new Clocks(System::nanoTime, System::currentTimeMillis);

    public Moment now() {
        return new Moment(nanos.getAsLong(), millis.getAsLong());
    }

    /** A reading of both clocks. */
    public record Moment(long nanos, long millis) {
        /** Returns whether less than this limit has passed since this reading, by both clocks. */
        public boolean isWithin(Duration limit, Moment now) {
            return now.nanos - nanos < limit.toNanos() && Math.abs(now.millis - millis) < limit.toMillis();
        }
    }
}
