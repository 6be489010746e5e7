package dev.parvi.runtime;

import dev.parvi.core.inspection.WaitingProcesses;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.positions.FirstPositions;
import dev.parvi.core.removal.RetentionPass;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.TaskMetrics;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.schema.Retention;
import dev.parvi.runtime.cluster.FailureWatch;
import dev.parvi.runtime.cluster.LocalNodes;
import dev.parvi.runtime.cluster.MemberDirectory;
import dev.parvi.runtime.cluster.StaleLockBreaker;
import dev.parvi.runtime.cluster.StoreOwnership;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.consumers.ConsumerLag;
import dev.parvi.runtime.consumers.Consumers;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.runtime.history.ClientWithLists;
import dev.parvi.runtime.history.StoreGeneration;
import dev.parvi.runtime.management.NodeComponents;
import dev.parvi.sharding.ListedMembers;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.cluster.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the background work of a node, and stops it at the node's end. */
final class NodeTasks {
    private static final Logger log = LoggerFactory.getLogger(NodeTasks.class);

    /** Counting sends a request to every shard, so it must be infrequent. */
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(10);

    private static final Duration TASKS_INTERVAL = Duration.ofSeconds(2);

    private final NodeComponents node;
    private final Cluster cluster;
    private final MemberDirectory directory;
    private final NodeTermination termination;
    private final CompletableFuture<Void> checked;

    /** @param checked is completed by {@link #checkWhenAdmitted} */
    NodeTasks(
            NodeComponents node,
            MemberDirectory directory,
            NodeTermination termination,
            CompletableFuture<Void> checked) {
        this.checked = checked;
        this.node = node;
        this.cluster = Cluster.get(node.system());
        this.directory = directory;
        this.termination = termination;
    }

    /** Runs the work as soon as the node is a member of a cluster, and repeats it after a failure, which Pekko would only log. */
    void whenUp(String name, BackgroundTask.Work start) {
        cluster.registerOnMemberUp(() -> termination.thenRun(PeriodicTask.untilDone(name, start)::close));
    }

    /** Like {@link #whenUp}, but also waits for the roster and the check. Before that, this node may belong to a second cluster, and must not write. */
    void whenAdmitted(String name, BackgroundTask.Work start) {
        var unused = checked.thenRun(() -> whenUp(name, start));
    }

    /** Lets the node serve if the check passes after its admission. Ends the node if it throws {@link StartFailure}. */
    void checkWhenAdmitted(CompletableFuture<Void> admitted, Runnable check) {
        BackgroundTask.Work attempt = () -> {
            try {
                check.run();
                checked.complete(null);
            } catch (StartFailure refusal) {
                checked.completeExceptionally(new NotServing("this node cannot use its store"));
                ShutdownFailures.end(node, refusal);
            }
        };
        var unused = admitted.thenRun(() -> whenUp("role-check", attempt));
    }

    /** Like {@link #whenAdmitted}, but first stores the {@link FirstPositions}. That can take seconds, so it has a thread of its own. */
    void whenPositioned(ServedCode code, String name, BackgroundTask.Work start) {
        BackgroundTask.Work attempt = () -> {
            FirstPositions.store(new StoreAdapter(node.store()), code.consumers())
                    .get();
            whenUp(name, start);
        };
        var unused = checked.thenRun(
                () -> termination.thenRun(PeriodicTask.inBackground("first-positions", attempt)::close));
    }

    /** Like {@link #whenAdmitted}, but also waits while the store is paused. */
    void whenResumed(String name, BackgroundTask.Work start) {
        var unused = node.restores().resumed().thenRun(() -> whenAdmitted(name, start));
    }

    void watchOtherNodes(Readiness readiness) {
        var system = node.system();
        var watch = new FailureWatch(system, node.inStore(), node.settings().outboundHost());
        var unused = readiness.started().thenRunAsync(watch::onStarted, Runnable::run);
        termination.thenRun(watch.start(() -> LocalNodes.takeCrashed(directory))::close);
        Supplier<Duration> stalled = () -> node.store().stats().stalled();
        termination.thenRun(
                StaleLockBreaker.start(stalled, () -> LocalNodes.neighbours(directory), watch, system)::close);
    }

    void updateMetrics(Readiness readiness, ConsumerLag lag) {
        var entities = node.entities();
        termination.thenRun(
                NodeMetricsUpdater.start(cluster, readiness, entities, node.store(), node.clients())::close);
        termination.thenRun(PeriodicTask.every(COUNT_INTERVAL, "shard-counter", entities::countShards)::close);
        termination.thenRun(PeriodicTask.every(TASKS_INTERVAL, "task-metrics", new TaskMetrics()::update)::close);
        termination.thenRun(lag.start(System::currentTimeMillis)::close);
    }

    /** Logs what this node's code would change for waiting processes. */
    void checkProcesses(ServedCode code) {
        var store = new StoreAdapter(node.store());
        var lists = ClientWithLists.forConsumers(node.entities(), node.store());
        for (var each : code.consumers()) {
            if (!(each instanceof DurableProcess<?, ?> process)) continue;
            BackgroundTask.Work check = () -> {
                try {
                    var waiting = WaitingProcesses.replay(store, lists, process);
                    waiting.holds().forEach(line -> log.warn(Consumers.NEVER_SUPPRESSED, line));
                    waiting.advice().forEach(log::info);
                } catch (NotServing | Rejection unlisted) {
                    log.info(
                            "The waiting processes of {} were not replayed: {}",
                            process.type().name(),
                            unlisted.getMessage());
                }
            };
            termination.thenRun(PeriodicTask.inBackground("process-check", check)::close);
        }
    }

    /** Starts the connectors, and then the consumers. */
    void consume(
            ServedCode code,
            List<String> purged,
            int idBytesMax,
            StoreGeneration generation,
            GracefulShutdown shutdown) {
        var client = ClientWithLists.forConsumers(node.entities(), node.store());
        var connectors = code.connectors();
        var name = StoreOwnership.name(node.settings(), directory);
        node.restores().onGeneration(role -> connectors.start(client, name, node.store(), role));
        connectors.start(client, name, node.store(), generation.role().join());
        Function<Boolean, CompletableFuture<Void>> stopConsumers =
                code.consumers().isEmpty() && purged.isEmpty()
                        ? isGraceful -> CompletableFuture.completedFuture(null)
                        : start(purged, client, code, idBytesMax)::stop;
        shutdown.stopFirst(() ->
                connectors.stop(stopConsumers.apply(ShutdownFailures.of(node).isEmpty())));
        // They must also stop after a crash of the actor system, and before their instances are closed.
        termination.thenRun(() -> connectors.stop(stopConsumers.apply(false)).join());
    }

    private Consumers start(List<String> purged, ClientWithLists client, ServedCode code, int idBytesMax) {
        var started = Consumers.start(
                node.system(),
                new ListedMembers(cluster, node.inStore().membership()),
                code.consumers(),
                purged,
                client,
                code.entities(),
                idBytesMax,
                node.limits(),
                node.entities().runningCode(),
                node.failures());
        node.entities().onStored(started::onStored);
        node.entities().runTurns(started.turns());
        node.restores().onGeneration(role -> started.restart());
        return started;
    }

    /** Does nothing if the node has no backup. */
    void backUp(GracefulShutdown shutdown) {
        var backup = node.backup();
        if (backup == null) return;
        termination.thenRun(PeriodicTask.every(TASKS_INTERVAL, "backup-metrics", backup::updateMetrics)::close);
        shutdown.stopLast(backup::finish);
        whenAdmitted("backup-start", () -> backup.start(cluster, node.store()));
    }

    void removeOldData(List<EntityType<?, ?>> types, Map<String, Retention> shortened) {
        var logs = new StoreAdapter(node.store());
        for (var type : types)
            if (!RemovalReason.anyAppliesTo(type))
                RetentionPass.expectReplies(logs, type.name()).join();
        if (types.stream().anyMatch(RemovalReason::anyAppliesTo))
            termination.thenRun(new RetentionTask(node, types, shortened)::close);
    }

    void buildIndexes(List<Entity<?, ?>> entities) {
        node.store().lists().ifPresent(lists -> {
            var snapshots = EventStoreExtension.of(node.system()).snapshots();
            termination.thenRun(IndexBuilder.start(cluster, node.store(), lists, entities, snapshots)::close);
        });
    }
}
