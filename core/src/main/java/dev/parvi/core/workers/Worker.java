package dev.parvi.core.workers;

import dev.parvi.core.alarms.AlarmPass;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.delivery.Delivery;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.Observer.Part;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.WorkerTasks;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.AlarmProgress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Delivers its {@linkplain dev.parvi.core.positions.Workers share} of the events of one consumer, and sends the commands of their timers.
 *
 * <p>The worker reads its stored position, and starts a {@link WorkerRun} from there. It replaces the run after a failure, and when another worker
 * or an operator has changed the position. While the consumer is stopped, there is no run.
 */
public final class Worker implements WorkerLoop {
    /** The maximum number of entities with a hint that is not processed yet. Further hints are dropped, and the feed delivers their events. */
    public static final int HINTS_MAX = 1_000;

    /**
     * How long a worker that stops waits for its running deliveries. The next worker cannot start meanwhile, so the events of the other entities are
     * delayed until this wait ends.
     */
    public static final Duration STOP_MAX = Duration.ofSeconds(15);

    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);

    private final EventConsumer<?> consumer;
    private final int number;
    private final WorkerHost host;
    private final Map<String, Delivery> outdated = new LinkedHashMap<>();
    private final @Nullable WorkerTasks tasks;
    private final WorkerCycle cycle;
    private @Nullable WorkerRun run;
    private boolean hasEnded;

    /** @param number one of the {@link dev.parvi.core.positions.Workers} */
    public Worker(EventConsumer<?> consumer, int number, WorkerHost host) {
        this.consumer = ProcessWorker.of(consumer);
        this.number = number;
        this.host = host;
        this.tasks = WorkerTasks.of(consumer, host).orElse(null);
        this.cycle = new WorkerCycle(host, this::load);
    }

    @Override
    public long advance(Moment now) {
        var next = Moment.NEVER;
        try {
            for (var delivery : outdated.values()) next = Math.min(next, delivery.advance(now));
            outdated.values().removeIf(Delivery::isOver);
            if (run != null) next = Math.min(next, run.advanceDeliveries(now));
            if (!hasEnded) next = Math.min(next, cycle.advance(now));
            if (run != null) next = Math.min(next, run.advanceTimers(now));
            return next;
        } catch (RuntimeException failure) {
            return restart(failure, now);
        }
    }

    @Override
    public long restart(Throwable failure, Moment now) {
        if (!cycle.isStopping())
            host.observer()
                    .onBlocked(
                            Part.EVENTS, "failed, and continues from its stored position: " + Failures.cause(failure));
        abandon();
        cycle.pause(now.after(FAILURE_PAUSE), this::load);
        return now.uptime();
    }

    @Override
    public void hint(Map<String, Long> revisions, Moment now) {
        if (run != null) run.hint(revisions, now);
    }

    @Override
    public void hintTasks(String process, long revision) {
        if (tasks != null) tasks.onChanged(process, revision);
    }

    @Override
    public boolean hasTasks() {
        return tasks != null && tasks.isBusy();
    }

    @Override
    public void stop() {
        cycle.stop();
        if (tasks != null) tasks.stop();
    }

    @Override
    public boolean hasLeftPosition() {
        return hasEnded;
    }

    @Override
    public boolean hasEnded() {
        return hasEnded && outdated.isEmpty();
    }

    private void abandon() {
        if (run != null) run.abandon();
        run = null;
    }

    /** Continues from the stored position, or ends a worker that is stopping. */
    private void load(Moment now) {
        abandon();
        hasEnded = cycle.isStopping();
        if (hasEnded) host.observer().onStopped(false);
        else cycle.await(WorkerStart.of(consumer, number, host), this::onLoaded);
    }

    private void onLoaded(WorkerStart start, Moment now) {
        var stopped = start.position().getStopped();
        host.observer().onStopped(!stopped.isEmpty());
        if (!stopped.isEmpty() && tasks != null) tasks.suspend();
        if (start.isDivided()) {
            host.run(start.session()::close);
            stop();
            load(now);
        } else if (stopped.isEmpty()) {
            run = new WorkerRun(consumer, number, host, cycle, start, outdated, tasks, now);
            run.read(now);
        } else {
            host.run(start.session()::close);
            host.observer()
                    .warn("is stopped: " + stopped + ". Continue with: parvi consumers " + consumer.name()
                            + " --reset first|end");
            if (AlarmWorker.is(consumer)) countOverdue(start, now);
            else awaitReset(start.log(), now);
        }
    }

    /**
     * Counts the overdue alarms of a stopped worker and stores the number in the position, so that an operator sees how many alarms a reset would
     * release.
     */
    private void countOverdue(WorkerStart start, Moment now) {
        var counted = AlarmPass.of(host, consumer, number).countDue(now.millis(), () -> {
            host.observer().onProgress(Part.EVENTS);
            return !cycle.isStopping();
        });
        cycle.await(
                counted.thenCompose(overdue -> start.log()
                        .write(start.position().toBuilder()
                                .setAlarms(AlarmProgress.newBuilder().setOverdue(overdue))
                                .build())),
                (isStored, later) -> awaitReset(start.log(), later));
    }

    private void awaitReset(PositionLog log, Moment now) {
        host.observer().onProgress(Part.EVENTS);
        cycle.pause(
                now.after(WorkerRun.CHECKED_EVERY_IF_HELD),
                due -> cycle.await(log.isOutdated(), (isOutdated, later) -> {
                    if (isOutdated || cycle.isStopping()) load(later);
                    else awaitReset(log, later);
                }));
    }
}
