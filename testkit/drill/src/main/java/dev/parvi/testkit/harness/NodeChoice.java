package dev.parvi.testkit.harness;

import dev.parvi.testkit.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Chooses a random node for each request. Nodes are named by the URLs of their client ports. */
public final class NodeChoice {
    private static final Duration AVOIDANCE = Duration.ofSeconds(10);

    private final Supplier<List<String>> candidates;
    private final Duration avoidance;
    private final Map<String, Long> avoidedUntil = new ConcurrentHashMap<>();

    private NodeChoice(Supplier<List<String>> candidates, Duration avoidance) {
        this.candidates = candidates;
        this.avoidance = avoidance;
    }

    /**
     * Like a load balancer, avoids a node for a while after a failure, unless all have failed.
     *
     * @param candidates returns at least one node
     */
    public static NodeChoice balanced(Supplier<List<String>> candidates) {
        return new NodeChoice(candidates, AVOIDANCE);
    }

    /** Avoids no node, so that clients notice a sick node for as long as it is a candidate. */
    public static NodeChoice blind(Supplier<List<String>> candidates) {
        return new NodeChoice(candidates, Duration.ZERO);
    }

    /** Returns the nodes that run, or all of them while none runs. */
    public static List<String> running(List<? extends TestNode> nodes) {
        var alive = nodes.stream().filter(TestNode::isAlive).map(TestNode::url).toList();
        return alive.isEmpty() ? nodes.stream().map(TestNode::url).toList() : alive;
    }

    public String choose() {
        var now = System.nanoTime();
        var all = all();
        var good = all.stream()
                .filter(node -> now - avoidedUntil.getOrDefault(node, now) >= 0)
                .toList();
        var chosen = good.isEmpty() ? all : good;
        return chosen.get(ThreadLocalRandom.current().nextInt(chosen.size()));
    }

    List<String> all() {
        return candidates.get();
    }

    public void avoid(String node) {
        avoidedUntil.put(node, System.nanoTime() + avoidance.toNanos());
    }

    /** Uses all nodes again until the next failure. */
    public void clearFailures() {
        avoidedUntil.clear();
    }
}
