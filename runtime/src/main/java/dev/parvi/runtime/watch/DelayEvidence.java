package dev.parvi.runtime.watch;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Determines the nodes that answer too late, or not at all. A node is <i>late</i> while its answers take longer than the acceptable pause. Its time
 * runs only while a majority of the nodes agrees, and none of these is late itself. One slow link, a slow observer, or a cluster that is busy as a
 * whole therefore removes no node.
 *
 * <p>Times are in {@link System#nanoTime()}.
 *
 * @param <N> the type that identifies a node
 */
final class DelayEvidence<N> {
    /** The interval of requests, reports and evaluations. */
    static final Duration ROUND = Duration.ofMillis(250);

    /**
     * A node that has just joined still loads its classes. It would be just as slow after a restart, so only its silence counts meanwhile, and only
     * once it has started.
     */
    static final Duration WARM_UP = Duration.ofSeconds(30);

    /** The number of nodes that each node asks while all answer in time. */
    private static final int NEIGHBOURS = 3;

    private final long pauseNanos;
    private final long toleranceNanos;
    private final long excuseNanosMax;
    private final Map<N, Peer> peers = new HashMap<>();
    private long evaluated;
    private long allReachable;
    private long alertNanos;

    /** The nodes that have not finished their start. */
    record Starting<N>(Set<N> others, boolean includesSelf) {}

    DelayEvidence(FailureSettings settings) {
        this.pauseNanos = settings.acceptablePause().toNanos();
        this.toleranceNanos = settings.stableAfter().toNanos();
        this.excuseNanosMax = settings.excuseMax().toNanos();
    }

    void onAnswer(N node, long requested, long now) {
        var peer = peers.get(node);
        if (peer == null || requested - peer.requested < 0) return;
        peer.requested = requested;
        peer.isAssumed = false;
        peer.wasSlow = now - requested > pauseNanos;
    }

    /** @param late the nodes that are late for the observer */
    void onReport(N observer, Set<N> late, long now) {
        var peer = peers.get(observer);
        if (peer == null) return;
        alertNanos = pauseNanos;
        peer.report = late;
        peer.reported = now;
    }

    /**
     * Returns the nodes to ask in this round: the next few, or all while any node reports a missing answer. Call it after {@link #evaluate}.
     *
     * @param others all nodes except this one, in the order of a ring that begins after it
     */
    List<N> toAsk(List<N> others, Verdict<N> verdict, long now) {
        if (verdict.isAlert) alertNanos = pauseNanos;
        var count = alertNanos > 0 ? others.size() : Math.min(others.size(), NEIGHBOURS);
        alertNanos -= ROUND.toNanos();
        // A neighbour raises the alert after two rounds without an answer, and these count here too.
        for (var node : others.subList(count, others.size()))
            Objects.requireNonNull(peers.get(node)).assumeAnswered(now - 2 * ROUND.toNanos());
        return others.subList(0, count);
    }

    /** Returns a number that changes with each new answer of the node. */
    long lastAnswer(N node) {
        var peer = peers.get(node);
        return peer == null ? 0 : peer.requested;
    }

    /**
     * @param others all nodes except this one
     * @param unreachable those whose heartbeats are missing
     */
    Verdict<N> evaluate(Set<N> others, Set<N> unreachable, Starting<N> starting, long now) {
        if (unreachable.isEmpty() || peers.isEmpty()) allReachable = now;
        peers.keySet().retainAll(others);
        others.forEach(node -> peers.computeIfAbsent(node, added -> new Peer(now)));
        var isAlert = !unreachable.isEmpty() || peers.values().stream().anyMatch(peer -> peer.isOverdue(now));
        var verdict = new Verdict<N>(new HashSet<>(), new HashSet<>(), new HashSet<>(), new HashSet<>(), isAlert);
        peers.forEach((node, peer) -> {
            var isSilent = unreachable.contains(node);
            var mayExcuse = peer.isNew(now) && now - allReachable < excuseNanosMax;
            var isExcused = mayExcuse && starting.others.contains(node);
            if (isExcused) verdict.excused.add(node);
            // A starting node also misses the answers of healthy nodes, and the resolver would remove them with it.
            var isTroubled = isSilent || peer.isLate(now) || peer.accusesAny(now);
            if (isTroubled && (isExcused || (mayExcuse && starting.includesSelf))) verdict.suspected.add(node);
            if (!peer.isLate(now)) {
                peer.lateNanos = 0;
                return;
            }
            verdict.late.add(node);
            if (isExcused || (peer.isNew(now) && !isSilent) || !isAgreed(node, now)) return;
            verdict.suspected.add(node);
            peer.lateNanos += now - evaluated;
            if (peer.lateNanos > toleranceNanos) verdict.lost.add(node);
        });
        evaluated = now;
        return verdict;
    }

    private boolean isAgreed(N node, long now) {
        var witnesses =
                peers.values().stream().filter(peer -> peer.confirms(node, now)).count();
        return (witnesses + 1) * 2 > peers.size() + 1;
    }

    /**
     * @param late the nodes that are late for this one
     * @param suspected the nodes that the resolver must wait for: they are late for a majority, or a start explains their trouble
     * @param excused the starting nodes that may still be silent
     * @param lost the nodes that have been late for a majority for too long
     * @param isAlert whether an answer is missing, so that all nodes should ask all others
     */
    record Verdict<N>(Set<N> late, Set<N> suspected, Set<N> excused, Set<N> lost, boolean isAlert) {}

    private final class Peer {
        private final long joined;

        /** The time of the newest request that the node has answered. */
        private long requested;

        private boolean wasSlow;
        private boolean isAssumed;
        private long lateNanos;
        private Set<N> report = Set.of();
        private long reported;

        Peer(long now) {
            joined = now;
            requested = now;
        }

        /** The first request without an answer is a round younger than the last one with an answer, and rounds may start late. */
        boolean isLate(long now) {
            return wasSlow || now - requested > pauseNanos + 2 * ROUND.toNanos();
        }

        void assumeAnswered(long time) {
            requested = time;
            wasSlow = false;
            isAssumed = true;
        }

        boolean isOverdue(long now) {
            return isLate(now) || !isAssumed && now - requested > ROUND.toNanos() * 5 / 2;
        }

        boolean isNew(long now) {
            return now - joined < WARM_UP.toNanos();
        }

        boolean accusesAny(long now) {
            return !report.isEmpty() && now - reported <= pauseNanos + ROUND.toNanos();
        }

        boolean confirms(N node, long now) {
            return !isLate(now) && accusesAny(now) && report.contains(node);
        }
    }
}
