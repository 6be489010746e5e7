package dev.parvi.core.membership;

/**
 * Whether this node is short of processor time, by the time that its rounds are late. Its messages pass many threads, each of which waits as long
 * as a round does. So answers take much longer than rounds, although all links and nodes work.
 */
final class Starvation {
    private static final long LOST_MILLIS_MAX = 8_000;
    private static final int STARVED_PERCENT = 20;

    private final Allowance lost = new Allowance(LOST_MILLIS_MAX);

    /** A single long pause is no starvation, so it counts only as much as a short one. */
    void onRound(long runningMillis, long lostMillis) {
        if (lostMillis > 0) lost.onFailing(Math.min(lostMillis, 2 * runningMillis));
        else lost.onWorking(runningMillis);
    }

    boolean isStarved() {
        return lost.usedPercent() >= STARVED_PERCENT;
    }
}
