package dev.parvi.metrics;

import java.util.List;
import kamon.Kamon;
import kamon.metric.Gauge;
import kamon.metric.Metric;
import kamon.tag.TagSet;

/** Records the conditions that a node has found. Not thread-safe. */
public final class ConditionMetrics {
    private static final Metric.Gauge CONDITION = Kamon.gauge(
            "parvi.condition", "1 while a condition holds. Each node reports the conditions of the whole cluster");

    private List<Labels> shown = List.of();

    /** The labels of one series. */
    public record Labels(String name, String severity, String subject) {
        private Gauge gauge() {
            return CONDITION.withTags(TagSet.builder()
                    .add("name", name)
                    .add("severity", severity)
                    .add("subject", subject)
                    .build());
        }
    }

    /** The page for Prometheus keeps the last value of a removed series, so a condition that has ended gets 0 first. */
    public void show(List<Labels> conditions) {
        for (var each : shown)
            if (!conditions.contains(each)) each.gauge().update(0).remove();
        for (var each : conditions) each.gauge().update(1);
        shown = conditions;
    }
}
