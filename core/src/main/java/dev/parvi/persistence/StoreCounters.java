package dev.parvi.persistence;

import dev.parvi.core.logs.DataKind;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.StoreHealth.Stats;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/** Counts the operations of a store and logs lost fences. Thread-safe. */
public final class StoreCounters {

    private final LongAdder commits = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder appends = new LongAdder();
    private final LongAdder events = new LongAdder();
    private final LongAdder fenced = new LongAdder();

    /** Counts an append that was stored or fenced. */
    public void onAnswered(Append append, AppendResult result) {
        result.fold(
                appended -> {
                    appends.increment();
                    events.add(append.records().size());
                    return appended;
                },
                lost -> {
                    onFenced(append, lost);
                    return lost;
                });
    }

    /** Counts a committed transaction with changes. */
    public void onCommitted() {
        commits.increment();
    }

    /** Counts writes that failed for other reasons than a lost fence. */
    public void onFailed(int writes) {
        failed.add(writes);
    }

    public long commits() {
        return commits.sum();
    }

    /**
     * Returns the current values.
     *
     * @param queued writes accepted and not yet answered
     * @param stalled the duration of the current transaction
     */
    public Stats toStats(int queued, Duration stalled) {
        return new Stats(appends.sum(), events.sum(), commits.sum(), fenced.sum(), failed.sum(), queued, stalled);
    }

    private void onFenced(Append append, Fenced lost) {
        // Parvi's own logs have several writers by design: nodes that start together, operators, and purges. The
        // slower ones read what the others have written and continue.
        if (!DataKind.isEntity(append.entity()) || StoredEvents.startsProcess(append)) return;
        fenced.increment();
        // Only a companion has lost, which a slow delivery causes without a second owner.
        if (lost.headRevision() == append.expectedRevision()) return;
        LoggerFactory.getLogger(EventStore.class)
                .warn(
                        "{}; another writer has appended events, and nothing was stored for writer {}",
                        lost.describe(append),
                        append.writer());
    }
}
