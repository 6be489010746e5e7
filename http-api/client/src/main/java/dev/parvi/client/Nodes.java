package dev.parvi.client;

import java.net.URI;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The nodes of a client, each known by its base URL. All calls without a known owner use the same node until it fails, because it has open connections. */
final class Nodes {
    private final Supplier<List<String>> bases;
    private final boolean areDiscovered;
    private final AtomicInteger preferred =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());
    private final Owners owners = new Owners();

    Nodes(List<URI> nodes) {
        var fixed = nodes.stream().map(Nodes::baseOf).distinct().toList();
        this.bases = () -> fixed;
        this.areDiscovered = false;
    }

    Nodes(ServiceAddresses service) {
        this.bases = service;
        this.areDiscovered = true;
    }

    static String baseOf(URI node) {
        return node.toString().replaceFirst("/+$", "");
    }

    Owners owners() {
        return owners;
    }

    /** Returns the current nodes, at least one. */
    List<String> all() {
        return bases.get();
    }

    String preferred() {
        return at(preferred.get());
    }

    private String at(int place) {
        var all = all();
        return all.get(Math.floorMod(place, all.size()));
    }

    /** Directs new calls to the next node. */
    void avoid(String node) {
        preferred.updateAndGet(place -> at(place).equals(node) ? place + 1 : place);
    }

    /** Returns whether another program may have taken the address of a node. */
    boolean areDiscovered() {
        return areDiscovered;
    }

    /** Sends further calls elsewhere, also those for the entities of this node. */
    void onFailed(String node) {
        avoid(node);
        owners.forget(node);
    }

    /** The name of a headless service also has the nodes that are starting or stopping. */
    void onUnavailable(String node) {
        if (areDiscovered) avoid(node);
    }
}
