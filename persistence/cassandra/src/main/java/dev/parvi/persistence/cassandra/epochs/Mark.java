package dev.parvi.persistence.cassandra.epochs;

import com.datastax.oss.driver.api.core.cql.Row;

/**
 * The announcement that an entity has events from a revision on.
 *
 * @param bucket the partition at which to begin
 * @param timestamp the number of the epoch if it precedes an append, and otherwise the microseconds of a clock
 */
public record Mark(long epoch, String entity, long revision, long bucket, long timestamp) {
    public static Mark of(Row row) {
        return new Mark(
                row.getLong("epoch"),
                String.valueOf(row.getString("entity")),
                row.getLong("revision"),
                row.getLong("bucket"),
                row.getLong("time"));
    }

    /**
     * Returns whether it also covers events that are stored under earlier epochs, as all announcements of earlier releases do. The announcement of
     * an append must not: if the append is fenced, its revision is that of an old event.
     */
    public boolean repeats() {
        return timestamp != epoch;
    }
}
