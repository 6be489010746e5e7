package dev.parvi.persistence.pekkojournal;

import java.time.Duration;

/**
 * The progress of an inspection or an import. It is not nested in {@link JournalReport}, because the Javadoc tool of JDK 17 crashes on a public
 * type in a record that it does not document.
 */
public record JournalProgress(long persistenceIds, long events, Duration since) {
    /** Returns the average number of events per second. */
    public long rate() {
        return events * 1_000 / Math.max(1, since.toMillis());
    }
}
