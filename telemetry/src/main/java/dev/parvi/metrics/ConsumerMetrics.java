package dev.parvi.metrics;

import kamon.Kamon;
import kamon.metric.Counter;
import kamon.metric.Histogram;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;

/** Records the events that a consumer handles on this node, and the events that wait for it. Thread-safe. */
public final class ConsumerMetrics {
    private static final Metric.Counter EVENTS =
            Kamon.counter("parvi.consumer.events", "Deliveries of events to consumers, by outcome");
    private static final Metric.Counter EARLY = Kamon.counter(
            "parvi.consumer.early.events",
            "Events that were handled before the change feed contained them; only on Cassandra");
    private static final Metric.Gauge LAG = Kamon.gauge(
            "parvi.consumer.lag",
            "Age of the oldest stored event that a consumer has not handled; 0 if there is none. Reported by one node",
            MeasurementUnit.time().milliseconds());
    private static final Metric.Gauge HELD =
            Kamon.gauge("parvi.consumer.held", "Entities whose events wait because one of them failed");

    private static final Metric.Histogram LATENESS = Kamon.histogram(
            "parvi.consumer.timer.lateness",
            "Time between the scheduled time of a command and an attempt to send it",
            MeasurementUnit.time().milliseconds());

    private static final Metric.Counter REJECTIONS = Kamon.counter(
            "parvi.consumer.rejections", "Commands of consumers and timers that their entities have rejected");
    private static final Metric.Gauge STOPPED = Kamon.gauge(
            "parvi.consumer.stopped", "1 while a worker waits until an operator resets its consumer, otherwise 0");

    private static final Metric.Gauge AGE = Kamon.gauge(
            "parvi.processes.age",
            "Age of the oldest process of a type that has not ended; 0 if there is none. Reported by one node",
            MeasurementUnit.time().milliseconds());
    private static final Metric.Counter STEP_FAILURES = Kamon.counter(
            "parvi.processes.step.failures", "Failed attempts of steps of processes after which another one follows");

    private static final Metric.Counter UNSETTLED = Kamon.counter(
            "parvi.processes.unsettled.effects", "Effects that a run of a process has neither accepted nor undone");

    private final String consumer;
    private final Counter handled;
    private final Counter early;
    private final Counter awaitedRejections;
    private final Counter otherRejections;

    private final Counter failed;

    private final Histogram lateness;

    private ConsumerMetrics(String consumer) {
        this.consumer = consumer;
        handled = EVENTS.withTags(Tags.of("consumer", consumer, "outcome", "handled"));
        early = EARLY.withTags(Tags.of("consumer", consumer));
        failed = EVENTS.withTags(Tags.of("consumer", consumer, "outcome", "failed"));

        awaitedRejections = REJECTIONS.withTags(Tags.of("consumer", consumer, "awaited", "true"));
        otherRejections = REJECTIONS.withTags(Tags.of("consumer", consumer, "awaited", "false"));

        lateness = LATENESS.withTags(Tags.of("consumer", consumer));
    }

    public static ConsumerMetrics of(String consumer) {
        return new ConsumerMetrics(consumer);
    }

    public void onHandled() {
        handled.increment();
    }

    /** Call it in addition to {@link #onHandled}. */
    public void onHandledEarly() {
        early.increment();
    }

    public void onFailed() {
        failed.increment();
    }

    /** @param isAwaited whether the consumer has awaited anything in this event */
    public void onRejected(boolean isAwaited) {
        (isAwaited ? awaitedRejections : otherRejections).increment();
    }

    public void onStepRetried() {
        STEP_FAILURES.withTag("consumer", consumer).increment();
    }

    /** Creates the counter with 0, because Prometheus sees no increase in the first value of a series. */
    public void expectUnsettled() {
        UNSETTLED.withTag("consumer", consumer).increment(0);
    }

    public void onUnsettled() {
        UNSETTLED.withTag("consumer", consumer).increment();
    }

    public static void showAge(String type, long millis) {
        AGE.withTag("type", type).update(Math.max(0, millis));
    }

    public static void hideAge(String type) {
        AGE.withTag("type", type).update(0).remove();
    }

    /** @param slices the part of the change feed that the worker has, such as {@code 0-3} */
    public void showStopped(String slices, boolean isStopped) {
        STOPPED.withTags(Tags.of("consumer", consumer, "slices", slices)).update(isStopped ? 1 : 0);
    }

    /** Records that a scheduled command is sent. */
    public void onTimer(long latenessMillis) {
        lateness.record(Math.max(0, latenessMillis));
    }

    /** Sets the number of entities that wait. */
    public void showHeld(String slices, int entitiesHeld) {
        HELD.withTags(Tags.of("consumer", consumer, "slices", slices)).update(entitiesHeld);
    }

    /** Sets the age of the oldest event that waits for a consumer on any node. */
    public static void showLag(String consumer, long millis) {
        LAG.withTag("consumer", consumer).update(Math.max(0, millis));
    }

    /** Removes the lag, because another node reports it. The page for Prometheus keeps the last value, so that is 0. */
    public static void hideLag(String consumer) {
        LAG.withTag("consumer", consumer).update(0).remove();
    }
}
