package dev.parvi.runtime.consumers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.parvi.core.positions.Workers;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Decides which node runs a worker. All nodes with the same view of the members decide the same. When a node joins or leaves, only the quarters
 * that it gets or had are moved.
 *
 * <p>Source: Thaler and Ravishankar, "Using name-based mappings to increase hit rates", 1998 (rendezvous hashing).
 */
final class Assignment {
    private Assignment() {}

    /** Returns the node for a worker, or an empty result if there are no nodes. */
    static Optional<String> nodeOf(String worker, Collection<String> nodes) {
        return nodes.stream()
                .max(Comparator.comparingLong((String node) -> weight(worker, node))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /**
     * Returns the node for each worker of a consumer, or nothing if there are no nodes. No node gets two parts more than another, so a change of the
     * nodes may also move parts between those that stay.
     *
     * @param withParts false for the quarters only
     */
    static Map<Integer, String> of(String consumer, boolean withParts, Collection<String> nodes) {
        var owners = new HashMap<Integer, String>();
        var free = new HashSet<>(nodes);
        for (var number : withParts ? Workers.all() : Workers.quarters()) {
            if (free.isEmpty()) free.addAll(nodes);
            nodeOf(Hints.nameOf(consumer, number), free).ifPresent(node -> {
                if (Workers.isPart(number)) free.remove(node);
                owners.put(number, node);
            });
        }
        return owners;
    }

    private static long weight(String worker, String node) {
        var checksum = new CRC32();
        checksum.update((node + "\n" + worker).getBytes(UTF_8));
        // The checksums of similar texts differ in few bits, so they are mixed.
        var mixed = checksum.getValue() * 0x9E3779B97F4A7C15L;
        return (mixed ^ (mixed >>> 32)) >>> 1;
    }
}
