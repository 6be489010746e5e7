package dev.parvi.core.membership;

/**
 * Lets the oldest nodes try first when many nodes want to make the same append. The three oldest try at once, nine may try after one second, 27 after
 * two seconds, and so on. Many nodes therefore compete only if the append has not succeeded for seconds.
 */
final class Precedence {
    private static final int GROWTH = 3;
    private static final long STEP_MILLIS = 1_000;
    private static final long NEVER = Long.MAX_VALUE;

    private long wantedSince = NEVER;

    /** @param rank the number of nodes that should try before this one */
    boolean isTurnOf(long rank, long uptime) {
        wantedSince = Math.min(wantedSince, uptime);
        var delay = 0L;
        for (var admitted = (long) GROWTH; admitted <= rank; admitted *= GROWTH) delay += STEP_MILLIS;
        return uptime - wantedSince >= delay;
    }

    /** Call it while no append is wanted. */
    void reset() {
        wantedSince = NEVER;
    }
}
