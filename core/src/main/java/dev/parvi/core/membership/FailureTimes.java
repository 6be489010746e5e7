package dev.parvi.core.membership;

/** The times of {@code parvi.node.failure}, in milliseconds. */
public record FailureTimes(long acceptablePause, long stableAfter, long unstableAfter) {
    /**
     * The lower bound of {@link #storePause}. A busy store may take much longer to answer than a node does, so {@code acceptable-pause} may be too
     * short for the store.
     */
    private static final long STORE_PAUSE_MIN = 3_000;

    private static final long STUCK_MIN = 6_000;

    /** Returns how long a link may fail until it is broken. */
    public long tolerance() {
        return acceptablePause + stableAfter;
    }

    /**
     * Returns the limit for two delays. If the store is silent for longer, the node counts as cut off from the store. If the node's {@link WorkCheck}
     * takes longer, the node counts as stuck.
     */
    public long storePause() {
        return Math.max(acceptablePause, STORE_PAUSE_MIN);
    }

    /** Returns how long a node may be stuck, while other nodes can work, before it is evicted. */
    long stuckTolerance() {
        return Math.max(stableAfter, STUCK_MIN);
    }
}
