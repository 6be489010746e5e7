package dev.parvi.persistence.cassandra.epochs;

/**
 * States that the feed has each append that one owner has announced up to an epoch, except for appends that are noted as unconfirmed.
 *
 * @param lastUnconfirmed the last epoch with such an exception, or 0
 */
public record Watermark(long epoch, long lastUnconfirmed) {
    /** An owner appends in at most this many epochs after its stored watermark. All nodes must use the same value. */
    public static final long REACH = 2 * Epochs.OPEN;

    /** The epoch in the watermark of a store that has closed. Stored data depends on it. */
    static final long FINAL = 1L << 40;

    public boolean isFinal() {
        return epoch == FINAL;
    }

    /** Returns whether all appends of this epoch are confirmed. */
    public boolean covers(long announcedIn) {
        return lastUnconfirmed < announcedIn && announcedIn <= epoch;
    }
}
