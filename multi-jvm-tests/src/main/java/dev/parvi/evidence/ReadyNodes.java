package dev.parvi.evidence;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** The nodes that report that they are ready. Polls all nodes, as a load balancer does, and keeps the last ones while none is ready. */
final class ReadyNodes implements Supplier<List<TestNode>>, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final TestCluster cluster;
    private final Thread thread = new Thread(this::poll, "ready-nodes");
    private volatile List<TestNode> ready;

    ReadyNodes(TestCluster cluster) {
        this.cluster = cluster;
        this.ready = cluster.nodes();
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public List<TestNode> get() {
        return ready;
    }

    private void poll() {
        try {
            while (!thread.isInterrupted()) {
                var found = cluster.nodes().stream().filter(ReadyNodes::isReady).toList();
                if (!found.isEmpty()) ready = found;
                Thread.sleep(INTERVAL.toMillis());
            }
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isReady(TestNode node) {
        try {
            return TestNode.send("GET", node.managementUrl() + "/ready", "").statusCode() == 200;
        } catch (IOException noAnswer) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
