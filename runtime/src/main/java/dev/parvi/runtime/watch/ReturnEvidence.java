package dev.parvi.runtime.watch;

import java.util.HashSet;
import java.util.Set;

/**
 * Detects the first sign that an unreachable node runs again. Later signs are not reported until the node has been reachable, so that a
 * node with a permanently broken link is still removed.
 *
 * @param <N> the type that identifies a node
 */
final class ReturnEvidence<N> {
    private final Set<N> silent = new HashSet<>();
    private Set<Observation<N>> observations = Set.of();

    void onUnreachable(N node) {
        silent.add(node);
    }

    void onReachableOrRemoved(N node) {
        silent.remove(node);
    }

    /** Returns whether a node that was silent is among those that have seen the current state of the cluster. */
    boolean onSeenBy(Set<N> nodes) {
        return silent.removeAll(nodes);
    }

    /** Returns whether a node that was silent has answered one of its observers, or has reported an observation of its own. */
    boolean onObservations(Set<Observation<N>> current) {
        var running = new HashSet<N>();
        for (var earlier : observations) if (!current.contains(earlier)) running.add(earlier.subject());
        for (var observation : current) running.add(observation.observer());
        observations = current;
        return silent.removeAll(running);
    }

    /** A report that the observer cannot reach the subject. */
    record Observation<N>(N observer, N subject) {}
}
