package dev.parvi.core.copy;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the progress of several threads and reports it. */
public final class Tally {
    private final Progress progress;
    private final AtomicLong ownRecords = new AtomicLong();
    private Totals totals;

    public Tally(Progress progress, Totals totals) {
        this.progress = progress;
        this.totals = totals;
    }

    /** Adds what was read of one log. */
    public void add(String id, Totals more) {
        var counted = CopiedLogs.counted(id, more);
        if (counted.events() < more.events()) progress.onOwnRecords(ownRecords.addAndGet(more.events()));
        add(counted);
    }

    public void add(Totals more) {
        progress.on(sum(more), -1);
    }

    /** Adds to the totals without calling {@link Progress#on}, for callers that report the progress themselves. */
    synchronized Totals sum(Totals more) {
        totals = totals.plus(more);
        return totals;
    }

    public synchronized Totals totals() {
        return totals;
    }
}
