package dev.parvi.runtime;

import com.typesafe.config.Config;
import dev.parvi.entity.Entity;
import dev.parvi.http.HttpApiServer;
import dev.parvi.http.HttpSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A member of the cluster that runs entities and provides them over HTTP. {@link #start} returns when the ports are bound, and {@link
 * #awaitReady()} waits until entities respond. A node ends only once: by {@link #drain()}, or because the cluster removed it.
 */
public final class Node {
    private static final Duration READY_INTERVAL = Duration.ofMillis(50);

    private final NodeComponents components;
    private final Readiness readiness;
    private final NodeTermination termination;

    Node(NodeComponents components, Readiness readiness, NodeTermination termination) {
        this.components = components;
        this.readiness = readiness;
        this.termination = termination;
    }

    /**
     * Binds the ports, starts all components and begins to search for the cluster.
     *
     * @param config the complete configuration, including Pekko's defaults
     * @throws StartFailure for problems that the user can fix
     */
    public static Node start(Config config, List<Entity<?, ?>> entities) {
        return start(config, NodeSettings.from(config), entities);
    }

    /** Starts a node like {@link #start(Config, List)}, with the settings that the caller has already read from this configuration. */
    public static Node start(Config config, NodeSettings settings, List<Entity<?, ?>> entities) {
        return NodeStarter.start(config, AllSettings.from(config, settings), entities);
    }

    /**
     * Returns the OpenAPI document of a node with this configuration and these entities.
     *
     * @throws StartFailure for problems that the user can fix
     */
    public static String openApi(Config config, List<Entity<?, ?>> entities) {
        return HttpApiServer.openApi(
                NodeStarter.types(entities), NodeSettings.reading(() -> HttpSettings.from(config)));
    }

    /** Waits until entities respond. Throws {@link StartFailure} if this takes longer than {@code give-up-after}. */
    public void awaitReady() {
        var timeout = components.settings().formation().giveUpAfter();
        long deadline = System.nanoTime() + timeout.toNanos();
        var verdict = readiness.check();
        while (!verdict.isReady()) {
            if (System.nanoTime() > deadline) {
                throw StartFailure.of(
                        StartFailure.Exit.JOIN,
                        "The node was not ready within " + timeout.toSeconds() + "s: " + verdict.reason() + ".");
            }
            if (termination.await(READY_INTERVAL)) throw termination.join().orElseGet(Node::stoppedEarly);
            verdict = readiness.check();
        }
    }

    private static StartFailure stoppedEarly() {
        return StartFailure.of(StartFailure.Exit.FAULT, "The node was stopped before it was ready.");
    }

    /** Waits until the node has ended. Returns the reason, or an empty result if the node was asked to stop. */
    public Optional<StartFailure> awaitTermination() {
        var reason = termination.join();
        components.management().close();
        return reason;
    }

    /**
     * Reports that the node is not ready, finishes the requests in flight, hands entities over to other nodes, leaves the cluster and
     * closes the store. Each step has a time limit. Repeated calls have no effect. The result completes when the node has ended.
     */
    public CompletableFuture<Void> drain() {
        return termination.drain();
    }

    /** Returns the address for client requests. */
    public InetSocketAddress http() {
        return components.httpServer().address();
    }

    /** Returns the address for health checks, status and drain. */
    public InetSocketAddress management() {
        return components.management().address();
    }

    public String managementUrl() {
        return components.managementUrl();
    }

    public String clientUrl() {
        return components.clientUrl();
    }

    /** Returns the version of this build, or "development" if it does not run from a jar. */
    public static String version() {
        return Optional.ofNullable(Node.class.getPackage().getImplementationVersion())
                .orElse("development");
    }

    /** Returns the entity types that clients can use, in alphabetical order. */
    public List<String> shownTypes() {
        return components.shownTypes();
    }
}
