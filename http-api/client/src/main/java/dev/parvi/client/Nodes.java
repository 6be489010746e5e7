package dev.parvi.client;

import java.net.URI;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** The nodes of a client. All calls use the same node until it fails, because it has open connections. */
final class Nodes {
    private final List<String> bases;
    private final AtomicInteger preferred;
    private final Owners owners = new Owners();

    Nodes(List<URI> nodes) {
        this.bases = nodes.stream()
                .map(node -> node.toString().replaceFirst("/+$", ""))
                .toList();
        this.preferred = new AtomicInteger(ThreadLocalRandom.current().nextInt(nodes.size()));
    }

    Owners owners() {
        return owners;
    }

    int size() {
        return bases.size();
    }

    int preferred() {
        return preferred.get();
    }

    /** Directs new calls to the next node. */
    void avoid(int node) {
        preferred.compareAndSet(node, (node + 1) % size());
    }

    URI resolve(int node, String path) {
        return URI.create(bases.get(node) + path);
    }
}
