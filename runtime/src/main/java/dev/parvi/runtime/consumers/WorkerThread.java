package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.Tick;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.protobuf.SnapshotRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Runs one worker with the clocks of this node, until it is stopped. */
final class WorkerThread implements WorkerHost, Runnable {
    /** All workers have the same uptime, so that they poll at the same moments. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private final Shared shared;
    private final WorkerKind kind;
    private final int number;
    private final Divisions divisions;
    private final IntSupplier deliveriesMax;
    private final BooleanSupplier getsAllHints;
    private final StoreActivity activity;
    private final AtomicBoolean isHinted = new AtomicBoolean();
    private final Map<String, Long> hinted = new ConcurrentHashMap<>();
    private final WorkerLog observer;
    private final WorkerLoop worker;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean isStopped;
    private volatile boolean hasEnded;

    /**
     * What the workers of a node share.
     *
     * @param entities by the name of their type
     * @param threads there must always be a free one, because the code of consumers may wait for callbacks
     */
    record Shared(
            DeliveryStore store,
            EntitySnapshots snapshots,
            EntityClient client,
            Map<String, Entity<?, ?>> entities,
            List<EventConsumer<?>> consumers,
            int idBytesMax,
            ExecutorService threads,
            StepThreads steps) {}

    static Tick now() {
        return new Tick(System.currentTimeMillis(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ORIGIN_NANOS));
    }

    WorkerThread(
            Shared shared,
            WorkerKind kind,
            int number,
            Divisions divisions,
            IntSupplier deliveriesMax,
            BooleanSupplier getsAllHints,
            StoreActivity activity) {
        this.activity = activity;
        this.getsAllHints = getsAllHints;
        this.shared = shared;
        this.number = number;
        this.divisions = divisions;
        this.kind = kind;
        this.deliveriesMax = deliveriesMax;
        this.observer = new WorkerLog(kind.name(), PositionLog.slicesOf(number));
        this.worker = kind.start().apply(number, this);
    }

    /** Ends the worker after the events that it is delivering. */
    void stop() {
        isStopped = true;
        wake();
    }

    void hint(Map<String, Long> revisions) {
        if (hinted.size() < Worker.HINTS_MAX)
            revisions.forEach((entity, revision) -> hinted.merge(entity, revision, Math::max));
        if (!isHinted.getAndSet(true)) wake();
    }

    @Override
    public void run() {
        try (observer) {
            while (true) {
                if (isStopped) worker.stop();
                var now = now();
                var next = advance(now);
                if (worker.hasEnded()) return;
                if (wakeUps.tryAcquire(next - now.uptime(), TimeUnit.MILLISECONDS)) wakeUps.drainPermits();
            }
        } catch (InterruptedException nodeEnds) {
            Thread.currentThread().interrupt();
        } finally {
            hasEnded = true;
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The worker handles exceptions itself, but leaves errors to its host. */
    private long advance(Tick now) {
        try {
            if (isHinted.getAndSet(false)) worker.hint(takeHinted(), now);
            return worker.advance(now);
        } catch (RuntimeException | Error failure) {
            return worker.restart(failure, now);
        }
    }

    private Map<String, Long> takeHinted() {
        var taken = new HashMap<String, Long>();
        for (var entity : hinted.keySet()) taken.put(entity, hinted.remove(entity));
        return taken;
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
        return Consumers.namesOf(kind.type(), shared.consumers);
    }

    @Override
    public int idBytesMax() {
        return shared.idBytesMax;
    }

    @Override
    public int deliveriesMax() {
        return deliveriesMax.getAsInt();
    }

    @Override
    public boolean getsAllHints() {
        return getsAllHints.getAsBoolean();
    }

    @Override
    public boolean isQuietSince(long uptime) {
        return activity.isQuietSince(uptime);
    }

    @Override
    public boolean carriesSteps() {
        return shared.store.appendsTogether();
    }

    @Override
    public boolean divides() {
        return divisions.isWanted();
    }

    @Override
    public void onReplaced() {
        divisions.onReplaced(number);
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
    public void wake() {
        wakeUps.release();
    }

    @Override
    public Observer observer() {
        return observer;
    }
}
