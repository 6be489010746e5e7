package dev.parvi.metrics;

import kamon.Kamon;
import kamon.metric.Metric;

/** Records how many records of Kafka have become commands, and how many wait. Thread-safe. */
public final class TopicMetrics {
    private static final Metric.Gauge LAG = Kamon.gauge(
            "parvi.kafka.lag", "Records of an incoming topic that the cluster has not handled. Each node reports all");

    private static final Metric.Counter RECORDS = Kamon.counter(
            "parvi.kafka.records",
            "Records of an incoming topic whose offsets this node has committed: handled or dead-letter");

    private static final Metric.Counter GAPS = Kamon.counter(
            "parvi.kafka.gaps",
            "Places in an incoming topic where this node has found that Kafka no longer has records");

    private TopicMetrics() {}

    /** Call it with zeros before the first record: Prometheus does not see the first increase of a new series. */
    public static void onCommitted(String topic, int handled, int deadLetters) {
        RECORDS.withTags(Tags.of("topic", topic, "outcome", "handled")).increment(handled);
        RECORDS.withTags(Tags.of("topic", topic, "outcome", "dead-letter")).increment(deadLetters);
    }

    /** Call it with zero at the start, too. */
    public static void onGaps(String topic, int count) {
        GAPS.withTag("topic", topic).increment(count);
    }

    public static void showLag(String topic, long records) {
        LAG.withTag("topic", topic).update(records);
    }

    /** Removes the lag of a topic that is not read. Prometheus' page shows 0 from then on, so an unknown lag keeps its last value instead. */
    public static void hideLag(String topic) {
        LAG.withTag("topic", topic).remove();
    }
}
