package dev.parvi.core.membership;

import dev.parvi.core.time.Moment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The time until which no other node can remove this node from the roster. The lease rests on <i>promises</i>: each other node promises not to remove
 * this node for a short time. This class records the promises that this node has received and given.
 *
 * <p>The receiver of a promise counts its duration from the moment when it asked. The giver counts from the later moment when it agreed, and keeps
 * the promise a tenth longer. The clocks of the two nodes may therefore differ by any offset, and by a tenth in speed. Only {@link #isValid} is
 * thread-safe.
 */
final class Lease {
    /** How long a challenge must remain unanswered before the challenger may replace the members. */
    static final long CHALLENGE_MILLIS = 3_000;

    private static final long UNCHALLENGED_MILLIS = 2_500;
    private static final long HELD_MILLIS = 1_000;
    private static final long PROMISED_MILLIS = 1_100;
    private static final Moment EXPIRED = Moment.ofUptime(Long.MIN_VALUE, Long.MIN_VALUE);

    /** By node, the time at which its latest promise was requested. */
    private final Map<Long, Moment> received = new HashMap<>();

    /** For each other node, the uptime until which this node must not remove it. */
    private final Map<Long, Long> given = new HashMap<>();

    /** The nodes whose removal has begun. */
    private final Set<Long> condemned = new HashSet<>();

    private Moment unchallenged = EXPIRED;
    private volatile Moment until = EXPIRED;

    /**
     * While a virtual machine is suspended, its uptime may stand still although its time of day continues. So the lease has an end on each clock, and
     * is valid only while neither end is reached.
     */
    boolean isValid(Moment now) {
        var end = until;
        return now.uptime() < end.uptime() && now.millis() < end.millis();
    }

    void onReceived(long node, Moment requested) {
        received.merge(node, requested, Lease::later);
    }

    /** @param begun the start of a request to the store that has found this node in the roster, and no open challenge */
    void onUnchallenged(Moment begun) {
        unchallenged = later(unchallenged, begun);
    }

    /**
     * Computes the end of the lease.
     *
     * @param others the nodes that could remove this one
     * @param canBeReplaced whether another cluster may be founded
     */
    void renew(Set<Long> others, boolean canBeReplaced, Moment now) {
        received.keySet().retainAll(others);
        var end = canBeReplaced ? plus(unchallenged, UNCHALLENGED_MILLIS) : plus(now, HELD_MILLIS);
        for (var other : others) {
            var promised = plus(received.getOrDefault(other, EXPIRED), HELD_MILLIS);
            end = Moment.ofUptime(Math.min(end.millis(), promised.millis()), Math.min(end.uptime(), promised.uptime()));
        }
        until = end;
    }

    void end() {
        until = EXPIRED;
    }

    /**
     * Call it when a node first appears in the roster here. That node may have got its lease before it knew of this node, and so without a promise
     * from this node. This node therefore must not remove it until such a lease has ended.
     */
    void onListed(long node, Moment now) {
        given.merge(node, now.uptime() + CHALLENGE_MILLIS, Math::max);
    }

    /** Promises not to remove the node for the time of a lease. Returns false instead if the removal of the node has begun. */
    boolean give(long node, Moment now) {
        if (condemned.contains(node)) return false;
        given.merge(node, now.uptime() + PROMISED_MILLIS, Math::max);
        return true;
    }

    /** Returns true if all promises to the node have expired, so that it may be removed. The node then gets no further promises. */
    boolean condemn(long node, Moment now) {
        if (given.getOrDefault(node, Long.MIN_VALUE) > now.uptime()) return false;
        condemned.add(node);
        return true;
    }

    void forgetAllBut(Set<Long> nodes) {
        given.keySet().retainAll(nodes);
        condemned.retainAll(nodes);
    }

    private static Moment later(Moment one, Moment other) {
        return one.uptime() >= other.uptime() ? one : other;
    }

    private static Moment plus(Moment time, long millis) {
        return Moment.ofUptime(time.millis() + millis, time.uptime() + millis);
    }
}
