package dev.parvi.persistence.sql;

/**
 * Computes how many writes are worth waiting for before a commit. The number grows while writes arrive during commits and shrinks when
 * they stop, similar to TCP's congestion window: many callers share a sync, and a single caller never waits.
 */
final class GroupPacing {
    private final int max;
    private int target = 1;

    GroupPacing(int max) {
        this.max = max;
    }

    int target() {
        return target;
    }

    /** Adapts to one commit: its size, whether arrivals had stopped, and how many writes arrived during it. */
    void committed(int gathered, boolean arrivalsStopped, int waiting) {
        if (arrivalsStopped) target = Math.max(1, Math.max(gathered, target * 3 / 4));
        else if (waiting > target / 8) target = Math.min(max, target + 1 + target / 8);
    }
}
