package dev.parvi.sharding;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.membership.Ownership;
import dev.parvi.core.membership.WorkCheck;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.metrics.EntityMetrics;
import dev.parvi.process.journal.ProcessOwner;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.sharding.heap.EntityCache;
import dev.parvi.sharding.heap.HeapUse;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Holds what the entity actors of one node share, such as settings, quarantine and counters. */
final class NodeEntities implements ProcessOwner {
    /**
     * A shard knows the last use of an entity only from the messages that pass it. It needs one within this fraction of the idle time, and
     * before this fraction of all entities in memory has been replaced.
     */
    private static final int THROUGH_SHARD_FRACTION = 4;

    private final ShardingSettings settings;
    private final long throughShardEveryNanos;
    private final long nanosPerRecovery;
    private final CommandPipeline.Archive archive;
    private final DeliveryStore store;
    private final Ownership ownership;
    private final LongSupplier generation;
    private final Predicate<ActorRef> isListed;

    private volatile ShardedEntities.Turns turns = new ShardedEntities.Turns() {};
    private final Quarantine quarantine;
    private final LiveEntities live = new LiveEntities();
    private final EntityCache cache = new EntityCache();
    private final ProcessStarts starts = new ProcessStarts(live);
    private final ConcurrentHashMap<String, EntityMetrics> metrics = new ConcurrentHashMap<>();
    private final RunningCode running;
    private final ConcurrentHashMap<String, Set<String>> shards = new ConcurrentHashMap<>();
    private final LongAdder recovered = new LongAdder();
    private final LongAdder unstored = new LongAdder();
    private final LongAdder unloaded = new LongAdder();
    private final LongAdder queries = new LongAdder();
    private volatile ShardedEntities.EventListener onStored = (type, entity, revision, event) -> {};

    NodeEntities(
            ShardingSettings settings,
            CommandPipeline.Archive archive,
            DeliveryStore store,
            Ownership ownership,
            LongSupplier generation,
            Predicate<ActorRef> isListed) {
        this.store = store;
        this.settings = settings;
        this.throughShardEveryNanos = settings.passivateAfter().toNanos() / THROUGH_SHARD_FRACTION;
        this.nanosPerRecovery = settings.passivateAfter().toNanos() / settings.liveEntitiesMax();
        this.archive = archive;
        this.ownership = ownership;
        this.generation = generation;
        this.isListed = isListed;
        this.running = new RunningCode(this::metrics, settings.slowAfter(), ownership, new HeapUse(cache));
        this.quarantine = new Quarantine(settings.quarantineRetry());
    }

    ShardingSettings settings() {
        return settings;
    }

    CommandPipeline.Archive archive() {
        return archive;
    }

    DeliveryStore store() {
        return store;
    }

    /** Sets what new events get from the store. The generation is known once an entity has recovered. */
    void prepare(CommandPipeline<?, ?> recovered) {
        recovered.useGeneration(generation.getAsLong());
        recovered.useAlarmCode(AlarmWorker.codeOf(recovered.version().entity()));
    }

    /** See {@link ListedMembers#hasNodeOf}. */
    boolean isListed(ActorRef actor) {
        return isListed.test(actor);
    }

    /** Returns whether {@link #ifOwner} has nothing to wait for. */
    boolean ownsEntities(EntityCommand command) {
        return !isReadinessCheck(command) && ownership.isCertain();
    }

    private static boolean isWarmUp(EntityCommand command) {
        return !command.method().isQuery() && EntityActor.isOurs(command.type().name());
    }

    private static boolean isReadinessCheck(EntityCommand command) {
        return command.method().isQuery() && EntityActor.isOurs(command.type().name());
    }

    /**
     * Passes an outcome on as soon as it is known that this node still owned the entity when it was complete. Another node may have changed the
     * entity otherwise, or loaded it without these events. The receiver may be called on any thread, and must be quick.
     */
    void ifOwner(EntityCommand command, CommandOutcome outcome, Consumer<CommandOutcome> receiver) {
        var confirmation = isReadinessCheck(command) ? ownership.confirmOnce() : ownership.confirm();
        var unused = confirmation.whenComplete((confirmed, failure) -> {
            if (failure == null) receiver.accept(outcome);
            else if (command.method().isQuery()) receiver.accept(new NotServing(String.valueOf(failure.getMessage())));
            else receiver.accept(new OutcomeUnknown(String.valueOf(failure.getMessage())));
        });
    }

    Quarantine quarantine() {
        return quarantine;
    }

    LiveEntities live() {
        return live;
    }

    EntityCache cache() {
        return cache;
    }

    ProcessStarts starts() {
        return starts;
    }

    EntityMetrics metrics(String type) {
        return metrics.computeIfAbsent(type, EntityMetrics::of);
    }

    RunningCode running() {
        return running;
    }

    /**
     * Returns the entity if it can be called directly on this node. Returns null if the command must be sent through the shard region and
     * the shard.
     */
    @Nullable
    LiveEntity direct(EntityCommand command, long nowNanos) {
        return live.direct(command.entity(), ageClock(nowNanos), throughShardEveryNanos);
    }

    /** Returns a time that also advances with each recovery, because both bring an unused entity closer to its removal from memory. */
    private long ageClock(long nowNanos) {
        return nowNanos + recovered.sum() * nanosPerRecovery;
    }

    LiveEntity onStarted(String type, String entity, ActorRef actor) {
        metrics(type).onStarted();
        var started = live.begin(
                entity,
                actor,
                cache.begin(type, entity, () -> actor.tell(LiveEntity.Evict.EVICT, ActorRef.noSender())));
        started.onThroughShard(ageClock(System.nanoTime()));
        return started;
    }

    void onStopped(String type, EntityMetrics.End end, LiveEntity entity) {
        metrics(type).onStopped(end);
        live.end(entity);
        entity.resident().onStopped();
    }

    void onRecovered(String type, long nanos) {
        recovered.increment();
        metrics(type).onRecovered(nanos);
    }

    void onLoadFailed() {
        unloaded.increment();
    }

    WorkCheck.Totals loads() {
        return new WorkCheck.Totals(recovered.sum(), unloaded.sum(), cache.loading(), queries.sum());
    }

    void runTurns(ShardedEntities.Turns runner) {
        turns = runner;
    }

    ShardedEntities.Turns turns() {
        return turns;
    }

    @Override
    public boolean isRunning(String process, ProcessState state) {
        return turns.isRunning(process, state);
    }

    void listen(ShardedEntities.EventListener listener) {
        var before = onStored;
        onStored = (type, entity, revision, event) -> {
            before.onStored(type, entity, revision, event);
            listener.onStored(type, entity, revision, event);
        };
    }

    void onStored(String type, String entity, long revision, EventRecord event) {
        onStored.onStored(type, entity, revision, event);
    }

    /** Records that a write of the entity failed or was refused. */
    void onUnstored(String entity, Throwable cause) {
        unstored.increment();
        live.onFailure(entity, StoreFailures.words(cause));
    }

    /** Updates the metrics with the shards of the type that are on this node now. */
    void onShards(String type, Set<String> now) {
        var before = Objects.requireNonNullElse(shards.put(type, Set.copyOf(now)), Set.<String>of());
        var given = (int) now.stream().filter(shard -> !before.contains(shard)).count();
        metrics(type).onShards(now.size(), given, before.size() + given - now.size());
    }

    /** Returns the number of shards on this node at the last count. */
    int shards() {
        return shards.values().stream().mapToInt(Set::size).sum();
    }

    /** Records that the outcome of a command to this entity was sent. */
    void onAnswered(PendingCommand pending, LiveEntity entity, CommandOutcome outcome, long now) {
        pending.onAnswered(outcome, now);
        if (isWarmUp(pending.command())) return;
        if (pending.command().method().isQuery()) queries.increment();
        entity.onAnswered(pending.times());
        live.onAnswered(pending.times());
    }

    /** Records the duration of the command, and logs it if the command was slow. */
    void count(PendingCommand pending, long revision, long now, Logger log) {
        var type = pending.command().type().name();
        if (isWarmUp(pending.command())) return;
        var time = pending.count(metrics(type), now);
        // The log shows only the first of repeated lines. That line should not be about a readiness check of this node.
        if (time >= settings.slowAfter().toNanos() && !EntityActor.isOurs(type)) pending.logAsSlow(revision, now, log);
    }

    EntityCounts counts() {
        return new EntityCounts(
                live.size(), recovered.sum(), unstored.sum(), quarantine.size() + ownership.quarantines());
    }
}
