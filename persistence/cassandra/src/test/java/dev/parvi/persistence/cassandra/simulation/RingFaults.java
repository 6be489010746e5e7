package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.function.BooleanSupplier;

/** Decides what happens to each message of the ring. Each seed has its own rates. */
public final class RingFaults {
    /** Long enough for an epoch to close and be read. */
    private static final int LATE_MILLIS_MAX = 12_000;

    private final EventLoop loop;
    private final int lostPermille;
    private final int latePermille;
    private int missedPermille;
    private final int stalledPermille;
    private BooleanSupplier isActive = () -> false;
    private long busyUntil;
    private boolean missesEvents;

    RingFaults(EventLoop loop) {
        this.loop = loop;
        lostPermille = loop.oneOf(0, 2, 10);
        latePermille = loop.oneOf(0, 5, 30);
        missedPermille = loop.oneOf(0, 50, 300);
        stalledPermille = loop.oneOf(0, 50, 200);
    }

    public void happenWhile(BooleanSupplier condition) {
        isActive = condition;
    }

    void setMissesEvents(boolean always) {
        missesEvents = always;
    }

    void missOften() {
        missedPermille = 800;
    }

    /** Returns when the last late message arrives. */
    public long busyUntil() {
        return busyUntil;
    }

    long delay() {
        return happens(latePermille) ? longDelay() : loop.below(3);
    }

    long longDelay() {
        return awaited(loop.below(loop.oneOf(30, 300, 3_000, LATE_MILLIS_MAX)));
    }

    boolean loses() {
        return happens(lostPermille);
    }

    /** Returns whether a write reaches one replica late or never. */
    boolean missesReplica(String table) {
        return missesEvents && table.equals("event") || happens(missedPermille);
    }

    /** Returns whether an append stalls, or ends halfway. Appends are too rare for the faults of all messages. */
    boolean hitsAppend() {
        return happens(stalledPermille);
    }

    /** The first append of a partition has a protocol of its own, and is rarer still. */
    boolean stallsAppend(boolean isFirst) {
        return happens(isFirst ? 3 * stalledPermille : stalledPermille);
    }

    long stall() {
        return awaited(LATE_MILLIS_MAX - loop.below(LATE_MILLIS_MAX * 2 / 3));
    }

    private long awaited(long delay) {
        busyUntil = Math.max(busyUntil, loop.now() + delay);
        return delay;
    }

    private boolean happens(int permille) {
        return permille > 0 && isActive.getAsBoolean() && loop.below(1_000) < permille;
    }
}
