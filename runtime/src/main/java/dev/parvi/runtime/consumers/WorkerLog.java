package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.logs.ErasedEvents;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.tasks.BackgroundTask;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Writes the reports of one worker to the log, the metrics and the list of tasks. */
final class WorkerLog extends DeliveryLines implements AutoCloseable {
    private final String slices;
    private final NodeHost.Shared shared;

    private final BackgroundTask events;
    private final BackgroundTask timers;
    private final BackgroundTask held;
    private final Map<Part, String> blocked = new ConcurrentHashMap<>();

    WorkerLog(String consumer, String slices, NodeHost.Shared shared) {
        super(consumer, shared);
        this.shared = shared;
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

    /** A failing event delays its purge, so each attempt would bring a text that quotes it into the log again. */
    @Override
    public void onFailed(HeldEntity held, Throwable failure) {
        metrics.onFailed();
        var entity = shared.entities().get(EntityName.parse(held.getEntity()).type());
        var mayBeErased = entity != null && RemovalReason.anyAppliesTo(entity.type()) && !Purger.isName(consumer);
        var place = new ShownRevision(held.getRevision()).place();
        var unused = ErasedEvents.of(shared.store(), mayBeErased ? List.of(held.getEntity()) : List.of())
                .whenComplete((erased, unknown) -> {
                    if (erased == null || !erased.contains(held.getEntity(), place)) log(held, failure);
                    else logHold(held, erased.shownFailure(held.getEntity(), place, failure.toString()));
                });
    }

    private void logHold(HeldEntity held, @Nullable String reason) {
        LOG.warn("Consumer {} holds revision {} of {}: {}", consumer, held.getRevision(), held.getEntity(), reason);
    }

    private void log(HeldEntity held, Throwable failure) {
        if (failure instanceof Withheld || failure instanceof NextAttempt) logHold(held, failure.getMessage());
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
        else held.onLoggedFailure("the events of " + entities + " entities wait; see parvi check");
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
