package dev.parvi.runtime.consumers;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.runtime.watch.PeriodicTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the workers of all consumers that belong to this node. */
public final class Consumers {
    private static final Logger LOG = LoggerFactory.getLogger(Consumers.class);

    private static final int WORKERS = 4;
    private static final int SLICES_EACH = Slices.COUNT / WORKERS;
    private static final int DELIVERIES_MAX = 64;
    private static final Duration END_MAX = Duration.ofSeconds(5);
    private static final Duration ASSIGNED_EVERY = Duration.ofMillis(500);
    private static final Set<MemberStatus> SERVING = Set.of(MemberStatus.up(), MemberStatus.weaklyUp());

    private final Cluster cluster;
    private final List<EventConsumer<?>> consumers;
    private final EventStore store;
    private final EntityClient client;
    private final Map<String, EntityType<?, ?>> types;
    /** Separate for each consumer: one whose system does not respond must not delay the others. */
    private final Map<String, ExecutorService> deliveries = new HashMap<>();

    private final ExecutorService threads = Executors.newCachedThreadPool(threads("parvi-consumer"));
    private final Map<String, ConsumerWorker> running = new HashMap<>();
    private final PeriodicTask assigning;
    private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

    private Consumers(
            Cluster cluster,
            List<EventConsumer<?>> consumers,
            EventStore store,
            EntityClient client,
            List<EntityType<?, ?>> types) {
        this.cluster = cluster;
        this.consumers = consumers;
        this.store = store;
        this.client = client;
        this.types = types.stream().collect(Collectors.toMap(EntityType::name, Function.identity()));
        this.assigning = PeriodicTask.every(ASSIGNED_EVERY, "parvi-consumer-assignment", this::assign, LOG);
    }

    /**
     * Returns the consumers on the class paths of these entities, except those of other entity types.
     *
     * @throws IllegalArgumentException if two consumers have the same name
     */
    public static List<EventConsumer<?>> of(List<Entity<?, ?>> entities) {
        var types = entities.stream().map(Entity::type).collect(Collectors.toSet());
        var found = new HashMap<String, EventConsumer<?>>();
        entities.stream()
                .map(entity -> entity.getClass().getClassLoader())
                .distinct()
                .flatMap(loader -> StreamSupport.stream(
                        ServiceLoader.load(EventConsumer.class, loader).spliterator(), false))
                .filter(consumer -> types.contains(consumer.type()))
                .forEach(consumer -> {
                    var other = found.putIfAbsent(consumer.name(), consumer);
                    if (other != null && other.getClass() != consumer.getClass())
                        throw new IllegalArgumentException("Two consumers are called \"" + consumer.name() + "\": "
                                + other.getClass().getName() + " and "
                                + consumer.getClass().getName());
                });
        return List.copyOf(found.values());
    }

    /** Returns the cluster role by which a node announces that it can run a consumer. */
    public static String role(EventConsumer<?> consumer) {
        return "consumer-" + consumer.name();
    }

    /**
     * Starts the workers of this node, now and whenever it gets others.
     *
     * @param types the entity types that can get scheduled commands
     */
    public static Consumers start(
            Cluster cluster,
            List<EventConsumer<?>> consumers,
            EventStore store,
            EntityClient client,
            List<EntityType<?, ?>> types) {
        return new Consumers(cluster, consumers, store, client, types);
    }

    private synchronized void assign() {
        for (var consumer : consumers) {
            var nodes = nodes(role(consumer));
            for (var n = 0; n < WORKERS; n++) {
                var number = n;
                var worker = consumer.name() + "/" + n;
                var isHere = Assignment.nodeOf(worker, nodes)
                        .filter(cluster.selfMember().uniqueAddress().toString()::equals)
                        .isPresent();
                if (isHere) running.computeIfAbsent(worker, name -> begin(consumer, number));
                else Optional.ofNullable(running.remove(worker)).ifPresent(ConsumerWorker::stop);
            }
        }
    }

    private List<String> nodes(String role) {
        var nodes = new ArrayList<String>();
        for (Member member : cluster.state().getMembers())
            if (member.hasRole(role) && SERVING.contains(member.status()))
                nodes.add(member.uniqueAddress().toString());
        return nodes;
    }

    /** Returns the slices of each worker of a consumer. They must never change, because positions are stored for them. */
    static List<Slices> workers() {
        return IntStream.range(0, WORKERS)
                .mapToObj(n -> new Slices(n * SLICES_EACH, (n + 1) * SLICES_EACH - 1))
                .toList();
    }

    private ConsumerWorker begin(EventConsumer<?> consumer, int number) {
        var slices = workers().get(number);
        var metrics = ConsumerMetrics.of(consumer.name(), slices.first() + "-" + slices.last());
        var positions = new PositionLog(store, consumer.name(), slices);
        var timers = new TimerSender(positions.entity(), store.timers(), client, types::get, metrics, threads);
        var worker = new ConsumerWorker(
                new Deliverer(consumer, client, positions, metrics, deliveries(consumer), threads),
                slices,
                store,
                timers);
        ended = CompletableFuture.allOf(
                ended, CompletableFuture.runAsync(worker, threads), CompletableFuture.runAsync(timers, threads));
        return worker;
    }

    private ExecutorService deliveries(EventConsumer<?> consumer) {
        return deliveries.computeIfAbsent(consumer.name(), name -> {
            var pool = new ThreadPoolExecutor(
                    DELIVERIES_MAX,
                    DELIVERIES_MAX,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    threads("parvi-delivery"));
            pool.allowCoreThreadTimeOut(true);
            return pool;
        });
    }

    /**
     * Stops all workers. Completes when the events that are being delivered have ended, or after a few seconds; another node delivers the others
     * again. Repeated calls have no effect.
     */
    public synchronized CompletableFuture<Void> stop() {
        assigning.close();
        running.values().forEach(ConsumerWorker::stop);
        running.clear();
        return ended.copy().orTimeout(END_MAX.toMillis(), TimeUnit.MILLISECONDS).handle((done, late) -> {
            deliveries.values().forEach(ExecutorService::shutdownNow);
            threads.shutdownNow();
            return done;
        });
    }

    private static ThreadFactory threads(String name) {
        var number = new AtomicInteger();
        return work -> {
            var thread = new Thread(work, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }
}
