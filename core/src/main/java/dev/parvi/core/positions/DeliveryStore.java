package dev.parvi.core.positions;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.timers.Schedule;
import dev.parvi.protobuf.EventRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What workers need of a store. */
public interface DeliveryStore extends Logs {
    /** The number of {@link Workers} with which each consumer begins. It must never change, because positions are stored for them. */
    int WORKERS = 4;

    /** The longest time until the feed of any store contains an event, unless it reports a delay. */
    Duration FEED_DELAY_MAX = Duration.ofSeconds(10);

    /** Returns the worker, counted from 0, that receives the events of this entity until it is divided. */
    default int workerOf(String entity) {
        return Workers.quarterOf(sliceOf(entity));
    }

    /** Returns the slice of the feed that has the events of this entity. */
    int sliceOf(String entity);

    /**
     * Reads the events of a type for one worker. The feed contains every acknowledged event, and those of an entity in order. The latest events of
     * an entity may appear again. Fails with {@link CursorLost} if the store cannot continue.
     *
     * @param cursor empty for the beginning, then {@link Page#next}
     */
    CompletableFuture<Page> feed(int worker, String entityType, String cursor, int max);

    /** Returns a cursor from which the feed contains every event that is acknowledged from now on. */
    CompletableFuture<String> feedEnd();

    /** Returns the head of a log for a caller that polls it. The result may miss the appends of other processes in the last tenth of a second. */
    default CompletableFuture<Long> recentHead(String log) {
        return head(log);
    }

    /** Returns a number that grows when another server answers, which may lack events that a worker has passed since its stored position. */
    default long serverChanges() {
        return 0;
    }

    /** Returns whether the feed usually contains an event as soon as it is acknowledged. */
    default boolean isFeedPrompt() {
        return true;
    }

    /**
     * Returns the first revision of the entity that the feed contains after the cursor, now or when its delay has passed. Returns 0 if there is
     * none, or if the store cannot find it quickly.
     */
    default CompletableFuture<Long> nextInFeed(String entity, String cursor) {
        return CompletableFuture.completedFuture(0L);
    }

    /** Like {@link #nextInFeed}, for the part of the feed whose delay has not passed. */
    default CompletableFuture<Long> nextDelayed(String entity) {
        return CompletableFuture.completedFuture(0L);
    }

    /** Completes when the feed has every event that was stored before this call. */
    CompletableFuture<Void> awaitFeed();

    /**
     * Lists the logs whose names have this prefix. Those that exist when the listing begins appear once.
     *
     * @param cursor empty for the first page, then {@link Listing#next}
     */
    CompletableFuture<Listing> list(String prefix, String cursor, int max);

    /** Returns false if each listing reads the whole store, whatever its prefix is. */
    boolean listsByPrefix();

    Schedule schedule();

    /** Appends an event to the log of the owner, and then changes its timers. Returns false, and changes nothing, if the append is fenced. */
    CompletableFuture<Boolean> changeTimers(
            String owner, long expectedHead, EventRecord event, List<Schedule.Change> changes);

    /** Returns the names of the consumers of a type that any release has declared, and that were not removed. */
    CompletableFuture<List<String>> consumersOf(String entityType);

    /** Returns the names of all consumers that may have stored something for entities of a type, also of those that were removed. */
    CompletableFuture<List<String>> writersOf(String entityType);

    /** Returns for each range the first of its events, if the store can read them together. Any list may be shorter than its range, or empty. */
    default CompletableFuture<List<List<Entry>>> prefetch(List<Range> ranges) {
        return CompletableFuture.completedFuture(Collections.nCopies(ranges.size(), List.of()));
    }

    /** @param from the first revision, or {@link #LAST} */
    record Range(String log, long from, int max) {
        public static final long LAST = 0;
    }

    /**
     * A page of the feed.
     *
     * @param damaged the events that cannot be read, without their content
     * @param isLast whether no more events are available now
     * @param delayMillis how much longer than usual stored events may have been waiting until they are available
     */
    record Page(List<Entry> events, List<Entry> damaged, String next, boolean isLast, long delayMillis) {}

    /** A log whose events up to {@code removed} are no longer stored. */
    record Extent(String log, long head, long removed) {}

    /** @param next empty after the last page */
    record Listing(List<Extent> logs, String next) {}

    /** A cursor is not from this store, or the data after it no longer exists. */
    final class CursorLost extends RuntimeException {
        public CursorLost(String reason) {
            super(reason, null, false, false);
        }
    }
}
