package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Completes the change feed of a restored keyspace, by deriving the most recent announcements from the events and writing them again.
 *
 * <p>The feed finds an event through its announcement, a row in another table. Cassandra's snapshots of two tables are from different moments, so a
 * restored event may lack its announcement. Nothing else would repair that, because a restored watermark may state that the feed has the event. Each
 * announcement is written into the epoch of its event, so readers get no event twice or out of order. The restored current epoch may also be older
 * than the events, and is then moved past them.
 */
public final class FeedCompletion {
    /**
     * The number of recent epochs whose announcements are written again. An epoch lasts at least a second, so this covers snapshots of tables that
     * were taken up to an hour apart.
     */
    private static final long EPOCHS = 3_600;

    private static final int PAGE = 500;

    private final Requests requests;
    private final Cql cql;
    private final FeedCql feedCql;
    private final Epochs epochs;
    private final Partitions partitions;
    private final RingWalk walk;
    private final Leftovers leftovers;
    private volatile long firstEpoch;

    public FeedCompletion(
            Requests requests, Cql cql, FeedCql feedCql, Epochs epochs, Partitions partitions, RingWalk walk) {
        this.requests = requests;
        this.cql = cql;
        this.feedCql = feedCql;
        this.epochs = epochs;
        this.partitions = partitions;
        this.walk = walk;
        this.leftovers = new Leftovers(partitions);
    }

    /**
     * Handles one page of entities, and returns the cursor of the next page, or an empty string after the last page.
     *
     * <p>If the keyspace has {@link Leftovers}, this method fails, but only after it has handled the last page. The operator may still want to export
     * such a keyspace, and an export needs a complete feed.
     */
    public CompletableFuture<String> completePage(String cursor) {
        var scanned = new ArrayList<Row>();
        return (cursor.isEmpty() ? findFirstEpoch() : Futures.done())
                .thenCompose(found -> walk.scan("", cursor, PAGE, scanned::add))
                .thenCompose(page -> epochs.catchUp(scanned.stream()
                                .mapToLong(row -> stateOf(row).epoch())
                                .max()
                                .orElse(0))
                        .thenCompose(moved -> Requests.forEach(page.entities(), extent -> complete(extent.entity())))
                        .thenCompose(completed -> Requests.forEach(
                                scanned, row -> leftovers.check(String.valueOf(row.getString("entity")), stateOf(row))))
                        .thenApply(checked -> {
                            if (page.next().isEmpty()) leftovers.requireNone();
                            return page.next();
                        }));
    }

    private static PartitionState stateOf(Row row) {
        return Cql.tail(row.getLong("bucket"), row);
    }

    /**
     * Finds the first epoch to complete. The current epoch may have been restored from a much later snapshot than the announcements. So this method
     * counts {@link #EPOCHS} back from the last epoch that has announcements, not from the current epoch.
     */
    private CompletableFuture<Void> findFirstEpoch() {
        return epochs.read().thenCompose(seen -> {
            var last = new AtomicLong(seen.current());
            return Futures.repeat(() -> {
                        var some = LongStream.rangeClosed(last.get() - Epochs.OPEN, last.get())
                                .boxed()
                                .toList();
                        return feedCql.findMarkedEpochs(some)
                                .send(requests)
                                .thenApply(marks -> marks.isEmpty() && last.addAndGet(-some.size()) >= seen.first());
                    })
                    .thenRun(() -> firstEpoch = Math.max(seen.first(), last.get() - Epochs.OPEN - EPOCHS));
        });
    }

    private CompletableFuture<Void> complete(String entity) {
        return partitions
                .last(entity)
                .thenCompose(tail -> tail.lastCount() > 0 && tail.epoch() < firstEpoch
                        ? Futures.done()
                        : complete(entity, tail.bucket()));
    }

    /** Announces the recent events of this partition. Continues with earlier partitions until it finds an event from before {@link #firstEpoch}. */
    private CompletableFuture<Void> complete(String entity, long bucket) {
        return requests.sendForAll(cql.findEvents(entity, bucket)).thenCompose(rows -> {
            var firstRevisions = new TreeMap<Long, Long>();
            rows.forEach(row -> firstRevisions.merge(row.getLong("epoch"), row.getLong("number"), Math::min));
            var isLast = bucket == 0 || !firstRevisions.headMap(firstEpoch).isEmpty();
            return Requests.forEach(
                            List.copyOf(firstRevisions.tailMap(firstEpoch).entrySet()),
                            first -> requests.send(feedCql.mark(first.getKey(), entity, first.getValue(), bucket)))
                    .thenCompose(marked -> isLast ? Futures.done() : complete(entity, bucket - 1));
        });
    }
}
