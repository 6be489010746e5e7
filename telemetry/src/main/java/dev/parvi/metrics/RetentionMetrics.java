package dev.parvi.metrics;

import java.time.Duration;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;

/** Records how far the removal of old data is behind. Thread-safe. */
public final class RetentionMetrics {
    private static final Metric.Gauge DELAY = Kamon.gauge(
            "parvi.retention.delay",
            "Time since the start of the last pass that removed all old data of the type. Reported by one node",
            MeasurementUnit.time().milliseconds());

    public void showDelay(String type, Duration delay) {
        DELAY.withTag("type", type).update(Math.max(0, delay.toMillis()));
    }
}
