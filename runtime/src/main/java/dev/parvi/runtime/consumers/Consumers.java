package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.HintedReads;
import dev.parvi.core.limits.Limits;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.schema.StoredConsumers;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.WorkerHint;
import dev.parvi.sharding.ListedMembers;
import dev.parvi.sharding.RunningCode;
import dev.parvi.sharding.ShardedEntities;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Runs the workers of all consumers that belong to this node. */
public final class Consumers {
    /** Marks a warning that an operator must act on one by one, so that a count of similar ones would not do. */
    public static final Marker NEVER_SUPPRESSED = MarkerFactory.getMarker("parvi-never-suppressed");

    /** The cluster role of a node that asks for 16 workers. Workers are divided only while all members have it. */
    public static final String DIVISION_ROLE = "divided-workers";

    /** The events of one consumer that a node delivers at a time. Its workers share them equally. */
    private static final int DELIVERIES_MAX = 64;

    /** How long a graceful stop waits for the last positions. Its phase of the shutdown is longer. */
    private static final Duration HANDOVER_MAX = Worker.STOP_MAX.plusSeconds(4);

    /** How long a stop waits for deliveries, turns and steps, unless it still waits for the last positions. */
    private static final Duration END_MAX = Duration.ofMillis(4_800);

    private static final Duration ASSIGNED_EVERY = Duration.ofMillis(500);
    private static final int ASSIGNMENTS_A_CLEARING = 20;
    private static final Set<MemberStatus> SERVING = Set.of(MemberStatus.up(), MemberStatus.weaklyUp());

    private final Cluster cluster;
    private final ListedMembers listed;
    private final NodeHost.Shared shared;
    private final List<WorkerKind> kinds;
    private final Map<String, WorkerThread> running = new ConcurrentHashMap<>();

    /** The number of workers on this node, by consumer. */
    private final Map<String, Integer> workersHere = new ConcurrentHashMap<>();

    /** The consumers that every member runs. A member that does not run one sends no hints for it. */
    private final Set<String> onAllNodes = ConcurrentHashMap.newKeySet();

    private final Map<String, Divisions> divisions = new HashMap<>();
    private final Hints hints;
    private final NodeTurns turns;
    private final StoreActivity activity;
    private CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);
    private boolean isStopped;
    private long assignments;
    private final PeriodicTask assigning;
    private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

    private Consumers(ActorSystem system, ListedMembers listed, NodeHost.Shared shared, List<WorkerKind> kinds) {
        this.kinds = kinds;
        this.listed = listed;
        this.cluster = Cluster.get(system);
        this.shared = shared;
        var types = new HashMap<String, String>();
        shared.consumers().forEach(each -> types.put(each.name(), each.type().name()));
        this.hints = new Hints(
                system, types, shared.store()::sliceOf, !shared.store().isFeedPrompt(), this::onHint);
        this.turns = new NodeTurns(shared, hints);
        this.activity = new StoreActivity(
                EventStoreExtension.of(system).plainStore()::changeMark,
                NodeHost::now,
                () -> running.values().forEach(WorkerThread::wake));
        this.assigning = PeriodicTask.every(ASSIGNED_EVERY, "consumer-assignment", this::assign);
    }

    /** Returns the cluster roles by which a node announces that it can run these consumers, and purge these types. */
    public static List<String> roles(List<EventConsumer<?>> consumers, List<EntityType<?, ?>> types) {
        return Stream.concat(
                        consumers.stream().map(EventConsumer::name),
                        types.stream().map(type -> Purger.nameOf(type.name())))
                .map(Consumers::role)
                .toList();
    }

    /** Returns whether a member runs consumers. Each such node announces its purges. */
    public static boolean runIn(Cluster cluster) {
        for (var member : cluster.state().getMembers())
            if (member.getRoles().stream().anyMatch(role -> role.startsWith(role("")))) return true;
        return false;
    }

    /** Returns whether no member runs the consumer. While consumers are paused, members announce none, so the code of this node decides. */
    public static boolean isAbsent(String consumer, Cluster cluster, List<EventConsumer<?>> own) {
        return runIn(cluster)
                ? !cluster.state().getAllRoles().contains(role(consumer))
                : own.stream().noneMatch(each -> each.name().equals(consumer));
    }

    private static String role(String consumer) {
        return "consumer-" + consumer;
    }

    /** Returns the types that can lose data, and those that could in an earlier release, whose purges may not have ended. Reads the store. */
    public static List<String> purged(List<EntityType<?, ?>> types, EventStore store) {
        return types.stream()
                .filter(type -> RemovalReason.anyAppliesTo(type)
                        || StoredConsumers.hasPosition(store, Purger.nameOf(type.name())))
                .map(EntityType::name)
                .toList();
    }

    static List<String> namesOf(String type, List<EventConsumer<?>> consumers) {
        return consumers.stream()
                .filter(consumer -> consumer.type().name().equals(type))
                .map(EventConsumer::name)
                .toList();
    }

    /**
     * Starts the workers of this node, now and whenever it gets others.
     *
     * @param entities those that can get scheduled commands
     * @param idBytesMax the limit for the ids in commands
     */
    public static Consumers start(
            ActorSystem system,
            ListedMembers listed,
            List<EventConsumer<?>> consumers,
            List<String> purged,
            EntityClient client,
            List<Entity<?, ?>> entities,
            int idBytesMax,
            Limits limits,
            RunningCode code,
            RecentFailures failures) {
        var byType = new HashMap<String, Entity<?, ?>>();
        entities.forEach(entity -> byType.put(entity.type().name(), entity));
        var threads = Executors.newCachedThreadPool(Daemons.numbered("parvi-consumer"));

        var journal = EventStoreExtension.of(system);
        var store = new StoreAdapter(journal.plainStore());
        return new Consumers(
                system,
                listed,
                new NodeHost.Shared(
                        store,
                        new HintedReads(store),
                        journal.snapshots(),
                        client,
                        byType,
                        consumers,
                        idBytesMax,
                        threads,
                        new StepThreads(),
                        limits,
                        code,
                        failures,
                        Cluster.get(system)),
                Stream.concat(
                                consumers.stream().map(WorkerKind::of),
                                purged.stream().map(WorkerKind::purging))
                        .toList());
    }

    /** Notifies the workers, wherever they run, that an entity of this node has stored an event. Thread-safe and quick. */
    public void onStored(String type, String entity, long revision, EventRecord event) {
        if (!turns.sendsHintsFor(type)) hints.onStored(type, new Logs.Entry(entity, revision, event));
    }

    /** Forgets what the store may have lost. The next assignment starts the workers again, at their stored positions. */
    public synchronized void restart() {
        shared.hintedReads().clear();
        running.values().forEach(WorkerThread::stop);
    }

    public ShardedEntities.Turns turns() {
        return turns;
    }

    private void onHint(WorkerHint hint) {
        for (var each : hint.getEventsList())
            shared.hintedReads().add(new Logs.Entry(each.getEntity(), each.getRevision(), each.getEvent()));
        var here = running.get(hint.getWorker());
        if (here != null) here.hint(hint);
    }

    private synchronized void assign() {
        if (isStopped) return;
        running.values().removeIf(WorkerThread::hasEnded);
        if (++assignments % ASSIGNMENTS_A_CLEARING == 0) shared.hintedReads().clear();
        if (!running.isEmpty()) activity.refresh();
        var self = cluster.selfMember().uniqueAddress().toString();
        var members = new ArrayList<Member>();
        for (var member : cluster.state().getMembers())
            if (SERVING.contains(member.status()) && listed.has(member)) members.add(member);
        var allWant = Divisions.areWantedBy(cluster.state().getMembers());
        for (var consumer : kinds) {
            var nodes = new HashMap<String, Address>();
            for (var member : members)
                if (member.hasRole(role(consumer.name())))
                    nodes.put(member.uniqueAddress().toString(), member.address());
            if (nodes.size() == members.size()) onAllNodes.add(consumer.name());
            else onAllNodes.remove(consumer.name());

            assign(consumer, refreshed(consumer.name(), allWant && consumer.isConsumer()), nodes, self);
        }
    }

    private Divisions refreshed(String consumer, boolean isWanted) {
        var known = divisions.computeIfAbsent(
                consumer, first -> new Divisions(quarter -> new Positions(shared.store()).stageOf(consumer, quarter)));
        var begins = isWanted && !known.isWanted();
        known.refresh(isWanted, System.nanoTime());
        // A worker divides at its start. The next one begins when this one has ended.
        if (begins)
            for (var quarter : Workers.quarters())
                Optional.ofNullable(running.get(Hints.nameOf(consumer, quarter)))
                        .ifPresent(WorkerThread::stop);
        return known;
    }

    private void assign(WorkerKind consumer, Divisions known, Map<String, Address> nodes, String self) {
        var readers = known.readers();
        // On a delayed feed, the workers of one type and slice run on one node, where they share their reads.
        var group = shared.store().isFeedPrompt() ? consumer.name() : consumer.type();
        var owners = Assignment.of(group, readers.size() > DeliveryStore.WORKERS, nodes.keySet());
        var here = readers.stream().filter(number -> self.equals(owners.get(number)));
        workersHere.put(consumer.name(), Math.max(1, (int) here.count()));
        for (var number : Workers.all()) {
            var worker = Hints.nameOf(consumer.name(), number);
            var owner = owners.getOrDefault(number, "");
            if (consumer.isConsumer()) route(worker, readers.contains(number), nodes.get(owner));
            if (owner.equals(self) && (readers.contains(number) || known.mayHaveTimers(number)))
                running.computeIfAbsent(worker, name -> begin(consumer, number, known));
            else Optional.ofNullable(running.remove(worker)).ifPresent(WorkerThread::stop);
        }
    }

    private void route(String worker, boolean isReader, @Nullable Address node) {
        if (!isReader) hints.forget(worker);
        else if (node != null) hints.route(worker, node);
    }

    private WorkerThread begin(WorkerKind consumer, int number, Divisions known) {
        var worker = new WorkerThread(
                shared,
                consumer,
                number,
                known,
                () -> DELIVERIES_MAX / workersHere.getOrDefault(consumer.name(), 1),
                () -> onAllNodes.contains(consumer.name()),
                activity);
        ended = CompletableFuture.allOf(
                ended, CompletableFuture.runAsync(worker, shared.threads()).thenCompose(done -> worker.tasksEnded()));
        handedOver = CompletableFuture.allOf(handedOver, worker.handedOver());
        return worker;
    }

    /**
     * Stops all workers. Completes when the events that are being delivered have ended, or after a time limit; another node delivers the others
     * again. Repeated calls have no effect.
     *
     * @param isGraceful false if the node ends after a failure, and must not wait for slow deliveries
     */
    public synchronized CompletableFuture<Void> stop(boolean isGraceful) {
        isStopped = true;
        assigning.close();
        hints.close();
        running.values().forEach(WorkerThread::stop);
        running.clear();
        var work = CompletableFuture.allOf(ended, turns.stop()).orTimeout(END_MAX.toMillis(), TimeUnit.MILLISECONDS);
        return CompletableFuture.allOf(work, handedOver)
                .orTimeout((isGraceful ? HANDOVER_MAX : END_MAX).toMillis(), TimeUnit.MILLISECONDS)
                .handle((done, late) -> {
                    shared.threads().shutdownNow();
                    shared.steps().stop();

                    return done;
                });
    }
}
