package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.Mark;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Judges from timestamps whether the feed has found the last append of a partition. Normally the
 * {@link dev.parvi.persistence.cassandra.epochs.Watermark} of the append's owner proves that. This class is for stored appends whose owner has no
 * watermark.
 *
 * <p>The write timestamp of a conditional write is the time of its Paxos ballot. When the feed reads a partition serially, that read completes or
 * supersedes every earlier ballot. The feed can therefore have missed an append only if the ballot came after the read. This class compares the
 * time of the ballot with the times of announcements, which is possible only as long as the announcements are kept.
 */
public final class AppendTimings {
    /**
     * An epoch stays open for at least four seconds, and clocks may differ by a second. So an append that lands more than three seconds after its
     * announcement counts as late.
     */
    private static final long IN_TIME_MICROS = TimeUnit.SECONDS.toMicros(Epochs.OPEN - 1);

    /**
     * If an append was late and its writer is still running, the writer announces the append again in a later epoch. That announcement is searched
     * for in this many following epochs.
     */
    private static final int LATER_EPOCHS = 64;

    private final Requests requests;
    private final Cql cql;
    private final FeedCql feedCql;
    private final Epochs epochs;

    enum Timing {
        IN_TIME,
        LATE,

        /** The append was plain, so its timestamp is not a time and cannot be compared. Unless it was acknowledged, no entity has loaded it yet. */
        PLAIN,

        /** The announcements of the append's epoch are deleted, so there is no time to compare with. */
        EXPIRED
    }

    public AppendTimings(Requests requests, Cql cql, FeedCql feedCql, Epochs epochs) {
        this.requests = requests;
        this.cql = cql;
        this.feedCql = feedCql;
        this.epochs = epochs;
    }

    CompletableFuture<Timing> judge(String entity, PartitionState tail) {
        if (tail.cas().isPlain()) return CompletableFuture.completedFuture(Timing.PLAIN);
        return epochs.read().thenCompose(seen -> {
            if (seen.finds(tail.epoch())) return CompletableFuture.completedFuture(Timing.IN_TIME);
            // A plain append was either acknowledged, which proves that it was in time, or a takeover has announced it
            // again after it was stored. So only a conditional append can have been stored too late: the first append
            // of a partition, or any append to a partition without a term.
            var isFirst = tail.from() <= tail.first() || tail.term().equals(Term.NONE);
            if (tail.epoch() < seen.first())
                return CompletableFuture.completedFuture(isFirst ? Timing.EXPIRED : Timing.IN_TIME);
            var landed = isFirst
                    ? requests.sendForAll(cql.findAdded(entity, tail))
                            .thenApply(rows -> rows.isEmpty()
                                    ? Long.MAX_VALUE
                                    : rows.get(0).getLong("time"))
                    : CompletableFuture.completedFuture(0L);
            return landed.thenCompose(micros -> isLateForAll(entity, tail, micros))
                    .thenApply(isLate -> isLate ? Timing.LATE : Timing.IN_TIME);
        });
    }

    private CompletableFuture<Boolean> isLateForAll(String entity, PartitionState tail, long landedMicros) {
        var later = LongStream.rangeClosed(tail.epoch() + 1, tail.epoch() + LATER_EPOCHS)
                .boxed()
                .toList();
        return isLate(entity, tail, tail.epoch(), landedMicros)
                .thenCompose(isLate -> isLate
                        ? Requests.forEach(later, epoch -> isLate(entity, tail, epoch, landedMicros))
                                .thenApply(all -> !all.contains(false))
                        : CompletableFuture.completedFuture(false));
    }

    /**
     * Returns whether the feed may have passed this epoch without finding the append. A short time between announcement and append is no proof,
     * because the announcement itself may have been late. An epoch closes when the epoch {@link Epochs#OPEN} + 1 after it begins. So this method also
     * reads the first announcements of that later epoch and of its predecessor. If one of them was written before this announcement and its append
     * were both stored, the append counts as late.
     */
    private CompletableFuture<Boolean> isLate(String entity, PartitionState tail, long epoch, long landedMicros) {
        return feedCql.findMarksOf(entity, List.of(epoch)).send(requests).thenCompose(marks -> {
            var announced = withTimes(marks)
                    .filter(mark -> mark.revision() <= tail.from())
                    .mapToLong(Mark::timestamp)
                    .max();
            if (announced.isEmpty() || landedMicros - announced.getAsLong() > IN_TIME_MICROS)
                return CompletableFuture.completedFuture(true);
            var complete = Math.max(landedMicros, announced.getAsLong());
            return Requests.forEach(
                            List.of(epoch + Epochs.OPEN, epoch + Epochs.OPEN + 1),
                            closing -> feedCql.findFirstMarks(closing, 1).send(requests))
                    .thenApply(others -> others.stream()
                            .flatMap(AppendTimings::withTimes)
                            .anyMatch(mark -> mark.timestamp() < complete));
        });
    }

    private static Stream<Mark> withTimes(List<Row> marks) {
        return marks.stream().map(Mark::of).filter(Mark::hasTime);
    }
}
