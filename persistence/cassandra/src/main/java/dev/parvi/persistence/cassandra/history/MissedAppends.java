package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.Mark;
import dev.parvi.persistence.cassandra.epochs.Watermarks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Searches the data of earlier releases for events that entities have loaded, but that the feed may lack. Their takeovers announced no conditional
 * append again. The next event of the entity did, so only its last append can be missing.
 *
 * <p>The timestamp of a conditional write is the time at which it has landed. It is compared with the times of announcements, as long as these are
 * kept.
 */
public final class MissedAppends {
    private static final int PAGE = 500;

    /** An epoch is open for four seconds at least, and clocks may differ by one. */
    private static final long IN_TIME_MICROS = TimeUnit.SECONDS.toMicros(Epochs.OPEN - 1);

    /** How far to look for the second announcement of a slow writer that has survived. */
    private static final int LATER_EPOCHS = 64;

    private final Requests requests;
    private final Cql cql;
    private final FeedCql feedCql;
    private final Epochs epochs;
    private final Watermarks watermarks;
    private final Partitions partitions;
    private final LateAppends lateAppends;

    public MissedAppends(
            Requests requests,
            Cql cql,
            FeedCql feedCql,
            Epochs epochs,
            Watermarks watermarks,
            Partitions partitions,
            LateAppends lateAppends) {
        this.requests = requests;
        this.cql = cql;
        this.feedCql = feedCql;
        this.epochs = epochs;
        this.watermarks = watermarks;
        this.partitions = partitions;
        this.lateAppends = lateAppends;
    }

    /** Returns the first revision of each such append, by its log. Blocks for long. */
    public Map<String, Long> find(RingWalk walk, boolean announces) {
        var found = new ConcurrentSkipListMap<String, Long>();
        var cursor = "";
        do {
            var at = cursor;
            cursor = StoreRetries.get(() -> walk.page("", at, PAGE)
                    .thenCompose(page -> Requests.forEach(
                                    page.entities(), extent -> check(extent.entity(), found, announces))
                            .thenApply(all -> page.next()))
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(RequestFailure.toContract(failure))));
        } while (!cursor.isEmpty());
        return found;
    }

    private CompletableFuture<Void> check(String entity, Map<String, Long> found, boolean announces) {
        return partitions
                .last(entity)
                .thenCompose(tail -> mayBeMissed(entity, tail).thenCompose(mayBeMissed -> {
                    if (mayBeMissed) found.put(entity, tail.from());
                    return mayBeMissed && announces ? lateAppends.beforeLoad(entity, tail) : Futures.done();
                }));
    }

    private CompletableFuture<Boolean> mayBeMissed(String entity, PartitionState tail) {
        var append = tail.lastAppend(entity);
        var result = CompletableFuture.completedFuture(
                LateAppends.isNeeded(entity, tail) && !tail.cas().isPlain());
        result = and(result, () -> watermarks.reaching(append.owner(), 0).thenApply(Optional::isEmpty));
        result = and(
                result,
                () -> epochs.recent().thenApply(seen -> seen.first() <= tail.epoch() && !seen.finds(tail.epoch())));
        result = and(
                result,
                () -> requests.sendForAll(cql.findAdded(entity, tail))
                        .thenCompose(rows -> rows.isEmpty()
                                ? CompletableFuture.completedFuture(false)
                                : isLateForAll(entity, tail, rows.get(0).getLong("time"))));
        return and(result, () -> watermarks.noteOn(append).thenApply(note -> note != Watermarks.Note.ANNOUNCED));
    }

    private CompletableFuture<Boolean> isLateForAll(String entity, PartitionState tail, long landedMicros) {
        var later = LongStream.rangeClosed(tail.epoch() + 1, tail.epoch() + LATER_EPOCHS)
                .boxed()
                .toList();
        return and(
                isLate(entity, tail, tail.epoch(), landedMicros),
                () -> Requests.forEach(later, epoch -> isLate(entity, tail, epoch, landedMicros))
                        .thenApply(all -> !all.contains(false)));
    }

    /** The announcement may have been late too. Then other entities were announced before it, in epochs that have closed this one. */
    private CompletableFuture<Boolean> isLate(String entity, PartitionState tail, long epoch, long landedMicros) {
        return requests.sendForAll(feedCql.findMarksOf(entity, List.of(epoch))).thenCompose(marks -> {
            var announced = withTimes(marks)
                    .filter(mark -> mark.revision() <= tail.from())
                    .mapToLong(Mark::timestamp)
                    .max();
            if (announced.isEmpty() || landedMicros - announced.getAsLong() > IN_TIME_MICROS)
                return CompletableFuture.completedFuture(true);
            var complete = Math.max(landedMicros, announced.getAsLong());
            return Requests.forEach(
                            List.of(epoch + Epochs.OPEN, epoch + Epochs.OPEN + 1),
                            closing -> requests.sendForAll(feedCql.findFirstMarks(closing, 1)))
                    .thenApply(others -> others.stream()
                            .flatMap(MissedAppends::withTimes)
                            .anyMatch(mark -> mark.timestamp() < complete));
        });
    }

    private static Stream<Mark> withTimes(List<Row> marks) {
        return marks.stream().map(Mark::of).filter(Mark::repeats);
    }

    private static CompletableFuture<Boolean> and(
            CompletableFuture<Boolean> first, Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(holds -> holds ? second.get() : first);
    }
}
