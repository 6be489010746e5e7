package dev.parvi.persistence.cassandra.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of the partitions that grow with the number of entities. Each server reports the largest one in its files, without reading any. */
public final class PartitionSizes {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.PartitionSizes");
    private static final int WARNING_MEBIBYTES = 100;
    private static final String QUERY =
            "SELECT mebibytes FROM system_views.max_partition_size WHERE keyspace_name = ? AND table_name = ?";

    private final CqlSession session;
    private final String keyspace;

    public PartitionSizes(CqlSession session, String keyspace) {
        this.session = session;
        this.keyspace = keyspace;
    }

    /** Logs the warnings a minute after the start, and then every hour. */
    public void watch(ScheduledExecutorService timer) {
        Runnable check = () -> {
            var unused = warnings(WARNING_MEBIBYTES).thenAccept(all -> all.forEach(LOG::warn));
        };
        var unused = timer.scheduleWithFixedDelay(check, 1, 60, TimeUnit.MINUTES);
    }

    /** Returns a sentence for each table with a partition above this size. */
    CompletableFuture<List<String>> warnings(long mebibytesMax) {
        return warning("list_entry", "an index", "Index fewer entities", mebibytesMax)
                .thenCombine(
                        warning(
                                "timer_time",
                                "the scheduled commands of a consumer",
                                "Set parvi.node.consumer-workers = 16, or divide them among several consumers",
                                mebibytesMax),
                        (first, second) -> Stream.concat(first, second).toList());
    }

    private CompletableFuture<Stream<String>> warning(String table, String content, String advice, long max) {
        return session.getMetadata().getNodes().values().stream()
                .filter(node -> node.getDistance() != NodeDistance.IGNORED)
                .map(node -> largest(node, table))
                .reduce(CompletableFuture.completedFuture(0L), (some, other) -> some.thenCombine(other, Math::max))
                .thenApply(size -> size <= max
                        ? Stream.empty()
                        : Stream.of("a partition of " + keyspace + "." + table + ", with " + content + ", has up to "
                                + size + " MiB. Compactions and repairs slow down as it grows. "
                                + advice));
    }

    /** Returns 0 if the server does not respond or denies access. */
    private CompletableFuture<Long> largest(Node node, String table) {
        return session.executeAsync(
                        SimpleStatement.newInstance(QUERY, keyspace, table).setNode(node))
                .handleAsync(
                        (rows, failure) -> {
                            if (failure != null)
                                LOG.debug(
                                        "the partitions of {} at {} are not checked",
                                        table,
                                        node.getEndPoint(),
                                        failure);
                            var row = failure == null ? rows.one() : null;
                            return row == null ? 0L : row.getLong("mebibytes");
                        },
                        Runnable::run)
                .toCompletableFuture();
    }
}
