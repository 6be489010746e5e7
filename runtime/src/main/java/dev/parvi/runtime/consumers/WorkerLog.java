package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.traces.WorkSpan;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes the reports of one worker to the log, the metrics and the list of tasks. */
final class WorkerLog implements WorkerHost.Observer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Consumers.class);

    private final String consumer;
    private final String slices;
    private final ConsumerMetrics metrics;
    private final BackgroundTask events;
    private final BackgroundTask timers;
    private final BackgroundTask held;
    private final Map<Part, String> blocked = new ConcurrentHashMap<>();

    WorkerLog(String consumer, String slices) {
        this.consumer = consumer;
        this.slices = slices;
        this.metrics = ConsumerMetrics.of(consumer, slices);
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

    /** The message of a rejection may contain private data. */
    @Override
    public void onRejected(EntityCommand command, Rejection rejection, boolean isAwaited) {
        metrics.onRejected(isAwaited);
        LOG.atLevel(isAwaited ? Level.INFO : Level.WARN)
                .log(
                        "{} has rejected {} with {}{}; sent for {}",
                        command.entity().replaceAll("\\p{Cntrl}", "?"),
                        command.method().name(),
                        rejection.code(),
                        rejection.field().isEmpty() ? "" : " of " + rejection.field(),
                        command.origin().name());
    }

    @Override
    public void onGivenUp(String event, String step, String reason) {
        metrics.onFailed();
        LOG.warn("Consumer {} gives up {} for {}: {}", consumer, step, event, reason.replaceAll("\\p{Cntrl}", "?"));
    }

    @Override
    public Activity onTimer(Schedule.Timer timer, EntityCommand command, long latenessMillis) {
        metrics.onTimer(latenessMillis);
        var revision = command.origin().event().map(Origin.Event::revision).orElse(timer.revision());
        var name = "timer " + command.type().name() + " " + command.method().name();
        return new Traced(WorkSpan.ofEvent(name, timer.entity(), revision, command.trace()));
    }

    @Override
    public Activity onDelivery(Logs.Entry event) {
        var trace = event.event().getTrace();

        return new Traced(WorkSpan.ofEvent("consumer " + consumer, event.log(), event.shownRevision(), trace));
    }

    private record Traced(WorkSpan span) implements Activity {
        @Override
        public String traceparent() {
            return span.traceparent();
        }

        @Override
        public void run(Runnable code) {
            span.run(code);
        }

        @Override
        public Activity step(String name) {
            return new Traced(span.part("step " + name));
        }

        @Override
        public void end(@Nullable Throwable failure) {
            span.end(failure instanceof NextAttempt ? failure.getCause() : failure);
        }
    }

    @Override
    public void onHeld(int entities) {
        metrics.showHeld(entities);
        if (entities == 0) held.onSuccess();
        else held.onLoggedFailure("the events of " + entities + " entities wait; see parvi consumers");
    }

    @Override
    public void onDivided() {
        LOG.info("Consumer {} now has one worker for each of the slices {}", consumer, slices);
    }

    @Override
    public void onStopped(boolean isStopped) {
        metrics.showStopped(isStopped);
        if (isStopped) held.onLoggedFailure("all events wait for a reset; see parvi consumers");
    }

    /** Repeated lines are recognised by their pattern, so it contains the first word, which differs for each kind of warning. */
    @Override
    public void onStepRetried() {
        metrics.onStepRetried();
    }

    @Override
    public void inform(String sentence) {
        LOG.info("Consumer {}, slices {}, {}", consumer, slices, sentence);
    }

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
