package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.process.PausedSteps;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.time.Moment;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.WorkerHint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** Runs one worker with the clocks of this node, until it is stopped. */
final class WorkerThread extends NodeHost implements Runnable {

    private static final Duration TASKS_CHECKED_EVERY = Duration.ofMillis(50);

    private final String consumer;
    private final boolean isOfProcess;
    private final int number;
    private final Divisions divisions;
    private final IntSupplier deliveriesMax;
    private final BooleanSupplier getsAllHints;
    private final StoreActivity activity;
    private final RecentFailures failures;
    private final AtomicBoolean isHinted = new AtomicBoolean();
    private final Map<String, Long> hinted = new ConcurrentHashMap<>();

    private final WorkerLoop worker;
    private final Handover handover;
    private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean isStopped;
    private volatile boolean hasEnded;

    WorkerThread(
            Shared shared,
            WorkerKind kind,
            int number,
            Divisions divisions,
            IntSupplier deliveriesMax,
            BooleanSupplier getsAllHints,
            StoreActivity activity) {
        super(shared, kind.type(), new WorkerLog(kind.name(), PositionLog.slicesOf(number), shared));
        this.activity = activity;
        this.failures = shared.failures();
        this.getsAllHints = getsAllHints;

        this.consumer = kind.name();
        this.isOfProcess = ProcessWorker.isNameOf(kind.name(), kind.type());
        this.number = number;
        this.divisions = divisions;

        this.deliveriesMax = deliveriesMax;

        this.handover = new Handover(shared.cluster(), Hints.nameOf(kind.name(), number));
        this.worker = kind.start().apply(number, this);
    }

    /** Ends the worker after the events that it is delivering. */
    void stop() {
        isStopped = true;
        wake();
    }

    /** Completes when the attempts that have outlived the worker are stored. */
    CompletableFuture<Void> tasksEnded() {
        return Futures.repeat(() -> {
            if (!worker.hasTasks() || isEnding()) return CompletableFuture.completedFuture(false);
            var pause = new CompletableFuture<Boolean>();
            after(TASKS_CHECKED_EVERY, () -> pause.complete(true));
            return pause;
        });
    }

    void hint(WorkerHint hint) {
        hint.getTasksMap().forEach(worker::hintTasks);
        if (hint.getTasksCount() > 0) return;
        if (hinted.size() < Worker.HINTS_MAX)
            hint.getRevisionsMap().forEach((entity, revision) -> hinted.merge(entity, revision, Math::max));
        if (!isHinted.getAndSet(true)) wake();
    }

    @Override
    public void run() {
        try (var log = (WorkerLog) observer()) {
            if (!handover.await(Handover.WAIT_MAX, () -> isStopped))
                log.warn("starts without a handover after " + Handover.WAIT_MAX.toSeconds()
                        + " s, and may repeat recent events");
            if (isOfProcess) findPausedSteps(log);
            while (true) {
                if (isStopped) worker.stop();
                var now = now();
                var next = advance(now);
                if (worker.hasLeftPosition()) handOver();
                if (worker.hasEnded()) return;
                if (wakeUps.tryAcquire(next - now.uptime(), TimeUnit.MILLISECONDS)) wakeUps.drainPermits();
            }
        } catch (InterruptedException nodeEnds) {
            Thread.currentThread().interrupt();
        } finally {
            hasEnded = true;
            handOver();
        }
    }

    private void findPausedSteps(WorkerLog log) {
        var owner = new PositionLog(store(), consumer, number).name();
        var unused = PausedSteps.find(store(), owner, now().millis(), failures::onPaused)
                .exceptionally(failure -> {
                    log.warn("learns of failing steps only from their next attempts: " + Failures.cause(failure));
                    return null;
                });
    }

    private void handOver() {
        handover.close();
        handedOver.complete(null);
    }

    /** Completes when the worker has stored its last position. */
    CompletableFuture<Void> handedOver() {
        return handedOver;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The worker handles exceptions itself, but leaves errors to its host. */
    private long advance(Moment now) {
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
    public boolean carriesActions() {
        return store().appendsTogether();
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
    public void wake() {
        wakeUps.release();
    }
}
