package dev.parvi.sharding;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.Ownership;
import dev.parvi.core.membership.WorkCheck;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.process.ProcessEntity;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Failure;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.NodeName;
import dev.parvi.protobuf.NodeRisks;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.sharding.allocation.Departure;
import dev.parvi.sharding.allocation.DrainingAllocationStrategy;
import dev.parvi.sharding.allocation.NodeAnnouncements;
import dev.parvi.sharding.explain.Explainer;
import dev.parvi.sharding.explain.RecentCommands;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * Sends commands and queries from this node to the entities of the cluster. Each call is one attempt. It ends after {@code attempt-timeout}
 * or at the deadline of the command, whichever is first, and is not retried here. It ends earlier if Pekko reports that the message was not
 * delivered, or if any node is removed, because the message may be lost with that node. An attempt that timed out may have been stored.
 */
public final class ShardedEntities implements EntityClient {
    /** Must be longer than a region waits for its shards. */
    private static final Duration COUNT_MAX = Duration.ofSeconds(5);

    private static final Duration REPORT_EVERY = Duration.ofSeconds(1);

    private final ActorSystem system;
    private final ShardingSettings settings;
    private final NodeEntities node;
    private final Map<String, ActorRef> regions;
    private final CommandRoutes routes;
    private final Registrations registrations;

    private ShardedEntities(ActorSystem system, NodeEntities node, Map<String, ActorRef> regions, Deadlines attempts) {
        this.system = system;
        this.settings = node.settings();
        this.node = node;
        this.regions = regions;
        this.registrations = new Registrations(system, regions);
        this.routes = new CommandRoutes(system, node, regions, attempts);
    }

    /**
     * Starts one shard region for each type. The node must be, or become, a member of a cluster.
     *
     * @param archive reads the outcomes that entities no longer keep in memory
     * @param store keeps the outcomes of consumers' commands
     * @param generation that of the store. An entity asks for it when it has recovered
     */
    public static ShardedEntities start(
            ActorSystem system,
            List<Entity<?, ?>> entities,
            ShardingSettings settings,
            CommandPipeline.Archive archive,
            DeliveryStore store,
            Ownership ownership,
            LongSupplier generation) {
        var listed = new ListedMembers(Cluster.get(system), ownership);
        var node = new NodeEntities(settings, archive, store, ownership, generation, listed::hasNodeOf);
        entities.forEach(entity -> EntityRegistry.ID.get(system).add(entity.type()));
        var regions = entities.stream()
                .collect(Collectors.toUnmodifiableMap(
                        entity -> entity.type().name(), entity -> startRegion(system, entity, node)));
        var attempts = new Deadlines(
                "command-deadlines",
                sweep -> system.scheduler().scheduleOnce(Deadlines.SWEEP_EVERY, sweep, system.dispatcher()));
        system.scheduler()
                .scheduleWithFixedDelay(
                        REPORT_EVERY,
                        REPORT_EVERY,
                        BackgroundTask.guarded(
                                "slow-code-watch", () -> node.running().report(System.nanoTime())),
                        system.dispatcher());
        system.scheduler()
                .scheduleWithFixedDelay(
                        REPORT_EVERY,
                        REPORT_EVERY,
                        BackgroundTask.guarded("entity-cache", node.cache()::advance),
                        system.dispatcher());
        system.actorOf(DeadLetterResponder.props(attempts));
        ClockExchange.start(system);
        var started = new ShardedEntities(system, node, regions, attempts);
        started.routes.listen();
        return started;
    }

    private static ActorRef startRegion(ActorSystem system, Entity<?, ?> entity, NodeEntities node) {
        var settings = node.settings();
        var passivation = ClusterShardingSettings.PassivationStrategySettings$.MODULE$
                .defaults()
                .withIdleEntityPassivation(settings.passivateAfter(), settings.idleCheckEvery())
                .withActiveEntityLimit(settings.liveEntitiesMax(entity.type()))
                .withLeastRecentlyUsedReplacement();
        var sharding = ClusterSharding.get(system);
        return sharding.start(
                entity.type().name(),
                EntityActor.props(ProcessEntity.ownedBy(entity, node), node),
                ClusterShardingSettings.create(system).withPassivationStrategy(passivation),
                new EntityMessages(settings.shards(), node.starts()::onDelivery),
                new DrainingAllocationStrategy(
                        sharding.defaultShardAllocationStrategy(ClusterShardingSettings.create(system)),
                        NodeAnnouncements.of(system),
                        node::isListed,
                        EntityActor.isOurs(entity.type().name())),
                EntityStop.STOP);
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        return routes.ask(command);
    }

    /** Returns the names of this node and, if it is known, of the owner of an entity. The entity has its type, or is empty. */
    public String placement(String entity) {
        return routes.placement(entity);
    }

    /** Returns the ids of one entity in each shard. */
    public List<String> idsOfAllShards(String prefix) {
        var places = new EntityMessages(settings.shards());
        var ids = new TreeMap<Integer, String>();
        for (var n = 0; ids.size() < places.shards(); n++) ids.putIfAbsent(places.shardNumber(prefix + n), prefix + n);
        return List.copyOf(ids.values());
    }

    /** Returns the stored state of an entity in the memory of this node, whether the node still owns it or not. */
    public Optional<CommandPipeline.Version<?, ?>> inMemory(EntityCommand query) {
        return Optional.ofNullable(node.live().find(query.entity())).map(LiveEntity::stored);
    }

    /** Completes when the heap has room to load an entity. Other persistent actors, and the entities of readiness checks, need not wait. */
    public CompletableFuture<Void> admitLoad(String entity) {
        var loading = EntityName.isProbe(entity) ? null : node.live().find(entity);
        return loading == null ? Futures.done() : loading.resident().admitLoad();
    }

    /** Completes when an entity that is loading has applied the events in its mailbox. Other persistent actors are not waited for. */
    public CompletableFuture<Void> awaitReplayed(String entity) {
        var loading = node.live().find(entity);
        return loading == null ? Futures.done() : loading.awaitMailbox();
    }

    public WorkCheck.Totals loads() {
        return node.loads();
    }

    /** Drops all entities from the memory of this node, because the store may lack their events. Their next commands load them again. */
    public void dropAll() {
        node.live().dropAll();
    }

    /** Receives the events of this node's entities when the store has acknowledged them. It must be quick. */
    public interface EventListener {
        /** @param revision the place in the store, without the generation */
        void onStored(String type, String entity, long revision, EventRecord event);
    }

    /** Passes each event that is stored from now on to the listener. */
    public void onStored(EventListener listener) {
        node.listen(listener);
    }

    /** Runs the turns of the processes that this node owns. Its methods must be quick. */
    public interface Turns {
        /**
         * Takes an event of a process when the store has acknowledged it, before any answer shows it.
         *
         * @param isAhead whether the state includes later events
         */
        default void onStored(Logs.Entry event, ProcessState state, boolean isAhead) {}

        /** See {@link dev.parvi.process.journal.ProcessOwner#isRunning}. */
        default boolean isRunning(String process, ProcessState state) {
            return false;
        }
    }

    public void runTurns(Turns turns) {
        node.runTurns(turns);
    }

    public RunningCode runningCode() {
        return node.running();
    }

    /** Returns the threads for code of entities, which may block. */
    public Executor threads() {
        return system.dispatchers().lookup(EntityActor.DISPATCHER);
    }

    /** Sends the command through the shard region, even if the entity is on this node. A reply proves that messages are delivered. */
    public CompletableFuture<CommandOutcome> askThroughShard(EntityCommand command) {
        return routes.askThroughShard(command);
    }

    /** Completes with the types for which this node cannot find shards. The time limit applies to each of two requests. */
    public CompletableFuture<List<String>> unroutedTypes(Duration timeout) {
        return registrations.missing(timeout);
    }

    /** Returns the types that {@link #unroutedTypes} has excused, because the oldest node lacks them. */
    public List<String> typesWithoutCoordinator() {
        return registrations.withoutCoordinator();
    }

    /**
     * Completes with the shown revision of the last stored event of the entity when it is greater than {@code beyond}. Completes with the last
     * known revision if the time limit is reached, the entity moves, or there is no reply. Loads the entity and keeps it in memory.
     */
    public CompletableFuture<Long> awaitHead(EntityType<?, ?> type, String id, long beyond, Duration atMost) {
        return await(type, id, beyond, atMost, false);
    }

    /** Like {@link #awaitHead} for the entity of a command. For {@code Run}, it ignores the events before the end of the process. */
    public CompletableFuture<Long> awaitChange(EntityCommand about, long beyond, Duration atMost) {
        return await(about.type(), about.id(), beyond, atMost, about.type().isRun(about.method()));
    }

    private CompletableFuture<Long> await(
            EntityType<?, ?> type, String id, long beyond, Duration atMost, boolean awaitsEnd) {
        var answer = new CompletableFuture<Long>();
        var region = regions.get(type.name());
        if (region == null) return CompletableFuture.failedFuture(new NotServing("this node does not run " + type));
        var watch = new HeadWatch(type.name(), id, beyond, System.currentTimeMillis() + atMost.toMillis(), awaitsEnd);
        Patterns.ask(region, watch, atMost.toMillis() + 1)
                .onComplete(
                        result -> answer.complete(
                                result.isSuccess()
                                                && result.get() instanceof HeadWatch.Reply head
                                                && head.id().equals(id)
                                        ? head.revision()
                                        : beyond),
                        system.dispatcher());
        return answer;
    }

    /**
     * Updates the metrics with the number of shards of each type on this node. Does not wait for the replies of the regions. Ignores a
     * reply that does not cover all shards.
     */
    public void countShards() {
        regions.forEach((type, region) -> Patterns.ask(
                        region, ShardRegion.getRegionStatsInstance(), COUNT_MAX.toMillis())
                .onComplete(
                        result -> {
                            if (result.isSuccess()
                                    && result.get() instanceof ShardRegion.ShardRegionStats stats
                                    && stats.getFailed().isEmpty())
                                node.onShards(type, stats.getStats().keySet());
                            return Done.done();
                        },
                        ExecutionContext.parasitic$.MODULE$));
    }

    /** Announces to the cluster that this node warms up. No shards are rebalanced while the condition holds. */
    public void beginWarmUp(BooleanSupplier goesOn) {
        NodeAnnouncements.of(system).announceWarmUp(goesOn);
    }

    /**
     * Announces to the cluster that this node will leave. Its shards then move to other nodes one at a time, while this node continues to
     * serve.
     */
    public void beginLeaving() {
        // Gives awaitLeft a current count to start with.
        countShards();
        NodeAnnouncements.of(system).announceLeaving();
    }

    /** Completes with the number of shards left on this node, when there are none or when no more of them move. */
    public CompletableFuture<Integer> awaitLeft() {
        return Departure.await(system, () -> {
            countShards();
            return node.shards();
        });
    }

    /**
     * Starts to answer diagnostic requests of other nodes about the entities of this node. Returns the client that sends such requests to
     * all nodes.
     *
     * @param self the name of this node
     * @param risks tests this node, and must not fail
     * @param conditions returns the conditions of this node, and must not block
     */
    public Explainer explainer(
            NodeName self, Supplier<CompletableFuture<NodeRisks>> risks, Supplier<List<Condition>> conditions) {
        return Explainer.start(system, new LocalEntities(), self, risks, conditions);
    }

    /** Returns the conditions of the entities that this node cannot rebuild. */
    public List<Condition> quarantinedHistories() {
        return node.quarantine().conditions();
    }

    /** Returns the entity counters of this node. */
    public EntityCounts counts() {
        return node.counts();
    }

    /** Provides the diagnostic data of this node. */
    private final class LocalEntities implements Explainer.LocalEntities {
        private final EntityMessages places = new EntityMessages(settings.shards());

        @Override
        public LiveView.@Nullable Builder live(String name, Moment now) {
            return node.live().view(name, now);
        }

        @Override
        public int liveEntities() {
            return node.live().size();
        }

        @Override
        public List<Failure> failures(String name) {
            return node.live().failures(name);
        }

        @Override
        public RecentCommands.Sample recentCommands(long nowNanos) {
            return node.live().recent(nowNanos);
        }

        @Override
        public @Nullable ActorRef region(String type) {
            return regions.get(type);
        }

        @Override
        public String shard(String id) {
            return places.shard(id);
        }

        @Override
        public int shards() {
            return settings.shards();
        }

        @Override
        public int outcomesMax() {
            return settings.limits().outcomesMax();
        }

        @Override
        public @Nullable String quarantined(String name) {
            return node.quarantine().reason(name);
        }
    }
}
