package dev.parvi.runtime;

import com.typesafe.config.Config;
import dev.parvi.core.membership.Pauses;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.http.HttpApiServer;
import dev.parvi.http.LocalClient;
import dev.parvi.http.signin.SignIn;
import dev.parvi.metrics.MetricsPage;
import dev.parvi.otlp.ServiceInstance;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.runtime.backup.NodeBackup;
import dev.parvi.runtime.cluster.ClusterEntry;
import dev.parvi.runtime.cluster.MemberDirectory;
import dev.parvi.runtime.cluster.MemberLog;
import dev.parvi.runtime.cluster.NewcomerCheck;
import dev.parvi.runtime.cluster.OldReleases;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.ClusterSizeSettings;
import dev.parvi.runtime.config.FormationSettings;
import dev.parvi.runtime.config.Hosting;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.Ports;
import dev.parvi.runtime.config.ServiceSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.config.StartLog;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.runtime.consumers.Consumers;
import dev.parvi.runtime.consumers.NodeLimits;
import dev.parvi.runtime.consumers.ProcessAdmin;
import dev.parvi.runtime.consumers.RecentFailures;
import dev.parvi.runtime.health.Liveness;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.runtime.health.WarmUp;
import dev.parvi.runtime.history.AvailableQueries;
import dev.parvi.runtime.history.ClientWithLists;
import dev.parvi.runtime.history.NodeHistory;
import dev.parvi.runtime.history.StateReplayer;
import dev.parvi.runtime.history.StoreGeneration;
import dev.parvi.runtime.management.ClientAccess;
import dev.parvi.runtime.management.ManagementRoutes;
import dev.parvi.runtime.management.NodeComponents;
import dev.parvi.runtime.restore.FolderStore;
import dev.parvi.runtime.restore.RestoreWatch;
import dev.parvi.runtime.risks.StartRisks;
import dev.parvi.sharding.ListedMembers;
import dev.parvi.sharding.ShardedEntities;
import dev.parvi.sharding.SkippedLoads;
import dev.parvi.traces.Traces;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.jspecify.annotations.Nullable;

/** Starts the components of a node in order. The {@link Node} is created last, so no component can see it half-built. */
final class NodeStarter {
    private final Config config;
    private final AllSettings all;
    private final NodeSettings settings;
    private final Duration warmUpMax;
    private final Hosting hosting;
    private final MemberDirectory directory;
    private final FolderStore folder;
    private final NodeTermination termination;
    private final CompletableFuture<Void> checked = new CompletableFuture<>();

    private NodeStarter(Config config, Hosting hosting, NodeTermination termination) {
        this.config = config;
        this.all = AllSettings.from(config, NodeSettings.from(config));
        this.settings = all.node();
        this.warmUpMax = NodeSettings.warmUp(config);
        this.hosting = hosting;
        this.directory = MemberDirectory.in(settings.data());
        this.folder = new FolderStore(config, settings.data());
        this.termination = termination;
    }

    /**
     * The node closes the code at its end. After a failure, everything is closed and all threads of the node are stopped.
     *
     * @param onStandby as in {@link Node#startOnAnyStore}; null to refuse a standby
     */
    static Node start(Config config, UserCode code, Hosting hosting, @Nullable Consumer<BooleanSupplier> onStandby) {
        var termination = new NodeTermination();
        termination.thenRun(code::close);
        try (var log = StartLog.begin("the node checks its settings and opens its ports")) {
            return new NodeStarter(ServiceSettings.withManifest(config, code.entities()), hosting, termination)
                    .start(code, onStandby, log);
        } catch (RuntimeException | Error failure) {
            var wasInterrupted = Thread.interrupted();
            termination.complete(Optional.empty());
            if (wasInterrupted) Thread.currentThread().interrupt();
            throw failure;
        }
    }

    private Node start(UserCode userCode, @Nullable Consumer<BooleanSupplier> onStandby, StartLog log) {
        var http = all.http();
        if (hosting.servesClients()) Ports.requireFree(http.host(), http.port(), "parvi.http");
        if (hosting.servesClients() && http.grpcPort() > 0) Ports.requireFreeForGrpc(http.host(), http.grpcPort());
        settings.bound().requireFree(settings);
        Ports.requireFree(settings.managementHost(), 0, "parvi.node.management");
        var risks = new StartRisks(config);
        risks.requireSafePorts(hosting, ServedCode.typesOf(userCode.entities()));
        var backup = NodeBackup.of(all.backup(), config);
        backup.ifPresent(opened -> termination.thenRun(opened::close));
        var signIn = NodeSettings.reading(() -> SignIn.start(http.security()));
        termination.thenRun(signIn::close);
        var management = ManagementPort.open(all, hosting, signIn, termination);
        var instance = new ServiceInstance(
                settings.service().name(), settings.service().version(), settings.name());
        var metrics = MetricsPage.open(config, all.metrics(), instance);
        termination.thenRun(() -> metrics.join().close());
        termination.thenRun(Traces.open(all.traces(), instance)::close);
        CertificateWatch.start(all, termination);
        var code = ServedCode.of(userCode, config, http);
        var roles = new ArrayList<>(code.roles(settings));
        if (backup.isPresent()) roles.add(NodeBackup.ROLE);
        log.onStep("the node starts its actor system");
        var forSystem = settings.forActorSystem(config, http.limits().frameBytes());
        var system = NodeActorSystem.create(NodeSettings.withRoles(forSystem, roles), settings, termination);
        log.onStep("the node opens its store");
        var store = OpenedStore.connect(system);
        risks.requireSafeStore(store, hosting);
        folder.requireNoUnusedRestore();
        var journal = EventStoreExtension.of(system);
        var served = code.entitiesWithProbe();
        journal.checkSnapshots(served);

        Runnable onWaiting = () -> {
            if (hosting.servesOperators()) ManagementRoutes.answerWithoutStore(management);
        };
        var role = RoleCheck.await(store, all, onWaiting);
        StandbyNode standby = null;
        if (role.isStandby() && onStandby != null) {
            standby = new StandbyNode(system, all, code, signIn, role);
            onStandby.accept(stopping(standby));
            log.close();
            standby.serve(management, metrics.join());
            role = RoleCheck.await(store, all, onWaiting);
        }
        if (!role.isPrimary()) throw RoleCheck.notPrimary(role);
        var opened = OpenedStore.open(store, all, directory, folder, code);

        log.onStep("the node starts its shard regions");
        var entry = new ClusterEntry(system, settings, directory);
        var inStore = entry.startMembership(store);
        var generation = new StoreGeneration(store, inStore.admitted()::isDone);
        var restores = new RestoreWatch(store, generation, settings.data());
        termination.thenRun(restores::close);
        journal.checkOwnership(generation.awaitedBy(inStore.membership(), checked, restores::afterLoad));
        journal.presumeNew(SkippedLoads.of(system)::contains);
        var entities = ShardedEntities.start(
                system,
                served,
                all.sharding(),
                journal.outcomes(),
                new StoreAdapter(store),
                inStore.membership(),
                generation::known);
        entities.onStored(restores.appends());
        restores.onGeneration(next -> entities.dropAll());
        inStore.watchLoads(entities::loads);
        journal.admitLoads(entities::admitLoad);
        journal.paceReplays(entities::awaitReplayed);
        inStore.watchCode(
                entities.runningCode()::dangerous, new Pauses(all.sharding().quarantineRetry()));
        var queries = new AvailableQueries(
                code.entities(),
                entities,
                inStore.membership(),
                new StateReplayer(journal.plainStore(), journal.snapshots()),
                all.sharding().limits().replyBytesMax());
        var history = new NodeHistory(journal, entities, queries, generation);
        log.onStep("the node starts its API");
        var clients = serveClients(system, code, entities, history, generation, signIn, standby);

        var service = opened.serviceId(role);
        clients.httpServer().ifPresent(server -> server.identifyAs(service));
        var limits = new NodeLimits(system, all.limits());
        termination.thenRun(limits::close);
        var node = new NodeComponents(
                settings,
                hosting,
                system,
                management,
                metrics.join(),
                store,
                inStore,
                entities,
                restores,
                limits.limits(),
                clients,
                backup.orElse(null),
                new RecentFailures(InstantSource.system()),
                code.typeNames(),
                opened.unservedTypes());
        return join(
                node,
                entry,
                code,
                generation,
                role,
                opened,
                new WarmUp(
                        system,
                        new ListedMembers(Cluster.get(system), inStore.membership()),
                        entities,
                        history,
                        code.types(),
                        // The nodes of a promoted standby have been ready, and clients wait for them.
                        standby == null ? warmUpMax : Duration.ZERO,
                        ClusterSizeSettings.from(config).nodes()));
    }

    private BooleanSupplier stopping(StandbyNode standby) {
        return () -> standby.stop()
                && termination
                        .ended()
                        .thenApply(ended -> true)
                        .completeOnTimeout(false, Node.DRAIN_MAX.toSeconds(), TimeUnit.SECONDS)
                        .join();
    }

    /** An import, a restore or a promotion needs the roster, so it may change the store until this node is admitted, but not afterwards. */
    private void checkAgain(EventStore store, ServedCode code, StoredRole atStart) {
        var role = RoleCheck.read(store);
        if (!role.isPrimary()) throw RoleCheck.notPrimary(role);
        if (role.revision() != atStart.revision()) OpenedStore.open(store, all, directory, folder, code);
    }

    private ClientAccess serveClients(
            ActorSystem system,
            ServedCode code,
            ShardedEntities entities,
            NodeHistory history,
            StoreGeneration generation,
            SignIn signIn,
            @Nullable StandbyNode standby) {
        var journal = EventStoreExtension.of(system);
        if (standby != null) return new ClientAccess(standby.handOver(entities, history), null);
        var local = hosting.isEmbedded()
                ? new LocalClient(
                        system,
                        code.types(),
                        new ClientWithLists(entities, journal.plainStore(), generation::cursors),
                        entities::awaitChange,
                        all.http())
                : null;
        if (local != null) termination.thenRun(local::close);
        if (!hosting.servesClients()) return new ClientAccess(null, local);
        try {
            var server = HttpApiServer.start(system, code.types(), entities, history, all.http(), signIn);
            return new ClientAccess(server.join(), local);
        } catch (IllegalArgumentException invalid) {
            throw StartFailure.of(
                    StartFailure.Exit.USAGE,
                    "The entities cannot be served: " + NodeSettings.sentence(invalid.getMessage()));
        }
    }

    /** Serves operators, prepares the shutdown, starts the background work, and only then searches for the cluster. */
    private Node join(
            NodeComponents node,
            ClusterEntry entry,
            ServedCode code,
            StoreGeneration generation,
            StoredRole role,
            OpenedStore opened,
            WarmUp warmUp) {
        var system = node.system();
        var up = new CompletableFuture<Void>();
        var address = Cluster.get(system).selfMember().address().toString();
        var readiness = new Readiness(up::isDone, node.entities(), address, settings, warmUp);
        node.clients()
                .httpServer()
                .ifPresent(
                        server -> server.reportHealth(() -> readiness.latest().isReady()));
        var positions = new ConsumerAdmin(
                code.consumers(),
                opened.purgedTypes(),
                node.store(),
                name -> Consumers.isAbsent(name, Cluster.get(system), code.consumers()));
        var processes = new ProcessAdmin(
                code.consumers(),
                ClientWithLists.forConsumers(node.entities(), node.store()),
                positions,
                node.store(),
                EventStoreExtension.of(system).snapshots());
        var liveness = Liveness.watch(system.dispatcher()::execute, node.store(), settings.starvedAfter());
        termination.thenRun(liveness::close);
        var watches = ManagementPort.serve(node, code, positions, processes, readiness, liveness, all);

        var inFolder = entry.register(node.contactPoint());
        var shutdown = new GracefulShutdown(node, readiness);
        shutdown.addPhases();
        NodeActorSystem.whenEnded(system, termination, () -> {
            try {
                shutdown.release(inFolder);
            } finally {
                up.completeExceptionally(new IllegalStateException("the node has ended"));
                termination.complete(ShutdownFailures.of(node));
            }
        });

        var tasks = new NodeTasks(node, directory, termination, checked);
        tasks.checkWhenAdmitted(entry.admitted(node.inStore()), () -> {
            OldReleases.requireNoneIn(Cluster.get(system));
            checkAgain(node.store(), code, role);
            node.restores().checkAtStart();
            if (!node.store().hasOneServer())
                node.restores().onGeneration(next -> ShutdownFailures.end(node, ShutdownFailures.LOSS_ON_A_RING));
        });
        tasks.whenAdmitted("newcomer-check-start", () -> NewcomerCheck.start(system, node.inStore()));
        tasks.whenUp("member-log-start", () -> MemberLog.start(system));
        tasks.whenAdmitted(
                "cursor-naming-start",
                () -> termination.thenRun(CursorNaming.start(Cluster.get(system), node.store())::close));
        tasks.whenAdmitted("warm-up-start", readiness::warmUp);
        tasks.whenAdmitted("readiness-start", () -> up.complete(null));
        tasks.whenPositioned(code, "positioned", () -> {
            readiness.onPositioned();
            tasks.whenResumed("consumer-start", () -> {
                if (settings.runsConsumers() && !shutdown.hasBegun())
                    tasks.consume(
                            code, opened.purgedTypes(), all.http().limits().idBytesMax(), generation, shutdown);
            });
        });
        tasks.whenAdmitted(
                "restore-watch-start", () -> termination.thenRun(node.restores().start()::close));
        tasks.backUp(shutdown);
        tasks.whenAdmitted("process-check-start", () -> tasks.checkProcesses(code));
        tasks.whenAdmitted(
                "conditions-start",
                () -> termination.thenRun(watches.conditions().start()::close));
        tasks.whenAdmitted(
                "risks-start", () -> termination.thenRun(watches.risks().start()::close));
        tasks.watchOtherNodes(readiness);
        tasks.updateMetrics(readiness, watches.lag());
        entry.join(node.contactPoint(), FormationSettings.seedNodes(config));
        if (opened.hasIndexes()) tasks.whenAdmitted("index-start", () -> tasks.buildIndexes(code.entities()));

        tasks.whenAdmitted("retention-start", () -> tasks.removeOldData(code.types(), code.shortened()));
        return new Node(node, readiness, liveness, termination);
    }
}
