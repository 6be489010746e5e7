package dev.parvi.runtime;

import com.typesafe.config.Config;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.http.HttpEdge;
import dev.parvi.http.HttpSettings;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.metrics.HttpFigures;
import dev.parvi.metrics.MetricsPage;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStoreExtension;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.schema.StoredIndexes;
import dev.parvi.protobuf.NodeName;
import dev.parvi.runtime.console.Console;
import dev.parvi.runtime.console.ConsoleSettings;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.runtime.consumers.Consumers;
import dev.parvi.runtime.management.ManagementServer;
import dev.parvi.runtime.watch.LocalNode;
import dev.parvi.runtime.watch.PeriodicTask;
import dev.parvi.runtime.watch.ProcessCrashDetector;
import dev.parvi.runtime.watch.StaleLockBreaker;
import dev.parvi.runtime.watch.TcpFailureDetector;
import dev.parvi.sharding.ShardedEntities;
import dev.parvi.traces.Traces;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.scaladsl.model.Uri;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of the cluster that runs entities and provides them over HTTP. {@link #start} returns when the ports are bound, and {@link
 * #awaitReady()} waits until entities respond. A node ends only once: by {@link #drain()}, or because the cluster removed it.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final String SYSTEM = "parvi";
    private static final Duration TERMINATION_MAX = Duration.ofSeconds(10);
    /** Counting sends a request to every shard, so it must be infrequent. */
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(10);

    private static final Duration READY_INTERVAL = Duration.ofMillis(50);

    private final NodeSettings settings;
    private final ActorSystem system;
    private final ManagementServer management;
    private final MetricsPage metrics;
    private final EventStore store;
    private final ShardedEntities entities;
    private final HttpEdge edge;
    private final List<String> shownTypes;
    private final Map<String, String> unservedTypes;
    private final Readiness readiness;
    private final CompletableFuture<Void> up = new CompletableFuture<>();
    private final CompletableFuture<Optional<StartFailure>> over = new CompletableFuture<>();
    private final GracefulShutdown shutdown;

    private Node(
            NodeSettings settings,
            ActorSystem system,
            ManagementServer management,
            MetricsPage metrics,
            EventStore store,
            ShardedEntities entities,
            HttpEdge edge,
            List<String> shownTypes,
            Map<String, String> unservedTypes) {
        this.settings = settings;
        this.system = system;
        this.management = management;
        this.metrics = metrics;
        this.store = store;
        this.entities = entities;
        this.edge = edge;
        this.shownTypes = shownTypes;
        this.unservedTypes = unservedTypes;
        var address = Cluster.get(system).selfMember().address().toString();
        this.readiness = new Readiness(up::isDone, entities::askThroughShard, address, settings);
        this.shutdown = new GracefulShutdown(system, settings, readiness, entities, edge);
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
        var all = AllSettings.from(config, settings);
        var http = all.http();
        var storage = all.persistence();
        var directory = MemberDirectory.in(settings.data());
        Ports.requireFree(http.host(), http.port(), "parvi.http");
        Ports.requireFree(settings.host(), settings.port(), "parvi.node");

        var signIn = NodeSettings.reading(() -> SignIn.start(http.security()));
        var management = ManagementRoutes.bind(settings, signIn);
        if (!storage.giveUpAfter().isZero()) ManagementRoutes.answerWithoutStore(management);
        var metrics = MetricsPage.open(config, all.metrics(), settings.name(), version());
        var traces = Traces.open(all.traces(), settings.name(), version());
        Optional<ActorSystem> system = Optional.empty();
        try {
            var connections = Connections.of(config, http, entities);
            var consumers = NodeSettings.reading(() -> connections.with(Consumers.of(entities)));
            var shown = types(entities);
            var roles = new ArrayList<>(IndexBuilder.roles(entities));
            if (settings.runsConsumers()) consumers.forEach(consumer -> roles.add(Consumers.role(consumer)));
            var forSystem = settings.forActorSystem(config, http.limits().frameBytes());
            var setup = BootstrapSetup.create(NodeSettings.withRoles(forSystem, roles));
            system = Optional.of(ActorSystem.create(SYSTEM, setup.and(new NodeSetup(settings))));
            var store = openStore(system.get());
            StoreOwnership.require(store, settings, directory, storage.giveUpAfter());
            var unserved = StoredSchemas.require(store, shown, settings, storage.giveUpAfter());
            var hasIndexes = declareIndexes(store, entities);
            var served = new ArrayList<>(entities);
            served.add(new Probe());
            var journal = EventStoreExtension.of(system.get());
            journal.checkSnapshots(served);
            var sharded = ShardedEntities.start(system.get(), served, all.sharding(), journal.outcomes());
            var edge = HttpEdge.start(system.get(), shown, sharded, new NodeHistory(journal, sharded), http, signIn)
                    .join();
            var node = new Node(
                    settings, system.get(), management, metrics.join(), store, sharded, edge, names(shown), unserved);
            node.over.thenRun(signIn::close);
            node.form(directory, entities, consumers, connections, traces, all.console());
            if (hasIndexes) node.buildIndexes(entities);
            return node;
        } catch (RuntimeException e) {
            signIn.close();
            management.close();
            metrics.thenAccept(MetricsPage::close);
            traces.close();
            system.ifPresent(ActorSystem::terminate);
            throw e;
        }
    }

    /**
     * Returns the OpenAPI document of a node with this configuration and these entities.
     *
     * @throws StartFailure for problems that the user can fix
     */
    public static String openApi(Config config, List<Entity<?, ?>> entities) {
        return HttpEdge.openApi(types(entities), NodeSettings.reading(() -> HttpSettings.from(config)));
    }

    private static List<EntityType<?, ?>> types(List<Entity<?, ?>> entities) {
        List<EntityType<?, ?>> types = new ArrayList<>();
        entities.forEach(entity -> types.add(entity.type()));
        return types;
    }

    private static EventStore openStore(ActorSystem system) {
        try {
            return EventStoreExtension.of(system).store();
        } catch (UnusableStore e) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(e.getMessage()));
        }
    }

    private static List<String> names(List<EntityType<?, ?>> types) {
        return types.stream().map(EntityType::name).toList();
    }

    /** Returns whether the store has indexes. */
    private static boolean declareIndexes(EventStore store, List<Entity<?, ?>> entities) {
        try {
            return store.lists().isPresent() && StoredIndexes.declare(store, entities);
        } catch (UnusableStore e) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(e.getMessage()));
        }
    }

    private void buildIndexes(List<Entity<?, ?>> entities) {
        store.lists().ifPresent(lists -> {
            var snapshots = EventStoreExtension.of(system).snapshots();
            over.thenRun(IndexBuilder.start(Cluster.get(system), store, lists, entities, snapshots)::close);
        });
    }

    private void form(
            MemberDirectory directory,
            List<Entity<?, ?>> shown,
            List<EventConsumer<?>> consumers,
            Connections connections,
            Traces traces,
            ConsoleSettings console) {
        var cluster = Cluster.get(system);
        var liveness = Liveness.watch(system.dispatcher()::execute, store, settings.starvedAfter());
        new ManagementRoutes(this, system, readiness, liveness).addTo(management);
        var snapshots = EventStoreExtension.of(system).snapshots();
        var positions = new ConsumerAdmin(consumers, store);
        var explainer = entities.explainer(NodeName.newBuilder()
                .setName(settings.name())
                .setAddress(cluster.selfMember().address().toString())
                .setManagement(managementUrlForNodes())
                .build());
        new ExplainRoutes(this, explainer, snapshots, positions).addTo(management);
        new HistoryRoutes(shown, store, snapshots).addTo(management);
        new ConsumerRoutes(positions).addTo(management);
        new Console(console, version(), URI.create(Ports.url(edge.tls().scheme(), http(), "127.0.0.1")), edge.tls())
                .addTo(management);
        management.start();

        var self = cluster.selfMember().uniqueAddress();
        var contactPoint = contactPoint();
        var membership = directory.join(
                MemberDirectory.Member.here(contactPoint, self.address().toString(), self.longUid()));
        cluster.registerOnMemberUp(() -> {
            up.complete(null);
            var ports = TcpFailureDetector.start(system, settings.outboundHost());
            over.thenRun(ports::close);
            if (!settings.runsConsumers()) return;
            connections.start(entities, StoreOwnership.name(settings, directory));
            Supplier<CompletableFuture<Void>> consuming = consumers.isEmpty()
                    ? () -> CompletableFuture.completedFuture(null)
                    : Consumers.start(cluster, consumers, store, entities, types(shown))::stop;
            shutdown.stopFirst(() -> connections.stop(consuming.get()));
            // Also after a crash of the actor system.
            over.thenRun(() -> connections.stop(consuming.get()));
        });
        over.thenRun(ProcessCrashDetector.start(() -> localNodes(directory.takeCrashed()), system)::close);
        over.thenRun(StaleLockBreaker.start(() -> store.stats().stalled(), () -> neighbours(directory), system)::close);
        over.thenRun(NodeLook.start(cluster, readiness, entities, store, edge)::close);
        over.thenRun(PeriodicTask.every(COUNT_INTERVAL, "parvi-shards-look", entities::countShards, LOG)::close);
        over.thenRun(ConsumerLag.start(cluster, positions)::close);
        shutdown.addPhases();
        Runnable leave = () -> {
            if (shutdown.hasBegun()) membership.close();
            else membership.abandon();
            liveness.close();
            traces.close();
            metrics.close();
            end();
        };
        // This is not a termination callback, because these run in reverse order of registration, and one of them
        // closes the store.
        var unused = system.getWhenTerminated().thenRunAsync(leave, Runnable::run);
        leaveAfterTimeout(leave);

        settings.managementTls().folder().ifPresent(this::probeWith);
        var bootstrap = ClusterBootstrap.get(system);
        bootstrap.setSelfContactPoint(Uri.apply(settings.managementTls().scheme() + "://" + contactPoint));
        bootstrap.start();
    }

    /** Nodes find each other through their management ports, by addresses that certificates need not have. */
    private void probeWith(TlsFolder folder) {
        Http.get(system).setDefaultClientHttpsContext(ConnectionContext.httpsClient(folder::peerEngine));
    }

    private static List<LocalNode> neighbours(MemberDirectory directory) {
        var others = new ArrayList<>(directory.live());
        others.removeIf(member -> member.pid() == ProcessHandle.current().pid() || !member.isOfThisSystem());
        return localNodes(others);
    }

    private static List<LocalNode> localNodes(List<MemberDirectory.Member> members) {
        return members.stream()
                .map(member -> new LocalNode(member.pid(), member.address(), member.uid()))
                .toList();
    }

    /**
     * Ends the node after a time limit. Pekko waits for its connections before it reports termination, and may wait forever for a
     * connection across a network partition.
     */
    private void leaveAfterTimeout(Runnable leave) {
        Supplier<CompletionStage<Done>> timed = () -> {
            CompletableFuture.delayedExecutor(TERMINATION_MAX.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> {
                        if (over.isDone()) return;
                        LOG.warn("The actor system has not ended after {}; the node ends without it", TERMINATION_MAX);
                        leave.run();
                    });
            return CompletableFuture.completedFuture(Done.done());
        };
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseActorSystemTerminate(), "leave-at-last", timed);
    }

    private void end() {
        var reason = CoordinatedShutdown.get(system).getShutdownReason();
        over.complete(reason.flatMap(ShutdownFailures::of));
        up.completeExceptionally(new IllegalStateException("the node is over"));
    }

    /** Waits until entities respond. Throws {@link StartFailure} if this takes longer than {@code give-up-after}. */
    public void awaitReady() {
        long deadline = System.nanoTime() + settings.formation().giveUpAfter().toNanos();
        var verdict = readiness.look();
        while (!verdict.isReady()) {
            if (System.nanoTime() > deadline) {
                throw StartFailure.of(
                        StartFailure.Exit.JOIN,
                        "The node was not ready within "
                                + settings.formation().giveUpAfter().toSeconds() + "s: " + verdict.reason() + ".");
            }
            if (awaitOver(READY_INTERVAL)) throw over.join().orElseGet(Node::stoppedEarly);
            verdict = readiness.look();
        }
    }

    private static StartFailure stoppedEarly() {
        return StartFailure.of(StartFailure.Exit.FAULT, "The node was stopped before it was ready.");
    }

    private boolean awaitOver(Duration time) {
        try {
            over.get(time.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until the node has ended. Returns the reason, or an empty result if the node was asked to stop. */
    public Optional<StartFailure> awaitOver() {
        var reason = over.join();
        management.close();
        return reason;
    }

    /**
     * Reports that the node is not ready, finishes the requests in flight, hands entities over to other nodes, leaves the cluster and
     * closes the store. Each step has a time limit. Repeated calls have no effect. The result completes when the node has ended.
     */
    public CompletableFuture<Void> drain() {
        CoordinatedShutdown.get(system).run(CoordinatedShutdown.jvmExitReason());
        return over.thenAccept(reason -> management.close());
    }

    /** Returns the address for client requests. */
    public InetSocketAddress http() {
        return edge.address();
    }

    /** Returns the metrics in the format of Prometheus. */
    String metricsText() {
        return metrics.text();
    }

    HttpFigures httpFigures() {
        return edge.figures();
    }

    /** Returns the address for health checks, status and drain. */
    public InetSocketAddress management() {
        return management.address();
    }

    /** Returns the management address that other nodes find in settings, a folder or DNS. */
    private String contactPoint() {
        var address = management();
        var isEverywhere = address.getAddress().isAnyLocalAddress();
        return Ports.hostAndPort(isEverywhere ? settings.host() : settings.managementHost(), address.getPort());
    }

    /** Returns the management URL for other nodes and for the operators of the cluster. */
    String managementUrlForNodes() {
        return Ports.url(settings.managementTls().scheme(), management(), settings.host());
    }

    public String managementUrl() {
        return Ports.url(settings.managementTls().scheme(), management());
    }

    public String clientUrl() {
        return Ports.url(edge.tls().scheme(), http());
    }

    /** Returns the version of this build, or "development" if it does not run from a jar. */
    public static String version() {
        return Optional.ofNullable(Node.class.getPackage().getImplementationVersion())
                .orElse("development");
    }

    EventStore store() {
        return store;
    }

    ShardedEntities entities() {
        return entities;
    }

    /** Returns the entity types that clients can use, in alphabetical order. */
    public List<String> shownTypes() {
        return shownTypes;
    }

    /** Returns the entity types that were in the store at the start but are not served, each with the most similar name of one that is. */
    Map<String, String> unservedTypes() {
        return unservedTypes;
    }

    NodeSettings settings() {
        return settings;
    }
}
