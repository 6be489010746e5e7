package dev.parvi.core.membership;

import dev.parvi.protobuf.DelayReport;
import dev.parvi.protobuf.Eviction.Cause;

/** Whether the work of this node completes, and how it compares with the work of another node. Times are milliseconds of the node's running time. */
final class OwnWork {
    /**
     * The longest time for which {@link #isRecovering} stays true. Database drivers back off during an outage, so other nodes may recover from a
     * shared outage later than this node. This node therefore waits as long as it was stuck itself before it blames another node, but at most for
     * this time.
     */
    private static final long RECOVERY_MILLIS = 30_000;

    /** A stuck node is blamed only if it is this many times slower than this node. Nodes that suffer from the same shortage differ by less. */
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

    /** Returns whether this node has recently been stuck too. A fault that all nodes shared may then still explain why another node is stuck. */
    boolean isRecovering(long now) {
        return now <= recoveredAt;
    }

    /**
     * Returns whether this node works so much better than a stuck node that the fault must lie with the stuck node.
     *
     * @param isNew whether the other node is still loading and compiling its classes
     */
    boolean outdoes(DelayReport stuck, boolean isNew) {
        if (!store.isPrompt() || !state.hasWritten()) return false;
        // Nodes of release 7 do not report their lag, so a lag of 0 means that it is unknown, and is not compared.
        if (stuck.getLagMillis() > 0 && stuck.getLagMillis() < SLOWER_BY * state.lagMillis()) return false;
        return switch (stuck.getPeers().getObstacle()) {
            case BLOCKED_LOG -> !state.isLogStalled();
            // If a Cassandra ring has lost some ranges, all nodes are affected, but this node's check may by chance
            // have used only healthy ranges. So this node's other appends and loads must have succeeded too.
            case FAILING_STORE -> !state.hasFailedLately();
            case SLOW_STORE, BLOCKED_THREADS -> !isNew && !isBusier(stuck) && !state.hasFailedLately();
            default -> true;
        };
    }

    private boolean isBusier(DelayReport other) {
        return other.getWorkPerSecond() > Math.max(BUSY_PER_SECOND, BUSIER_BY * state.perSecond());
    }
}
