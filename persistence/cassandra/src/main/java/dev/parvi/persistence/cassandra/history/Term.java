package dev.parvi.persistence.cassandra.history;

import org.jspecify.annotations.Nullable;

/**
 * The number of conditional writes to a partition, stored in the column {@code turn}. Each of them starts a term, in which only the owner
 * appends events plainly.
 *
 * @param number 0 before the first conditional write, and in partitions of schema version 2, which have no plain appends
 */
public record Term(long number) {
    static final Term NONE = new Term(0);

    /**
     * The timestamp of a plain append is its revision, plus {@code 1 << REVISION_BITS} for each term. A takeover that discards an append lowers the
     * revision, but one append has far fewer events than a term adds. So the plain appends of a later term always have higher timestamps.
     */
    private static final int REVISION_BITS = 20;

    static Term of(@Nullable Long column) {
        return column == null ? NONE : new Term(column);
    }

    @Nullable
    Long toColumn() {
        return number == 0 ? null : number;
    }

    Term next() {
        return new Term(number + 1);
    }

    /**
     * Returns the timestamp of an event that is appended plainly. It does not depend on a clock. It grows with the term and within the
     * term, and is far lower than the ballots that are the timestamps of conditional writes.
     */
    public long timestamp(long revision) {
        return (number << REVISION_BITS) + revision;
    }
}
