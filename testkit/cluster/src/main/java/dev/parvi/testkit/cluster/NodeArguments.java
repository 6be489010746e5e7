package dev.parvi.testkit.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The arguments of {@code parvi run} with which the nodes of a cluster start. Not thread-safe. */
@NullMarked
final class NodeArguments {
    private final List<String> initial;
    private final Map<String, String> changed = new TreeMap<>();
    /** The nodes that have not been started since the last change of settings. */
    private final Set<String> outdated = new HashSet<>();

    NodeArguments(List<String> initial) {
        this.initial = List.copyOf(initial);
    }

    void set(Map<String, String> settings, Set<String> startedNodes) {
        changed.putAll(settings);
        outdated.addAll(startedNodes);
    }

    boolean haveChangedFor(String node) {
        return outdated.contains(node);
    }

    /** Returns the current arguments, and records that the node has them. */
    List<String> forStartOf(String node) {
        outdated.remove(node);
        return current();
    }

    List<String> current() {
        var arguments = new ArrayList<>(initial);
        arguments.addAll(StoreTables.arguments(changed));
        return arguments;
    }

    /** Returns the arguments for a node that is a process with its own address. */
    List<String> forStartOf(String node, String host) {
        var arguments = new ArrayList<>(forStartOf(node));
        arguments.addAll(List.of("--set", "parvi.node.name=" + node));
        arguments.addAll(List.of("--set", "parvi.node.host=" + host));
        arguments.addAll(List.of("--set", "pekko.remote.artery.advanced.tcp.outbound-client-hostname=" + host));
        return arguments;
    }
}
