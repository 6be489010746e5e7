package dev.parvi.core.membership;

/**
 * A budget for the time in which something may fail. Each failure uses up its duration, and each healthy period restores a quarter of its duration. A
 * single short failure is therefore soon forgotten, but something that fails for more than a fifth of the time uses up the whole budget.
 */
final class Allowance {
    private static final int GOOD_PER_RESTORED = 4;

    private final long millisMax;
    private double usedMillis;

    Allowance(long millisMax) {
        this.millisMax = Math.max(1, millisMax);
    }

    void onFailing(long millis) {
        usedMillis = Math.min(millisMax, usedMillis + millis);
    }

    void onWorking(long millis) {
        usedMillis = Math.max(0, usedMillis - (double) millis / GOOD_PER_RESTORED);
    }

    void restore() {
        usedMillis = 0;
    }

    int usedPercent() {
        return (int) (usedMillis / millisMax * Observations.BROKEN);
    }

    boolean isUsedUp() {
        return usedMillis >= millisMax;
    }
}
