package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.positions.Withheld;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.sharding.RunningCode;
import dev.parvi.tasks.BackgroundTask;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes the reports of one worker to the log, the metrics and the list of tasks. */
final class WorkerLog extends DeliveryLines implements AutoCloseable {
    private final String slices;

    private final BackgroundTask events;
    private final BackgroundTask timers;
    private final BackgroundTask held;
    private final Map<Part, String> blocked = new ConcurrentHashMap<>();

    WorkerLog(String consumer, String slices, RunningCode running) {
        super(consumer, running);
        this.slices = slices;
        metrics.showHeld(slices, 0);
        metrics.showStopped(slices, false);
        this.events = BackgroundTask.regular("consumer/" + consumer + "/" + slices);
        this.timers = BackgroundTask.occasional("timers/" + consumer + "/" + slices);
        this.held = BackgroundTask.occasional("held/" + consumer + "/" + slices);
    }

    @Override
    public void onProgress(Part part) {
        blocked.remove(part);
        task(part).onSuccess();
    }

    @Override
    public void onBlocked(Part part, String sentence) {
        if (!sentence.equals(blocked.put(part, sentence))) warn(sentence);
        task(part).onLoggedFailure("it " + sentence);
    }

    private BackgroundTask task(Part part) {
        return part == Part.EVENTS ? events : timers;
    }

    @Override
    public void onHandled() {
        metrics.onHandled();
    }

    @Override
    public void onHandledEarly() {
        metrics.onHandledEarly();
    }

    @Override
    public void onFailed(HeldEntity held, Throwable failure) {
        metrics.onFailed();
        if (failure instanceof Withheld || failure instanceof NextAttempt)
            LOG.warn(
                    "Consumer {} holds revision {} of {}: {}",
                    consumer,
                    held.getRevision(),
                    held.getEntity(),
                    failure.getMessage());
        else
            LOG.warn(
                    "Consumer {} failed at revision {} of {}, attempt {}",
                    consumer,
                    held.getRevision(),
                    held.getEntity(),
                    held.getAttempts(),
                    failure);
    }

    @Override
    public void onHeld(int entities) {
        metrics.showHeld(slices, entities);
        if (entities == 0) held.onSuccess();
        else held.onLoggedFailure("the events of " + entities + " entities wait; see parvi consumers");
    }

    @Override
    public void onDivided() {
        LOG.info("Consumer {} now has one worker for each of the slices {}", consumer, slices);
    }

    @Override
    public void onStopped(boolean isStopped) {
        metrics.showStopped(slices, isStopped);
        if (isStopped) held.onLoggedFailure("all events wait for a reset; see parvi consumers");
    }

    @Override
    public void inform(String sentence) {
        LOG.info("Consumer {}, slices {}, {}", consumer, slices, sentence);
    }

    /** Repeated lines are recognised by their pattern, so it contains the first word, which differs for each kind of warning. */
    @Override
    public void warn(String sentence) {
        var words = sentence.split(" ", 2);
        LOG.warn("Consumer {}, slices {}, " + words[0] + " {}", consumer, slices, words[1]);
    }

    @Override
    public void close() {
        events.close();
        timers.close();
        held.close();
    }
}
