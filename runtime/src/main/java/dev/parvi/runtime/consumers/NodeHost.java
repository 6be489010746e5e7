package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.HintedReads;
import dev.parvi.core.limits.Limits;
import dev.parvi.core.membership.CodeSubject;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.TurnHost;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.SnapshotRecord;
import dev.parvi.sharding.RunningCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.cluster.Cluster;
import org.jspecify.annotations.Nullable;

/** The threads, clocks and store that this node gives to the turns of its processes, and to its workers. */
class NodeHost implements TurnHost {
    /** All workers have the same uptime, so that they poll at the same moments. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private final Shared shared;
    private final String type;
    private final Observer observer;

    /**
     * What the workers of a node share.
     *
     * @param entities by the name of their type
     * @param threads there must always be a free one, because the code of consumers may wait for callbacks
     */
    record Shared(
            DeliveryStore store,
            HintedReads hintedReads,
            EntitySnapshots snapshots,
            EntityClient client,
            Map<String, Entity<?, ?>> entities,
            List<EventConsumer<?>> consumers,
            int idBytesMax,
            ExecutorService threads,
            StepThreads steps,
            Limits limits,
            RunningCode code,
            RecentFailures failures,
            Cluster cluster) {}

    static Moment now() {
        return Moment.ofUptime(
                System.currentTimeMillis(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ORIGIN_NANOS));
    }

    NodeHost(Shared shared, String type, Observer observer) {
        this.shared = shared;
        this.type = type;
        this.observer = observer;
    }

    @Override
    public HintedReads hintedReads() {
        return shared.hintedReads();
    }

    @Override
    public DeliveryStore store() {
        return shared.store;
    }

    @Override
    public EntityClient client() {
        return shared.client;
    }

    @Override
    public @Nullable Entity<?, ?> entity(String type) {
        return shared.entities.get(type);
    }

    @Override
    public CompletableFuture<Optional<SnapshotRecord>> snapshot(String entity, long revisionMax) {
        var range = new SnapshotRange(0, revisionMax, SnapshotRange.ALL.timeMin(), SnapshotRange.ALL.timeMax());
        return shared.snapshots
                .load(entity, range)
                .thenApply(found -> found.map(loaded -> loaded.envelope().getSnapshot()));
    }

    @Override
    public List<String> consumers() {
        return Consumers.namesOf(type, shared.consumers);
    }

    @Override
    public int idBytesMax() {
        return shared.idBytesMax;
    }

    @Override
    public @Nullable String quarantine(String consumer, String entity) {
        return shared.code.refusal(new CodeSubject(entity, consumer));
    }

    @Override
    public Runnable run(Runnable code) {
        if (shared.threads.isShutdown()) return () -> {};
        var running = shared.threads.submit(code);
        return () -> running.cancel(true);
    }

    @Override
    public Runnable runIsolated(Runnable code) {
        return shared.steps.run(code);
    }

    @Override
    public Moment tick() {
        return now();
    }

    @Override
    public Runnable after(Duration pause, Runnable task) {
        return shared.limits.host().after(pause, task);
    }

    @Override
    public Limits limits() {
        return shared.limits;
    }

    @Override
    public Optional<DurableProcess<?, ?>> process(String type) {
        return ProcessWorker.find(type, shared.consumers);
    }

    @Override
    public Duration withJitter(Duration pause) {
        return pause.plusMillis(ThreadLocalRandom.current().nextLong(pause.toMillis() / 10 + 1));
    }

    @Override
    public <T> T await(CompletableFuture<T> work) {
        return Failures.await(work);
    }

    @Override
    public long nodeId() {
        return shared.cluster.selfUniqueAddress().longUid();
    }

    @Override
    public boolean isEnding() {
        return shared.threads.isShutdown();
    }

    @Override
    public int deliveriesMax() {
        return 2;
    }

    @Override
    public void wake() {}

    @Override
    public Observer observer() {
        return observer;
    }
}
