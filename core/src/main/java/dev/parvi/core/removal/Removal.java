package dev.parvi.core.removal;

import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.positions.ConsumerProgress;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.HandledMarks;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.RemovalEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** Removes the start of logs that were listed together. It fails with {@link Withheld} if data is old enough, but still needed. Thread-safe. */
final class Removal {
    /** Covers the difference between clocks, and the time from the decision of an event to its acknowledgement. */
    private static final Duration COPY_MARGIN = Duration.ofMinutes(1);

    /** A copy that is less behind delays removals without being reported. */
    private static final Duration COPY_LAG_USUAL = Duration.ofMinutes(2);

    private static final Duration POSITION_AGE_MAX = Duration.ofSeconds(1);

    /** A key that delays a removal by more than this is reported. */
    private static final Duration KEY_AHEAD_USUAL = Duration.ofMinutes(15);

    private static final int ENDS_MAX = 1_024;

    private final DeliveryStore store;
    private final ConsumerProgress progress;
    private final InstantSource clock;
    private final Instant now;
    private final boolean mayBeInterrupted;
    private volatile Map<String, Long> copies = Map.of();
    private volatile Instant positionsAt;

    /** @param mayBeInterrupted whether a removal from these logs may have ended after the store had begun it */
    Removal(DeliveryStore store, InstantSource clock, boolean mayBeInterrupted) {
        this.store = store;
        this.progress = new ConsumerProgress(store, "the removal", store::awaitFeed);
        this.clock = clock;
        this.now = clock.instant();
        this.positionsAt = now;
        this.mayBeInterrupted = mayBeInterrupted;
    }

    /** Must precede the other methods. */
    CompletableFuture<Void> readCopies() {
        return Copies.read(store).thenAccept(read -> copies = new TreeMap<>(read));
    }

    /** An operator may reset a consumer at any time, so positions are not used for long. */
    ConsumerProgress progress() {
        var time = clock.instant();
        if (Duration.between(positionsAt, time).abs().compareTo(POSITION_AGE_MAX) > 0) {
            positionsAt = time;
            progress.forgetPositions();
        }
        return progress;
    }

    /** Stores mark events as removed, and then delete them in several steps. */
    CompletableFuture<Void> complete(DeliveryStore.Extent log) {
        return mayBeInterrupted
                        && log.removed() > 0
                        && (log.removed() < log.head() || log.log().startsWith(RemovedKeys.PREFIX))
                ? store.erase(log.log(), log.removed())
                : Futures.done();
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
        var ends = new ArrayList<Long>();
        var lacksCopy = new AtomicBoolean();
        var isKeyAhead = new AtomicBoolean();
        return LogPages.scan(store, log.log(), log.removed() + 1, log.head(), entry -> {
                    var millis = ageFrom.applyAsLong(entry);
                    var removable = lastOf.applyAsLong(entry);
                    if (removable < 0) return false;
                    if (!isOlder(millis, keep)) {
                        isKeyAhead.set(entry.event().hasOutcome()
                                && isOlder(entry.event().getTimeMillis(), keep.plus(KEY_AHEAD_USUAL)));
                        return false;
                    }
                    lacksCopy.set(!isCopied(millis));
                    if (!lacksCopy.get() && removable > log.removed()) add(removable, ends);
                    return !lacksCopy.get();
                })
                .thenCompose(done -> ends.isEmpty() ? Futures.done() : removeTo(ends, log, entity, isUnused))
                .thenRun(() -> {
                    if (lacksCopy.get()) reportCopies();
                    if (isKeyAhead.get())
                        throw new Withheld(
                                "the removal waits for a key whose time was in the future; correct the clock of its sender");
                });
    }

    /** A long list loses every second of its entries. */
    private static void add(long end, List<Long> ends) {
        if (ends.size() == ENDS_MAX) for (var n = ENDS_MAX - 1; n > 0; n -= 2) ends.remove(n);
        ends.add(end);
    }

    /** Tries earlier ends if the last one is needed, and still fails then. Otherwise a consumer that is always late would prevent all removals. */
    private CompletableFuture<Void> removeTo(
            List<Long> ends, DeliveryStore.Extent log, String entity, LongFunction<CompletableFuture<Void>> isUnused) {
        long last = ends.get(ends.size() - 1);
        return isUnused.apply(last)
                .thenCompose(unused -> announce(log, entity, last))
                .thenCompose(announced -> isUnused.apply(last))
                .thenCompose(unused -> store.erase(log.log(), last))
                .exceptionallyCompose(failure -> ends.size() > 1 && Failures.cause(failure) instanceof Withheld
                        ? removeTo(ends.subList(0, ends.size() / 2), log, entity, isUnused)
                                .thenCompose(partly -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Stores what must remain of the outcomes up to this entry. */
    private CompletableFuture<Void> announce(DeliveryStore.Extent log, String entity, long last) {
        var times = RemovalEntry.newBuilder();
        return LogPages.all(store, log.log(), log.removed() + 1, last, page -> {
                    var outcomes = Logs.outcomesOf(page);
                    outcomes.forEach(outcome -> RemovalLog.include(outcome, times));
                    return HandledMarks.mark(store, progress(), outcomes)
                            .thenCompose(marked -> RemovedKeys.keep(store, entity, page));
                })
                .thenCompose(marked -> times.build().equals(RemovalEntry.getDefaultInstance())
                        ? Futures.done()
                        : Futures.repeat(() -> RemovalLog.read(store, entity)
                                .thenCompose(removals -> removals.advance(times.build()))
                                .thenApply(isStored -> !isStored)));
    }
}
