package dev.parvi.core.schema;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs how far a search has come, so that a long start does not look like a node that hangs. Not thread-safe. */
final class ScanProgress {
    private static final Logger LOG = LoggerFactory.getLogger(ScanProgress.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final String activity;
    private long loggedAt = System.nanoTime();
    private long searched;

    /** @param activity the start of each line, which names what is counted */
    ScanProgress(String activity) {
        this.activity = activity;
    }

    void add(int count) {
        searched += count;
        if (System.nanoTime() - loggedAt < INTERVAL.toNanos()) return;
        LOG.info("{}: {} so far", activity, searched);
        loggedAt = System.nanoTime();
    }
}
