package dev.parvi.core.membership;

/**
 * Detects that this node is short of processor time, from how late the rounds of the {@link FailureDetector} run. A round waits for a processor once,
 * but a message passes through many threads and waits once in each. Even a small delay of the rounds therefore means that answers are very late,
 * although all links and nodes work.
 */
final class Starvation {
    /**
     * The longest round that is not late. Rounds of a busy node take up to 300 ms on average. When rounds take 400 ms, answers already take longer
     * than the acceptable pause. The limit lies between the two values.
     */
    private static final long PUNCTUAL_MILLIS = FailureDetector.ROUND_MILLIS + 75;

    /** A single long pause is not starvation, so one late round counts for at most this time. */
    private static final long COUNTED_MILLIS_MAX = 1_000;

    private static final long LOST_MILLIS_MAX = 8_000;
    private static final int STARVED_PERCENT = 20;

    private final Allowance lost = new Allowance(LOST_MILLIS_MAX);

    void onRound(long millis) {
        if (millis > PUNCTUAL_MILLIS) lost.onFailing(Math.min(millis - PUNCTUAL_MILLIS, COUNTED_MILLIS_MAX));
        else lost.onWorking(millis);
    }

    boolean isStarved() {
        return lost.usedPercent() >= STARVED_PERCENT;
    }
}
