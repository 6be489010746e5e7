package dev.parvi.kafka;

import static java.util.Objects.requireNonNull;

import dev.parvi.metrics.TopicMetrics;
import dev.parvi.runtime.watch.PeriodicTask;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically counts the records that the consumer group has not handled. The counts come from the brokers, so they also grow if no node
 * receives records. The first count shows at the start of the node whether the address and the login are right.
 */
final class LagReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LagReporter.class);
    private static final Duration EVERY = Duration.ofSeconds(10);

    private final Admin admin;
    private final String group;
    private final Collection<String> topics;
    private final PeriodicTask task;
    private String failure = "";

    /** @param topics the topics to count, which may be none */
    LagReporter(Admin admin, String group, Collection<String> topics) {
        this.admin = admin;
        this.group = group;
        this.topics = topics;
        this.task = PeriodicTask.every(EVERY, "parvi-kafka-lag", this::update, LOG);
    }

    private void update() throws InterruptedException {
        try {
            admin.describeCluster().clusterId().get();
            count().forEach(TopicMetrics::showLag);
            failure = "";
        } catch (ExecutionException failed) {
            topics.forEach(TopicMetrics::hideLag);
            var reason = KafkaFailures.explain(failed);
            if (!reason.equals(failure)) LOG.warn("The check of Kafka has failed, and is repeated: {}", reason);
            failure = reason;
        }
    }

    /** Returns the number of records that wait, by topic. */
    Map<String, Long> count() throws ExecutionException, InterruptedException {
        var partitions = new HashSet<TopicPartition>();
        admin.describeTopics(topics)
                .allTopicNames()
                .get()
                .forEach((topic, description) -> description
                        .partitions()
                        .forEach(partition -> partitions.add(new TopicPartition(topic, partition.partition()))));
        var handled = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        var first = offsets(partitions, OffsetSpec.earliest());
        var end = offsets(partitions, OffsetSpec.latest());
        var lag = new HashMap<String, Long>();
        for (var partition : partitions) {
            var position = handled.get(partition);
            var begin = requireNonNull(first.get(partition));
            var next = position == null ? begin : Math.max(begin, position.offset());
            lag.merge(partition.topic(), Math.max(0, requireNonNull(end.get(partition)) - next), Long::sum);
        }
        return lag;
    }

    private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec spec)
            throws ExecutionException, InterruptedException {
        var specs = new HashMap<TopicPartition, OffsetSpec>();
        for (var partition : partitions) specs.put(partition, spec);
        var offsets = new HashMap<TopicPartition, Long>();
        admin.listOffsets(specs, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .all()
                .get()
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    @Override
    public void close() {
        task.close();
        admin.close(Duration.ZERO);
        topics.forEach(TopicMetrics::hideLag);
    }
}
