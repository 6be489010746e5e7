package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.limits.Limits;
import dev.parvi.core.limits.LimitsHost;
import dev.parvi.protobuf.LimitMessage;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The limits of all nodes of a cluster. Their messages get lost, late and repeated. They cost nothing until a step uses them. */
final class SimulatedLimits {
    /** The checks go on for this long after the last change of a demand, and for as long as messages get lost. */
    private static final long CHECKED_FOR_MILLIS = 3_000;

    private final Cluster cluster;
    private final EventLoop loop;
    private final Map<SimulatedNode, Limits> byNode = new LinkedHashMap<>();
    private boolean isChecking;
    private long activeAt;

    SimulatedLimits(Cluster cluster) {
        this.cluster = cluster;
        this.loop = cluster.loop();
    }

    Limits of(SimulatedNode node) {
        activeAt = loop.now();
        if (!isChecking) loop.after(0, this::check);
        isChecking = true;
        return limitsOf(node);
    }

    private Limits limitsOf(SimulatedNode node) {
        return byNode.computeIfAbsent(node, first -> new Limits(new Host(node), Map.of()));
    }

    /** A node that the cluster has removed does not learn of it. */
    private void check() {
        var serving = cluster.nodes().stream().map(SimulatedNode::id).sorted().toList();
        for (var node : cluster.nodes()) node.after(0, () -> limitsOf(node).onMembers(serving, Set.copyOf(serving)));
        if (cluster.network().isFaulty() || loop.now() < cluster.network().busyUntil() || isWaiting())
            activeAt = loop.now();
        isChecking = !serving.isEmpty() && loop.now() < activeAt + CHECKED_FOR_MILLIS;
        if (isChecking) loop.after(Limits.CHECKED_EVERY.toMillis(), this::check);
    }

    private boolean isWaiting() {
        return cluster.nodes().stream()
                .flatMap(node -> limitsOf(node).view().getLimitsList().stream())
                .anyMatch(limit -> limit.getWaiting() > 0);
    }

    private final class Host implements LimitsHost {
        private final SimulatedNode node;

        Host(SimulatedNode node) {
            this.node = node;
        }

        @Override
        public long nodeId() {
            return node.id();
        }

        @Override
        public long millis() {
            return node.millis();
        }

        @Override
        public long uptime() {
            return loop.now();
        }

        @Override
        public Runnable after(Duration pause, Runnable task) {
            return node.inOrderAfter(pause, task);
        }

        @Override
        public void send(long id, LimitMessage message) {
            var receiver = Objects.requireNonNull(cluster.process(id));
            var network = cluster.network();
            Runnable arrival = () -> limitsOf(receiver).receive(message);
            if (!network.loses()) receiver.after(network.delay(), arrival);
            if (network.repeats()) receiver.after(network.longDelay(), arrival);
        }
    }
}
