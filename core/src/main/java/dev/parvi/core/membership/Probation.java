package dev.parvi.core.membership;

import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.Eviction.Cause;
import java.util.Set;

/**
 * Decides when a new node may join. Every new node must reach all members first.
 *
 * <p>An evicted node may restart with the same fault, such as a bad network. It cannot be recognized, because a restarted pod gets a new address. So
 * while a recently evicted node is not replaced, every new node is on <i>probation</i>: for 5 to 30 seconds, it must reach all members and complete
 * its {@link WorkCheck} without a failure. Evictions of processes that had simply ended do not count.
 *
 * <p>A round of these checks fails if it takes longer than {@link FailureTimes#storePause}. No node therefore passes its probation while the store is
 * that slow.
 */
public final class Probation {
    private static final long FIRST_MILLIS = 5_000;
    private static final long MILLIS_MAX = 30_000;
    private static final long REMEMBERED_MILLIS = 600_000;
    private static final Set<Cause> OF_WORK =
            Set.of(Cause.FAILING_STORE, Cause.SLOW_STORE, Cause.BLOCKED_THREADS, Cause.BLOCKED_LOG);

    private final FailureTimes settings;
    private final long millisMax;
    private long flawlessSince;
    private long checkedAt;

    /** @param giveUpMillis the time after which a node that has not joined ends */
    public Probation(FailureTimes settings, long giveUpMillis, long now) {
        this.settings = settings;
        this.millisMax = Math.min(MILLIS_MAX, giveUpMillis / 2);
        this.flawlessSince = now;
        this.checkedAt = now;
    }

    /** Returns how long the checks must succeed. The time doubles with each recent eviction, so that a fault that comes and goes is noticed too. */
    public long millisFor(Roster roster, long timeOfDay) {
        var recent = roster.list().getEvictionsList().stream()
                .filter(eviction -> eviction.getCause() != Cause.UNLOCKED && eviction.getCause() != Cause.REFUSING)
                .filter(eviction ->
                        timeOfDay - eviction.getTimeMillis() < REMEMBERED_MILLIS || isMissedForWork(eviction))
                .toList();
        if (recent.stream().allMatch(Eviction::getIsReplaced)) return 0;
        var times = recent.stream().map(Eviction::getTimeMillis).distinct().count();
        return Math.min(millisMax, FIRST_MILLIS << Math.min(times - 1, Byte.SIZE));
    }

    /**
     * Returns whether the node was evicted because it could not work, and is not replaced yet. Such a node still reaches all members, so only the
     * probation keeps it out. Its eviction therefore counts however old it is.
     */
    private static boolean isMissedForWork(Eviction eviction) {
        return !eviction.getIsReplaced() && OF_WORK.contains(eviction.getCause());
    }

    /**
     * Adds the result of a check of all members and of the node's work. A check that ends late has failed, because this process or the store was
     * slow.
     */
    public void onChecked(boolean hasReachedAll, long now) {
        if (!hasReachedAll || now - checkedAt > settings.storePause()) flawlessSince = now;
        checkedAt = now;
    }

    public boolean hasLasted(long millis) {
        return checkedAt - flawlessSince >= millis;
    }
}
