package dev.parvi.persistence.cassandra.history;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import dev.parvi.persistence.cassandra.epochs.Watermarks;
import dev.parvi.persistence.cassandra.history.AppendTimings.Timing;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for events that entities have loaded, but that the feed may lack. This concerns only data from owners without a watermark. A conditional
 * append can be stored after the feed has passed its epoch, and such an owner did not announce that append again when it took over the entity. The
 * announcement of the entity's next event covered the late append too. So only the last append of an entity can be missing.
 */
public final class MissedAppends {
    private static final int PAGE = 500;

    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.MissedAppends");

    private final AppendTimings timings;
    private final Watermarks watermarks;
    private final Partitions partitions;
    private final LateAppends lateAppends;

    public MissedAppends(AppendTimings timings, Watermarks watermarks, Partitions partitions, LateAppends lateAppends) {
        this.timings = timings;
        this.watermarks = watermarks;
        this.partitions = partitions;
        this.lateAppends = lateAppends;
    }

    /** Returns the first revision of each append that the feed may lack, by the name of its log. Reads the whole store, and so blocks for long. */
    public Map<String, Long> find(RingWalk walk, boolean announces) {
        var found = new ConcurrentSkipListMap<String, Long>();
        var expired = new AtomicLong();
        var cursor = "";
        do {
            var at = cursor;
            cursor = StoreRetries.get(() -> walk.page("", at, PAGE)
                    .thenCompose(page -> Requests.forEach(
                                    page.entities(), extent -> check(extent.entity(), found, expired, announces))
                            .thenApply(all -> page.next()))
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(RequestFailure.toContract(failure))));
        } while (!cursor.isEmpty());
        if (expired.get() > 0)
            LOG.warn(
                    "The last events of {} logs are older than feed-epochs-kept, so it is unknown whether consumers have missed them. Each is delivered again when its entity is first loaded",
                    expired);
        return found;
    }

    private CompletableFuture<Void> check(
            String entity, Map<String, Long> found, AtomicLong expired, boolean announces) {
        return partitions
                .last(entity)
                .thenCompose(tail -> judge(entity, tail).thenCompose(timing -> {
                    if (timing == Timing.EXPIRED) expired.incrementAndGet();
                    if (timing != Timing.LATE) return Futures.done();
                    found.put(entity, tail.from());
                    return announces ? lateAppends.beforeLoad(entity, tail) : Futures.done();
                }));
    }

    private CompletableFuture<Timing> judge(String entity, PartitionState tail) {
        var settled = CompletableFuture.completedFuture(Timing.IN_TIME);
        if (!LateAppends.isNeeded(entity, tail)) return settled;
        var append = tail.lastAppend(entity);
        return watermarks
                .reaching(append.owner(), 0)
                .thenCompose(watermark -> watermark.isPresent()
                        ? settled
                        : watermarks
                                .noteOn(append)
                                .thenCompose(note ->
                                        note == Watermarks.Note.ANNOUNCED ? settled : timings.judge(entity, tail)));
    }
}
