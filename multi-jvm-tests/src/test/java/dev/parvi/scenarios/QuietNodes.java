package dev.parvi.scenarios;

import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts nodes with less background work, for scenarios that use no consumers. About ten nodes run at a time, and polling consumers and
 * scheduler ticks would take a third of what they need while they wait.
 */
final class QuietNodes {
    static final List<String> ARGUMENTS =
            List.of("--set", "parvi.node.consumers=off", "--set", "pekko.scheduler.tick-duration=40ms");

    private QuietNodes() {}

    /** Starts a node with further arguments of {@code parvi run}. Does not wait until it is ready. */
    static ProcessNode start(Path data, String... more) {
        var arguments = new ArrayList<>(ARGUMENTS);
        arguments.addAll(List.of(more));
        return TestNode.start(data, arguments.toArray(String[]::new));
    }
}
