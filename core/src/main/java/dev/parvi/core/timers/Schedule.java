package dev.parvi.core.timers;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The stored commands that are due at a time. An owner is a worker of a consumer, identified by the log in which it stores its position. A timer
 * belongs to an entity whose events the owner handles, and has a name there.
 */
public interface Schedule {
    /**
     * Prepares for timers that another process has stored. Call this when the owner has moved to this process, after its log is recovered
     * and before the first change.
     */
    default void recover(String owner) {}

    /**
     * Returns timers of the owner in the order of their times.
     *
     * @param untilMillis the last time, in milliseconds since 1970
     * @param max the maximum number of timers, at least 1
     */
    CompletableFuture<List<Timer>> due(String owner, long untilMillis, int max);

    /** Like {@link #due}, but leaves out the timers before the first time, however many there are. */
    CompletableFuture<List<Timer>> between(String owner, long fromMillis, long untilMillis, int max);

    /** Returns all timers of one entity. */
    CompletableFuture<List<Timer>> of(String owner, String entity);

    /**
     * Returns a page of all timers of an owner, in an order that depends on the store. A page with fewer than {@code max} is the last. A timer that
     * exists during all reads appears at least once.
     *
     * @param after the last timer of the previous page
     */
    CompletableFuture<List<Timer>> page(String owner, @Nullable Timer after, int max);

    /**
     * Like {@link #page}, but never writes, and reads a bounded number of rows. It may omit overdue timers instead of searching among those that were removed.
     *
     * @param after {@link Excerpt#end} of the previous call
     */
    default CompletableFuture<Excerpt> peek(String owner, @Nullable Timer after, int max) {
        return page(owner, after, max).thenApply(page -> Excerpt.of(page, max));
    }

    /** Removes timers whose commands have an outcome, except those that were set again by a later revision. */
    CompletableFuture<Void> remove(String owner, List<Timer> done);

    /**
     * Changes the times of timers whose commands must be sent again to later ones, except those that were set again by a later revision.
     */
    CompletableFuture<Void> postpone(String owner, List<Postponement> later);

    /**
     * A change of the timers of one entity.
     *
     * @param entity the id with the type, such as {@code auction/a1}
     * @param name the name of the timer, or {@link #ALL}
     * @param revision the revision of the event that caused the change. Each event changes a timer at most once
     * @param timeMillis the time of the timer, or {@link #CANCELLED}
     * @param command the command in binary form; empty for a cancellation
     */
    record Change(String entity, String name, long revision, long timeMillis, ByteString command) {
        /** The name that stands for all timers of the entity that were set by earlier revisions. */
        public static final String ALL = "";

        private static final long CANCELLED = Long.MIN_VALUE;

        public static Change set(Timer timer) {
            return new Change(timer.entity, timer.name, timer.revision, timer.timeMillis, timer.command);
        }

        public static Change cancel(String entity, String name, long revision) {
            return new Change(entity, name, revision, CANCELLED, ByteString.EMPTY);
        }

        /** Returns the timer that is set. */
        public Timer timer() {
            return new Timer(entity, name, revision, timeMillis, command);
        }

        public boolean isCancellation() {
            return timeMillis == CANCELLED;
        }

        /** Returns the size that counts against the limits of queues. */
        public static long sizeBytes(List<Change> changes) {
            var sum = 0L;
            for (var change : changes) sum += 128 + change.command.size();
            return sum;
        }
    }

    /**
     * Some timers in a row. More may follow even if there are none here.
     *
     * @param end the place up to which the timers were read, or null if no more follow
     */
    record Excerpt(List<Timer> timers, @Nullable Timer end) {
        /** Takes a page that is full unless it is the last. */
        public static Excerpt of(List<Timer> page, int max) {
            return new Excerpt(page, page.size() < max ? null : page.get(max - 1));
        }
    }

    /** A new time for a timer. */
    record Postponement(Timer timer, long untilMillis) {}

    /** A stored timer. */
    record Timer(String entity, String name, long revision, long timeMillis, ByteString command) {
        /** The name of the timer of an alarm. The names of a consumer's timers begin with other characters. */
        public static final String ALARM = "!";

        /** Returns the timer with another time. */
        public Timer at(long newTimeMillis) {
            return new Timer(entity, name, revision, newTimeMillis, command);
        }
    }
}
