package dev.parvi.core.copy;

/** Receives the progress. Called often and by several threads, so it must return quickly. */
@FunctionalInterface
public interface Progress {
    /**
     * Called after each step.
     *
     * @param share the completed share, between 0 and 1; negative if the total is unknown
     */
    void on(Totals soFar, double share);

    /** Called with the number of records in Parvi's own logs so far, which are not part of the totals. */
    default void onOwnRecords(long count) {}

    /** Returns an implementation that does nothing. */
    static Progress silent() {
        return (soFar, share) -> {};
    }
}
