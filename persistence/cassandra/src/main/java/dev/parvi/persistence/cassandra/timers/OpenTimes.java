package dev.parvi.persistence.cassandra.timers;

import dev.parvi.core.timers.Schedule.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Knows from which time on the timers of one owner must be read: this process knows no rows before this limit. A timer with an earlier
 * time lowers it, and so does a row of another process that a sweep finds. Thread-safe.
 *
 * <p>The timestamps of stored limits grow with the revisions of the owner, so a process that was replaced can no longer change the limit. A
 * process that has stored no timers must not change it either, because the previous one may still add some.
 */
final class OpenTimes {
    /** The stored limit is lower, so that it need not be changed for each timer in the recent past. */
    private static final long LOWER_MILLIS = Duration.ofMinutes(5).toMillis();

    private static final long STORED_EVERY_MILLIS = Duration.ofSeconds(10).toMillis();

    /** A row before the limit is overlooked for about this long at most. */
    private static final long SWEEP_EVERY_NANOS = Duration.ofMinutes(10).toNanos();

    /** Later than the microseconds of a clock, which were used before. */
    private static final long TIMESTAMP_MIN = 1L << 52;

    private static final long TIMESTAMPS_PER_REVISION = 1L << 24;

    /** The number of running writes by their earliest time. */
    private final TreeMap<Long, Integer> writing = new TreeMap<>();

    private Place from;
    private long storedMillis;
    private long timestamp;
    private boolean isFenced;
    private boolean isSweeping;
    private OptionalLong sweptNanos = OptionalLong.empty();
    private Reading reading = new Reading(Place.before(0));
    /** The first time of the rows that the reading may have missed, because they were written during it. */
    private long missedMillis;

    /** @param stored the limit that was stored last, 0 if there is none */
    OpenTimes(long stored) {
        this.from = Place.before(stored);
        this.storedMillis = stored;
    }

    /**
     * Announces new timers. Returns a limit that must be stored before them, if the stored one is too late or not fenced. Call {@link #end} when
     * they are stored.
     *
     * @param firstMillis the earliest of their times
     * @param revision an event of the owner that this process has stored
     */
    synchronized Optional<Limit> begin(long firstMillis, long revision) {
        begin(firstMillis);
        if (isFenced && firstMillis >= storedMillis) return Optional.empty();
        timestamp = Math.max(timestamp, TIMESTAMP_MIN + revision * TIMESTAMPS_PER_REVISION);
        return Optional.of(limit());
    }

    /** Announces rows after the limit. Call {@link #end} when they are written. */
    synchronized void begin(long firstMillis) {
        writing.merge(firstMillis, 1, Integer::sum);
        lower(firstMillis);
    }

    /** Includes the rows from this time on in the next reading. */
    synchronized void lower(long firstMillis) {
        from = from.orBefore(firstMillis);
        missedMillis = Math.min(missedMillis, firstMillis);
    }

    /** Returns whether the times before the limit must be read now: first when the owner has moved here, and then regularly. */
    synchronized boolean beginSweep(long nowNanos) {
        if (isSweeping) return false;
        if (sweptNanos.isPresent() && nowNanos - sweptNanos.getAsLong() < SWEEP_EVERY_NANOS) return false;
        sweptNanos = OptionalLong.of(nowNanos);
        isSweeping = true;
        return true;
    }

    synchronized void endSweep() {
        isSweeping = false;
    }

    /** Records that a limit from {@link #begin(long, long)} was stored. */
    synchronized void onStored(Limit limit) {
        isFenced = true;
        if (limit.timestamp == timestamp) storedMillis = limit.millis;
    }

    synchronized void end(long firstMillis) {
        writing.computeIfPresent(firstMillis, (time, writes) -> writes == 1 ? null : writes - 1);
    }

    synchronized Reading read() {
        missedMillis = writing.isEmpty() ? Long.MAX_VALUE : writing.firstKey();
        reading = new Reading(from);
        return reading;
    }

    /**
     * Moves the limit after rows were read, unless another reading has begun since. Returns it if it should be stored.
     *
     * @param first the first row that exists, or the end of the range that was read
     */
    synchronized Optional<Limit> advance(Reading finished, Place first) {
        if (finished != reading) return Optional.empty();
        from = first.orBefore(missedMillis);
        if (!isFenced || from.millis - LOWER_MILLIS - storedMillis < STORED_EVERY_MILLIS) return Optional.empty();
        var limit = limit();
        storedMillis = limit.millis;
        return Optional.of(limit);
    }

    private Limit limit() {
        return new Limit(Math.max(0, from.millis - LOWER_MILLIS), ++timestamp);
    }

    /** A reading of the rows from this place on. Not a record, because two with the same place differ. */
    static final class Reading {
        final Place from;

        private Reading(Place from) {
            this.from = from;
        }
    }

    /** A place among the rows by time. A time is not enough, because any number of deleted rows can have the same one. */
    record Place(long millis, String entity, String name) {
        static Place before(long millis) {
            return new Place(millis, "", "");
        }

        static Place of(Timer timer) {
            return new Place(timer.timeMillis(), timer.entity(), timer.name());
        }

        static Place behind(Timer timer) {
            return new Place(timer.timeMillis(), timer.entity(), timer.name() + '\0');
        }

        /** Returns this place, or the one before all rows of this time if that is earlier. */
        Place orBefore(long otherMillis) {
            return otherMillis <= millis ? before(otherMillis) : this;
        }
    }

    /**
     * A limit to store.
     *
     * @param timestamp later than that of each earlier limit
     */
    record Limit(long millis, long timestamp) {}
}
