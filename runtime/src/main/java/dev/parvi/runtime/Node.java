package dev.parvi.runtime;

import com.typesafe.config.Config;
import dev.parvi.core.startup.StartWait;
import dev.parvi.entity.Entity;
import dev.parvi.http.HttpApiServer;
import dev.parvi.http.LocalClient;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.Hosting;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.NodeSetup;
import dev.parvi.runtime.config.ServiceSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.config.StartLog;
import dev.parvi.runtime.health.Liveness;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.runtime.management.NodeComponents;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of the cluster that runs entities and provides them over HTTP. {@link #start} returns when the ports are bound, and {@link
 * #awaitReady()} waits until entities respond. A node ends only once: by {@link #drain()}, or because the cluster removed it.
 */
public final class Node implements AutoCloseable {
    private static final Duration EXPLAINED_EVERY = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration READY_INTERVAL = Duration.ofMillis(50);
    /** Each phase of a drain has its own time limit. This one applies if a phase exceeds it. */
    static final Duration DRAIN_MAX = Duration.ofSeconds(90);

    private final NodeComponents components;
    private final Readiness readiness;
    private final Liveness liveness;
    private final NodeTermination termination;

    Node(NodeComponents components, Readiness readiness, Liveness liveness, NodeTermination termination) {
        this.components = components;
        this.readiness = readiness;
        this.liveness = liveness;
        this.termination = termination;
    }

    /**
     * Binds the ports, starts all components and begins to search for the cluster.
     *
     * @param config the complete configuration, including Pekko's defaults
     * @param code is closed when the node ends, or when its start fails
     * @throws StartFailure for problems that the user can fix
     */
    public static Node start(Config config, UserCode code) {
        return NodeStarter.start(config, code, Hosting.PROCESS, null);
    }

    /**
     * Like {@link #start}, but serves a standby instead of refusing it, and returns only after its promotion.
     *
     * @param onStandby receives an action that drains the node and waits for its end. It returns false, and does nothing, after the promotion
     * @throws StartFailure also if the node was stopped before the promotion, with the exit code 0
     */
    public static Node startOnAnyStore(Config config, UserCode code, Consumer<BooleanSupplier> onStandby) {
        return NodeStarter.start(config, code, Hosting.PROCESS, onStandby);
    }

    /** Starts a node inside an application, and waits until entities respond. It may still warm up. Stops it if that fails. */
    public static Node embed(LayeredSettings layers, UserCode code) {
        var node = NodeStarter.start(layers.effective(), code, layers.hosting(), null);
        try {
            node.await(verdict -> verdict.isReady() || verdict.equals(Readiness.WARMING_UP));
            return node;
        } catch (RuntimeException | Error failure) {
            node.close();
            throw failure;
        }
    }

    /**
     * Returns the OpenAPI document of a node with this configuration and these entities.
     *
     * @throws StartFailure for problems that the user can fix
     */
    public static String openApi(Config config, List<Entity<?, ?>> entities) {
        return HttpApiServer.openApi(
                ServedCode.typesOf(entities),
                NodeSettings.reading(() -> HttpSettings.from(ServiceSettings.withManifest(config, entities))));
    }

    /** Waits until entities respond. Throws {@link StartFailure} after {@code give-up-after} without progress. */
    public void awaitReady() {
        await(Readiness.Verdict::isReady);
    }

    private void await(Predicate<Readiness.Verdict> isEnough) {
        try (var log = StartLog.begin(Readiness.NO_MEMBER.reason())) {
            await(isEnough, log);
        }
    }

    private void await(Predicate<Readiness.Verdict> isEnough, StartLog log) {
        var timeout = components.settings().formation().giveUpAfter();
        var start = StartWait.inThisJvm(timeout);
        var verdict = readiness.check();
        var explainedAt = System.nanoTime();
        while (!isEnough.test(verdict)) {
            log.onStep(verdict.reason());
            if (verdict.equals(Readiness.WARMING_UP)) start = StartWait.inThisJvm(timeout);
            if (start.whyGiveUp().isPresent()) {

                throw StartFailure.of(
                        StartFailure.Exit.JOIN,
                        "The node was not ready within " + start.elapsed().toSeconds() + "s: " + explain(verdict)
                                + ".");
            }
            if (verdict.equals(Readiness.NO_MEMBER) && System.nanoTime() - explainedAt > EXPLAINED_EVERY.toNanos()) {
                explainedAt = System.nanoTime();
                LOG.warn("Still waiting: {}", explain(verdict));
            }
            try {
                if (termination.await(READY_INTERVAL)) throw awaitTermination().orElseGet(Node::stoppedEarly);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw stoppedEarly();
            }
            verdict = readiness.check();
        }
    }

    private String explain(Readiness.Verdict verdict) {
        var progress = NodeSetup.of(components.system()).founder().progress();
        return progress.obstacle()
                .orElse(verdict.reason() + (verdict.equals(Readiness.NO_MEMBER) ? "; " + progress.search() : ""));
    }

    private static StartFailure stoppedEarly() {
        return StartFailure.of(StartFailure.Exit.FAULT, "The node was stopped before it was ready.");
    }

    /** Waits until the node has ended. Returns the reason, or an empty result if the node was asked to stop. */
    public Optional<StartFailure> awaitTermination() {
        return ended().join();
    }

    /** Completes like {@link #awaitTermination}, when the node has released everything. */
    public CompletableFuture<Optional<StartFailure>> ended() {
        return termination.ended();
    }

    /**
     * Reports that the node is not ready, finishes the requests in flight, hands entities over to other nodes, leaves the cluster and
     * closes the store. Each step has a time limit. Repeated calls have no effect. The result completes when the node has ended.
     */
    public CompletableFuture<Void> drain() {
        components.drain();
        return ended().thenAccept(reason -> {});
    }

    /** Drains the node and waits until it has ended, also if this thread is interrupted. Returns false if that took too long. */
    public boolean stop() {
        var hasEnded = drain().thenApply(ended -> true)
                .completeOnTimeout(false, DRAIN_MAX.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (!hasEnded) LOG.error("The drain did not finish within {}s", DRAIN_MAX.toSeconds());
        return hasEnded;
    }

    @Override
    public void close() {
        stop();
    }

    /** Returns why only a restart can help, if that is so. Does not wait. */
    public Optional<String> whyNotAlive() {
        if (termination.hasBegun()) return Optional.of(failure().orElse("the node has stopped"));
        // The store and the dispatcher end during a shutdown.
        return components.shutdownReason().isPresent() ? failure() : liveness.problem();
    }

    private Optional<String> failure() {
        return ShutdownFailures.of(components).map(StartFailure::sentence);
    }

    /** Returns why the node should get no requests, if that is so. Does not wait. */
    public Optional<String> whyNotReady() {
        var verdict = components.shutdownReason().isPresent() ? Readiness.DRAINING : readiness.latest();
        return verdict.isReady() ? Optional.empty() : Optional.of(verdict.reason());
    }

    /** Returns the client of the application. Only a node inside an application has one. */
    public LocalClient client() {
        return Objects.requireNonNull(components.clients().local());
    }

    /** Begins to end all quarantines of code. Call it when all nodes have new code. */
    public void endQuarantines() {
        var membership = components.inStore().membership();
        for (var suspect : membership.roster().quarantines()) {
            var unused = membership.endQuarantine(suspect.getEntity());
        }
    }

    /** Returns the metrics in Prometheus' format. */
    public String metrics() {
        return components.metrics().text();
    }

    public boolean servesClients() {
        return components.hosting().servesClients();
    }

    public boolean servesOperators() {
        return components.hosting().servesOperators();
    }

    /** Returns the address for client requests. */
    public InetSocketAddress http() {
        return components.clients().httpServer().orElseThrow().address();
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

    /** Returns the entity types that clients can use, in alphabetical order. */
    public List<String> shownTypes() {
        return components.shownTypes();
    }
}
