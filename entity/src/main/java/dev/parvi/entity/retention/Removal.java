package dev.parvi.entity.retention;

import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.delivery.ConsumerProgress;
import dev.parvi.entity.delivery.DeliveryStore;
import dev.parvi.entity.delivery.HandledMarks;
import dev.parvi.entity.delivery.Withheld;
import dev.parvi.entity.outcomes.LogPages;
import dev.parvi.entity.outcomes.Logs;
import dev.parvi.entity.outcomes.RemovalLog;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.RemovalEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** Removes the start of logs that were listed together. It fails with {@link Withheld} if data is old enough, but still needed. Thread-safe. */
final class Removal {
    /** Covers the difference between clocks, and the time from the decision of an event to its acknowledgement. */
    private static final Duration COPY_MARGIN = Duration.ofMinutes(1);

    /** A copy that is less behind delays removals without being reported. */
    private static final Duration COPY_LAG_USUAL = Duration.ofMinutes(2);

    private final DeliveryStore store;
    private final ConsumerProgress progress;
    private final Map<String, Long> copies;
    private final Instant now;

    Removal(DeliveryStore store, Map<String, Long> copies, Instant now) {
        this.store = store;
        this.progress = new ConsumerProgress(store, "the removal", store::awaitFeed);
        this.copies = new TreeMap<>(copies);
        this.now = now;
    }

    ConsumerProgress progress() {
        return progress;
    }

    boolean isOlder(long millis, Duration age) {
        return millis <= now.toEpochMilli() - age.toMillis();
    }

    /** Returns the time from which an entry ages. A key remains until its own time is old, or newer keys would be refused. */
    static long ageFrom(EventRecord event) {
        return Math.max(event.getTimeMillis(), event.hasOutcome() ? KeyTimes.of(event.getOutcome()) : 0);
    }

    /** Returns whether all copies have what was stored at this time. */
    boolean isCopied(long millis) {
        return copies.values().stream().allMatch(copied -> millis <= copied - COPY_MARGIN.toMillis());
    }

    /** Throws if a copy is far behind. */
    void reportCopies() {
        copies.forEach((name, millis) -> {
            if (isOlder(millis, COPY_LAG_USUAL))
                throw new Withheld(
                        "the removal waits for " + name + ", which has nothing since " + Instant.ofEpochMilli(millis));
        });
    }

    /**
     * Removes the old start of a log.
     *
     * @param lastOf returns the last entry that can go if this one and all before it are old, or 0. A negative result ends the search
     * @param ageFrom returns the time from which an entry ages
     * @param isUnused fails if the entries up to this one are needed. It is asked again just before they are removed
     */
    CompletableFuture<Void> removeOld(
            DeliveryStore.Extent log,
            String entity,
            Duration keep,
            ToLongFunction<Logs.Entry> lastOf,
            ToLongFunction<Logs.Entry> ageFrom,
            LongFunction<CompletableFuture<Void>> isUnused) {
        var last = new AtomicLong();
        var lacksCopy = new AtomicBoolean();
        return LogPages.scan(store, log.log(), log.removed() + 1, log.head(), entry -> {
                    var millis = ageFrom.applyAsLong(entry);
                    var removable = lastOf.applyAsLong(entry);
                    if (removable < 0 || !isOlder(millis, keep)) return false;
                    lacksCopy.set(!isCopied(millis));
                    if (!lacksCopy.get()) last.set(Math.max(last.get(), removable));
                    return !lacksCopy.get();
                })
                .thenCompose(done -> last.get() <= log.removed()
                        ? Futures.done()
                        : isUnused.apply(last.get())
                                .thenCompose(unused -> announce(log, entity, last.get()))
                                .thenCompose(announced -> isUnused.apply(last.get()))
                                .thenCompose(unused -> store.erase(log.log(), last.get())))
                .thenRun(() -> {
                    if (lacksCopy.get()) reportCopies();
                });
    }

    /** Stores what must remain of the outcomes up to this entry. */
    private CompletableFuture<Void> announce(DeliveryStore.Extent log, String entity, long last) {
        var times = RemovalEntry.newBuilder();
        return LogPages.all(store, log.log(), log.removed() + 1, last, page -> {
                    var outcomes = Logs.outcomesOf(page);
                    outcomes.forEach(outcome -> RemovalLog.include(outcome, times));
                    return HandledMarks.mark(store, progress, outcomes);
                })
                .thenCompose(marked -> times.build().equals(RemovalEntry.getDefaultInstance())
                        ? Futures.done()
                        : Futures.repeat(() -> RemovalLog.read(store, entity)
                                .thenCompose(removals -> removals.advance(times.build()))
                                .thenApply(isStored -> !isStored)));
    }
}
