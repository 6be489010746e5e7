package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.internal.core.metadata.token.Murmur3Token;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EntityListing.EntityPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Lists entities in the order of the tokens of their first partitions, which are never deleted. Each page continues after the last token of the
 * previous page. An entity can therefore be missed only if two partitions have the same token and a page ends between them. Among 100 million
 * partitions, the probability that any two have the same token is 1 in 4,000.
 */
public final class RingWalk {
    private final Requests requests;
    private final Cql cql;
    private final Partitions partitions;

    public RingWalk(Requests requests, Cql cql, Partitions partitions) {
        this.requests = requests;
        this.cql = cql;
        this.partitions = partitions;
    }

    public CompletableFuture<EntityPage> page(String prefix, String cursor, int max) {
        return page(prefix, cursor, max, (entity, token) -> {});
    }

    /** @param onToken gets the token of each first partition */
    public CompletableFuture<EntityPage> page(String prefix, String cursor, int max, BiConsumer<String, Long> onToken) {
        return scan(prefix, cursor, max, row -> {
            if (row.getLong("bucket") == 0)
                onToken.accept(String.valueOf(row.getString("entity")), row.getLong("place"));
        });
    }

    /** @param onPartition gets the row of every scanned partition, not only of each entity's first partition */
    CompletableFuture<EntityPage> scan(String prefix, String cursor, int max, Consumer<Row> onPartition) {
        long place;
        try {
            place = cursor.isEmpty() ? Long.MIN_VALUE : Long.parseLong(cursor);
        } catch (NumberFormatException wrong) {
            return CompletableFuture.failedFuture(new LostCursor(cursor, "it is not a Cassandra token"));
        }
        return requests.sendForAll(cql.findPartitions(place, Long.MAX_VALUE, max), () -> byRange(place, max))
                .thenCompose(rows -> {
                    rows.forEach(onPartition);
                    var next = rows.size() < max
                            ? ""
                            : Long.toString(rows.get(rows.size() - 1).getLong("place"));
                    return extents(rows.stream()
                                    .filter(row -> row.getLong("bucket") == 0)
                                    .filter(row -> String.valueOf(row.getString("entity"))
                                            .startsWith(prefix))
                                    .filter(row -> !row.isNull("head"))
                                    .toList())
                            .thenApply(found -> new EntityPage(found, next));
                });
    }

    private CompletableFuture<List<Row>> byRange(long place, int max) {
        var found = new ArrayList<Row>();
        var reached = new AtomicLong(place);
        return Futures.repeat(() -> {
                    var start = reached.get();
                    if (start == Long.MAX_VALUE || found.size() == max) return CompletableFuture.completedFuture(false);
                    var end = requests.rangeEnd(start + 1);
                    var read =
                            cql.findPartitions(start, end, max - found.size()).setRoutingToken(new Murmur3Token(end));
                    return requests.sendForAll(read).thenApply(rows -> {
                        // The replicas of a read are chosen for the last token of its range. If a change of the ring
                        // has split the range meanwhile, these replicas may lack rows of the first part of the range.
                        // The rows are then dropped, and the shorter range is read.
                        if (requests.rangeEnd(start + 1) < end) return true;
                        found.addAll(rows);
                        reached.set(end);
                        return true;
                    });
                })
                .thenApply(done -> found);
    }

    private CompletableFuture<List<EntityExtent>> extents(List<Row> firstPartitions) {
        var found = firstPartitions.stream().map(this::extent).toList();
        return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
                .thenApply(done -> found.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Returns the extent of an entity. If the first partition is sealed, the entity's head may be in a later partition, so the last partition is
     * read.
     */
    private CompletableFuture<EntityExtent> extent(Row row) {
        var entity = String.valueOf(row.getString("entity"));
        var first = Cql.tail(0, row);
        var last = first.isSealed() ? partitions.last(entity) : CompletableFuture.completedFuture(first);
        return last.thenApply(tail -> new EntityExtent(entity, tail.head(), tail.deleted()));
    }
}
