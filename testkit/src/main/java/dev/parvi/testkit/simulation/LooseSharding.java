package dev.parvi.testkit.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Nodes without a roster, as in earlier releases. Any node may run and write any entity, so only the conditions of appends protect it. */
final class LooseSharding implements Sharding {
    private final Cluster cluster;
    private final Map<String, Node> owners = new HashMap<>();

    LooseSharding(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void onStarted(List<Node> started) {}

    @Override
    public Node route(Node sender, String entity) {
        return cluster.network().misroutes() ? anyNode() : owners.computeIfAbsent(entity, first -> anyNode());
    }

    private Node anyNode() {
        return cluster.loop().oneOf(cluster.nodes());
    }

    @Override
    public void deliver(Node node, Pending pending) {
        node.receive(pending);
    }

    @Override
    public void handOff(Node node) {
        owners.values().removeIf(owner -> owner == node);
    }

    @Override
    public void onLost(Node node) {
        handOff(node);
    }
}
