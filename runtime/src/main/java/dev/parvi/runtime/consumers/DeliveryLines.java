package dev.parvi.runtime.consumers;

import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.delivery.StepWaits;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.AttemptEnd;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.CodeSubject;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.sharding.RunningCode;
import dev.parvi.traces.WorkSpan;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes what the deliveries of a consumer, or the turns of a process, report to the log, the metrics, the traces and the recent failures. */
class DeliveryLines implements WorkerHost.Observer {
    static final Logger LOG = LoggerFactory.getLogger(Consumers.class);
    private static final int ADVICE_MAX = 100;

    final String consumer;
    final ConsumerMetrics metrics;
    private final RunningCode running;
    private final RecentFailures failures;
    private final Set<String> advice = ConcurrentHashMap.newKeySet();

    DeliveryLines(String consumer, NodeHost.Shared shared) {
        this.running = shared.code();
        this.failures = shared.failures();
        this.consumer = consumer;
        this.metrics = ConsumerMetrics.of(consumer);
    }

    /** The message of a rejection may contain private data. */
    @Override
    public void onRejected(EntityCommand command, Rejection rejection, boolean isAwaited) {
        metrics.onRejected(isAwaited);
        var sender = command.origin().event().map(Origin.Event::entity).orElse(command.entity());
        failures.onGivenUp(
                ConditionKind.COMMAND_REJECTED,
                consumer,
                sender,
                command.entity() + " has rejected " + command.method().name() + " for " + sender + " with "
                        + rejection.code() + ".");
        LOG.atLevel(isAwaited ? Level.INFO : Level.WARN)
                .log(
                        "{} has rejected {} with {}{}; sent for {}",
                        command.entity().replaceAll("\\p{Cntrl}", "?"),
                        command.method().name(),
                        rejection.code(),
                        rejection.field().isEmpty() ? "" : " of " + rejection.field(),
                        command.origin().name());
    }

    /** The node of the entity logs an exception with its stack. */
    @Override
    public void onAlarmFailed(String entity, Rejection rejection) {
        metrics.onFailed();
        LOG.warn(
                "The alarm of {} has failed with {}, and is tried again",
                entity.replaceAll("\\p{Cntrl}", "?"),
                rejection.code());
    }

    @Override
    public void onAttemptEnded(String process, int place, String step, AttemptEnd end) {
        failures.onAttemptEnded(consumer, process, place, step, end);
    }

    @Override
    public void onGivenUp(String entity, String event, String step, String reason) {
        metrics.onFailed();
        failures.onGivenUp(
                ConditionKind.STEP_GIVEN_UP, consumer, entity, "For " + entity + ", " + step + " has given up.");
        LOG.warn("Consumer {} gives up {} for {}: {}", consumer, step, event, reason.replaceAll("\\p{Cntrl}", "?"));
    }

    @Override
    public Activity onTimer(Schedule.Timer timer, EntityCommand command, long latenessMillis) {
        metrics.onTimer(latenessMillis);
        var revision = command.origin().event().map(Origin.Event::revision).orElse(timer.revision());
        var name = "timer " + command.type().name() + " " + command.method().name();
        return new Traced(
                WorkSpan.ofEvent(name, timer.entity(), revision, command.trace()),
                running,
                new CodeSubject(timer.entity(), consumer));
    }

    @Override
    public void onTimerFailed(Schedule.Timer timer, Duration pause) {
        failures.timers().onFailed(nameOf(timer), pause);
    }

    @Override
    public void onTimerAnswered(Schedule.Timer timer) {
        failures.timers().onAnswered(nameOf(timer));
    }

    private FailingTimers.Name nameOf(Schedule.Timer timer) {
        return new FailingTimers.Name(consumer, timer.entity(), timer.name());
    }

    @Override
    public Activity onDelivery(Logs.Entry event) {
        var trace = event.event().getTrace();

        return new Traced(
                WorkSpan.ofEvent("consumer " + consumer, event.log(), event.shownRevision(), trace),
                running,
                new CodeSubject(event.log(), consumer));
    }

    private record Traced(WorkSpan span, RunningCode running, CodeSubject subject) implements Activity {
        @Override
        public String traceparent() {
            return span.traceparent();
        }

        @Override
        public void run(Runnable code) {
            running.run(subject, () -> span.run(code));
        }

        @Override
        public Activity step(String name) {
            return new Traced(span.part("step " + name), running, subject);
        }

        @Override
        public void end(@Nullable Throwable failure) {
            span.end(failure instanceof NextAttempt || failure instanceof StepWaits ? failure.getCause() : failure);
        }
    }

    @Override
    public void onAttemptFailed(String sentence, @Nullable Throwable cause, boolean isLast) {
        if (!isLast) metrics.onStepRetried();
        LOG.atWarn()
                .setCause(cause)
                .log("Consumer {} reports that {}", consumer, sentence.replaceAll("\\p{Cntrl}", "?"));
    }

    @Override
    public void onUnsettled(String sentence) {
        metrics.onUnsettled();
        LOG.warn(Consumers.NEVER_SUPPRESSED, "The process {}", sentence.replaceAll("\\p{Cntrl}", "?"));
    }

    @Override
    public void onAdvice(String sentence) {
        if (advice.size() < ADVICE_MAX && advice.add(sentence))
            LOG.warn("In {}, {}", consumer, sentence.replaceAll("\\p{Cntrl}", "?"));
    }
}
