package dev.parvi.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Learns from responses which of the configured nodes owns which shard. This is only a guess, because any node forwards a request. Nodes are known by
 * names and not by addresses, so no response can direct a request elsewhere. Thread-safe.
 */
final class Owners {

    static final String HEADER = "Parvi-Placement";

    private static final Pattern PLACEMENT =
            Pattern.compile("node=(\\w{1,16})(?:, owner=(\\w{1,16}), shards=([1-9]\\d{0,5}))?");
    private static final long SEARCH_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The places in the list of nodes, by name. */
    private final Map<String, Integer> nodes = new ConcurrentHashMap<>();

    private final Map<Shard, String> owners = new ConcurrentHashMap<>();
    private final AtomicLong searchedNanos = new AtomicLong(System.nanoTime() - SEARCH_EVERY_NANOS);
    private volatile int shards = 1;

    /** @param kind the same for all entities of a type: its name, or the template of a custom path */
    record Receiver(String kind, String id) {}

    private record Shard(String kind, int number) {}

    /** Returns the place of the node that probably owns the entity, or the other one. */
    int of(@Nullable Receiver receiver, int otherwise) {
        var owner = receiver == null ? null : owners.get(shardOf(receiver));
        return owner == null ? otherwise : nodes.getOrDefault(owner, otherwise);
    }

    /** The function of the nodes. */
    private Shard shardOf(Receiver receiver) {
        var hash = receiver.id.hashCode() * 0x9E3779B9;
        return new Shard(receiver.kind, Math.floorMod(hash ^ (hash >>> 16), shards));
    }

    /** Takes the header of a response. Returns true if it is time to ask the nodes without a name for theirs. */
    boolean learn(int node, @Nullable Receiver receiver, String header) {
        var parts = PLACEMENT.matcher(header);
        if (!parts.matches()) return false;
        if (nodes.getOrDefault(parts.group(1), -1) != node) {
            forget(node);
            nodes.put(parts.group(1), node);
        }
        var owner = parts.group(2);
        if (owner == null || receiver == null) return false;
        shards = Integer.parseInt(parts.group(3));
        owners.put(shardOf(receiver), owner);
        if (nodes.containsKey(owner)) return false;
        var searched = searchedNanos.get();
        return System.nanoTime() - searched >= SEARCH_EVERY_NANOS
                && searchedNanos.compareAndSet(searched, System.nanoTime());
    }

    boolean knows(int node) {
        return nodes.containsValue(node);
    }

    /** Sends no requests to this node because of their entities, until it has answered again. */
    void forget(int node) {
        nodes.values().remove(node);
    }
}
