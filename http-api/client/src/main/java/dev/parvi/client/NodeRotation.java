package dev.parvi.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Selects the nodes for one call and observes the delay of each. Not thread-safe. */
final class NodeRotation {
    private final Nodes nodes;
    private final long[] pauseEnds;
    private final boolean[] pauses;
    private int current;

    /** @param receiver the first attempt goes to its owner, if that is known */
    NodeRotation(Nodes nodes, Owners.@Nullable Receiver receiver) {
        this.nodes = nodes;
        this.pauseEnds = new long[nodes.size()];
        this.pauses = new boolean[nodes.size()];
        this.current = nodes.owners().of(receiver, nodes.preferred());
    }

    /** Returns the next node to use. */
    int current() {
        return current;
    }

    /** Returns the delay before the next node may be used. */
    Duration pause(long nowNanos) {
        var left = pauses[current] ? pauseEnds[current] - nowNanos : 0;
        return Duration.ofNanos(Math.max(0, left));
    }

    /** Avoids the current node for this time, and selects the node that is available first. */
    void leave(Duration pause, long nowNanos) {
        pauses[current] = true;
        pauseEnds[current] = nowNanos + pause.toNanos();
        var left = current;
        for (var step = 1; step < nodes.size(); step++) {
            var other = (left + step) % nodes.size();
            if (isBefore(other, current)) current = other;
        }
    }

    private boolean isBefore(int node, int other) {
        if (!pauses[node]) return pauses[other];
        return pauses[other] && pauseEnds[node] - pauseEnds[other] < 0;
    }
}
