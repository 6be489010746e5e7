package dev.parvi.persistence.cassandra.connection;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import java.time.Duration;

/**
 * Keeps the tombstones of tables whose rows are only candidates from stopping reads. Cassandra aborts a read that meets more than {@code
 * tombstone_failure_threshold} deleted rows, deleted cells or bounds of deleted ranges. It does not count those that are older than {@code
 * gc_grace_seconds}, and a request can state the time by which their age is measured. Write timestamps are not affected.
 *
 * <p>A deleted row may then be returned by a replica that has missed the deletion. The caller must check each row that it finds.
 */
public final class Tombstones {
    /** The latest time that all supported servers accept, in the year 2038. */
    private static final int FUTURE_SECONDS = Integer.MAX_VALUE - 1;

    private static final int PAST_SECONDS = 1_500_000_000;

    /** Cassandra's default for {@code gc_grace_seconds}, which the events have. */
    private static final Duration UNTIL_REPAIR = Duration.ofDays(10);

    private Tombstones() {}

    /** Returns a read for which each replica drops its tombstones before it counts them. The replica still has to skip them. */
    public static BoundStatement uncounted(BoundStatement read) {
        return read.setNowInSeconds(FUTURE_SECONDS);
    }

    /** Returns a deletion whose tombstone the next compaction may drop. A low {@code gc_grace_seconds} would also drop the table's hints. */
    public static BoundStatement shortLived(BoundStatement deletion) {
        return deletion.setNowInSeconds(PAST_SECONDS);
    }

    /** Returns a deletion whose tombstone waits for the next repair, whatever the table's {@code gc_grace_seconds} are. */
    public static BoundStatement lasting(BoundStatement deletion, long nowMillis) {
        return deletion.setNowInSeconds((int)
                Math.min(FUTURE_SECONDS - 1L, UNTIL_REPAIR.plusMillis(nowMillis).toSeconds()));
    }
}
