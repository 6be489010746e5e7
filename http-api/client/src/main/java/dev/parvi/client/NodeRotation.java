package dev.parvi.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Selects the nodes for one call and observes the delay of each. Not thread-safe. */
final class NodeRotation {
    private final Nodes nodes;
    private final Map<String, Long> pauseEnds = new HashMap<>();
    private final Set<String> withoutType = new HashSet<>();
    private final Owners.@Nullable Receiver receiver;
    private String current = "";

    /** @param receiver the first attempt goes to its owner, if that is known */
    NodeRotation(Nodes nodes, Owners.@Nullable Receiver receiver) {
        this.nodes = nodes;
        this.receiver = receiver;
    }

    /** Selects the node for an attempt. That is the {@link #current} one, unless it is no longer among the nodes. */
    String select() {
        var all = nodes.all();
        if (!all.contains(current)) current = nodes.owners().of(receiver, all).orElseGet(nodes::preferred);
        return current;
    }

    /** Records that the attempt goes to this node, because it shares a request with others. */
    void use(String node) {
        current = node;
    }

    /** Returns the node of the last attempt, or of the next one after {@link #leave}. */
    String current() {
        return current;
    }

    /** Returns the delay before the next node may be used. */
    Duration pause(long nowNanos) {
        return Duration.ofNanos(Math.max(0, pauseEnds.getOrDefault(current, nowNanos) - nowNanos));
    }

    /** Avoids the current node for this time, and selects the node that is available first. */
    void leave(Duration pause, long nowNanos) {
        var all = nodes.all();
        pauseEnds.keySet().retainAll(all);
        pauseEnds.put(current, nowNanos + pause.toNanos());
        var left = all.indexOf(current);
        if (left < 0) current = all.get(0);
        for (var step = 1; step < all.size(); step++) {
            var other = all.get((Math.max(0, left) + step) % all.size());
            if (isBefore(other, current)) current = other;
        }
    }

    /**
     * Returns whether another node may serve a request that the current one has refused. A node that lacks the type may be an old one in a rolling update,
     * or a node of release 7 of another service. The second such refusal of one node is final.
     */
    boolean mayServeElsewhere(Problem problem) {
        return problem.code().equals("unknown-type")
                && nodes.areDiscovered()
                && withoutType.add(current)
                && !withoutType.containsAll(nodes.all());
    }

    private boolean isBefore(String node, String other) {
        var end = pauseEnds.get(node);
        var otherEnd = pauseEnds.get(other);
        return otherEnd != null && (end == null || end - otherEnd < 0);
    }
}
