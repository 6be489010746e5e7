package dev.parvi.core.membership;

import dev.parvi.protobuf.DelayReport;
import dev.parvi.protobuf.Eviction.Cause;

/** Whether the work of this node completes, and how it compares with the work of another node. Times are milliseconds of the node's running time. */
final class OwnWork {
    /** Drivers back off, so other nodes may need as long as an outage has lasted to work again, up to this time. */
    private static final long RECOVERY_MILLIS = 30_000;

    /** Nodes that are short of the same thing differ by less. */
    private static final int SLOWER_BY = 4;

    private static final int BUSIER_BY = 2;
    private static final int BUSY_PER_SECOND = 50;

    private final FailureTimes settings;
    private final StoreLink store;
    private WorkState state = new WorkState(0, Cause.SLOW_STORE, false, false, false, 0);
    private long recoveredAt = Long.MIN_VALUE;

    OwnWork(FailureTimes settings, StoreLink store) {
        this.settings = settings;
        this.store = store;
    }

    void onChecked(WorkState found, long now) {
        state = found;
        if (isStuck()) recoveredAt = Math.max(recoveredAt, now + Math.min(lagMillis(), RECOVERY_MILLIS));
    }

    long lagMillis() {
        return Math.max(state.lagMillis(), store.silenceMillis());
    }

    boolean isStuck() {
        return lagMillis() > settings.storePause();
    }

    Cause obstacle() {
        return store.isLacking() ? Cause.WITHOUT_STORE : state.obstacle();
    }

    long perSecond() {
        return state.perSecond();
    }

    /** Returns whether a fault that this node had too may still explain why another node is stuck. */
    boolean isRecovering(long now) {
        return now <= recoveredAt;
    }

    /**
     * Returns whether this node shows that the fault of a stuck node is that node's own.
     *
     * @param isNew whether the other node is still loading and compiling its classes
     */
    boolean outdoes(DelayReport stuck, boolean isNew) {
        if (!store.isPrompt() || !state.hasWritten()) return false;
        // A node of release 7 reports no lag.
        if (stuck.getLagMillis() > 0 && stuck.getLagMillis() < SLOWER_BY * state.lagMillis()) return false;
        return switch (stuck.getPeers().getObstacle()) {
            case BLOCKED_LOG -> !state.isLogStalled();
            // A ring may have lost only some ranges, which the check of this node has happened to miss.
            case FAILING_STORE -> !state.hasFailedLately();
            case SLOW_STORE, BLOCKED_THREADS -> !isNew && !isBusier(stuck) && !state.hasFailedLately();
            default -> true;
        };
    }

    private boolean isBusier(DelayReport other) {
        return other.getWorkPerSecond() > Math.max(BUSY_PER_SECOND, BUSIER_BY * state.perSecond());
    }
}
