package dev.parvi.core.workers;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.time.Moment;

/**
 * Decides when a worker that has reached the end of the feed reads it again. A hint, which is a notice that an event was stored, only makes the read
 * sooner, so hints may be lost or repeated.
 */
final class Polling {
    static final long USUAL_MILLIS = 100;
    private static final long QUIET_MILLIS = 1_000;

    /**
     * How long a worker keeps the usual interval after its last activity. After that time, it reads less often. The feed of some stores shows a new
     * event only after a delay, and advances only while it is read. Fewer reads during that delay would hold the event back further, so this time
     * exceeds the longest delay.
     */
    private static final long ACTIVE_MILLIS = DeliveryStore.FEED_DELAY_MAX.toMillis() * 3 / 2;

    private final boolean isPrompt;
    private long activeAt;
    private long readAt;
    private boolean isHinted;
    private boolean hasHadHint;

    /**
     * The time of the first hint since the last event, or -1. An open transaction may still keep the hinted event out of the feed, so the worker soon
     * reads again.
     */
    private long missedAt = -1;

    /** @param isPrompt whether a hint is a reason to read at once */
    Polling(boolean isPrompt, Moment now) {
        this.isPrompt = isPrompt;
        this.activeAt = now.uptime();
    }

    void onHint(Moment now) {
        activeAt = now.uptime();
        isHinted = isPrompt;
        hasHadHint = isPrompt;
    }

    /** Returns whether a hint has arrived since the last read began. */
    boolean isHinted() {
        return isHinted;
    }

    /** Returns whether a hint has ever made a read sooner. */
    boolean hasHadHint() {
        return hasHadHint;
    }

    void onReading(Moment now) {
        if (isHinted && missedAt < 0) missedAt = now.uptime();
        isHinted = false;
    }

    void onPage(DeliveryStore.Page page, Moment now) {
        var hasEvents = !page.events().isEmpty() || !page.damaged().isEmpty();
        if (hasEvents || page.delayMillis() > 0) activeAt = now.uptime();
        if (hasEvents || now.uptime() - missedAt > USUAL_MILLIS) missedAt = -1;
        readAt = now.uptime();
    }

    /**
     * Returns the uptime of the next read.
     *
     * @param since when the worker had finished its last page
     * @param mayRest whether nothing waits for the feed, and all nodes send hints
     */
    long nextRead(long since, boolean mayRest) {
        if (isHinted) return since;
        if (missedAt >= 0) return since + Math.max(2, readAt - missedAt);
        var interval = mayRest && since - activeAt >= ACTIVE_MILLIS ? QUIET_MILLIS : USUAL_MILLIS;
        // The workers of a node read at the same moments, so that a store can answer them with one query.
        return since - since % interval + interval;
    }
}
