package dev.parvi.testkit.cluster;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the order of the members from {@code /status}, which lists the oldest first. */
final class NodeAges {
    private static final Pattern SELF = Pattern.compile("\"address\":\"([^\"]+)\",\"members\"");
    private static final Pattern UP = Pattern.compile("\"address\":\"([^\"]+)\",\"state\":\"Up\"");

    private NodeAges() {}

    /** Returns the names of the running nodes, if each of them reports exactly these as up, and in the same order. */
    static Optional<List<String>> agreed(Map<String, TestNode> nodes) {
        var names = new HashMap<String, String>();
        var views = new HashSet<List<String>>();
        for (var node : nodes.entrySet()) {
            if (!node.getValue().isAlive()) continue;
            var status = status(node.getValue());
            var self = SELF.matcher(status);
            if (!self.find()) return Optional.empty();
            names.put(self.group(1), node.getKey());
            views.add(
                    UP.matcher(status).results().map(member -> member.group(1)).toList());
        }
        var addresses = views.stream().findAny().orElse(List.of());
        if (views.size() > 1 || !names.keySet().equals(Set.copyOf(addresses))) return Optional.empty();
        return Optional.of(addresses.stream()
                .map(address -> names.getOrDefault(address, ""))
                .toList());
    }

    private static String status(TestNode node) {
        try {
            return TestNode.send("GET", node.managementUrl() + "/status", "").body();
        } catch (IOException noAnswer) {
            return "";
        }
    }
}
