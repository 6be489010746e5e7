package dev.parvi.metrics;

import java.time.Duration;
import java.util.List;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;

/** Shows one limit of steps, for the whole cluster. Thread-safe. */
public record LimitMetrics(String limit) {
    private static final Metric.Gauge WAITING =
            Kamon.gauge("parvi.limit.waiting", "Steps that wait for a limit. Reported by one node");
    private static final Metric.Gauge RUNNING =
            Kamon.gauge("parvi.limit.running", "Attempts that run under a limit. Reported by one node");
    private static final Metric.Gauge WAIT = Kamon.gauge(
            "parvi.limit.wait",
            "How long the oldest step has waited for a limit; 0 if none waits. Reported by one node",
            MeasurementUnit.time().milliseconds());
    private static final Metric.Gauge PAUSED = Kamon.gauge(
            "parvi.limit.paused", "1 while an operator or a setting pauses a limit, otherwise 0. Reported by one node");

    public void show(int waiting, int running, Duration oldestWait, boolean isPaused) {
        WAITING.withTag("limit", limit).update(waiting);
        RUNNING.withTag("limit", limit).update(running);
        WAIT.withTag("limit", limit).update((double) oldestWait.toMillis());
        PAUSED.withTag("limit", limit).update(isPaused ? 1 : 0);
    }

    /** Removes the limit from this node's metrics, because another node reports it. */
    public void hide() {
        for (var gauge : List.of(WAITING, RUNNING, WAIT, PAUSED)) gauge.remove(Tags.of("limit", limit));
    }
}
