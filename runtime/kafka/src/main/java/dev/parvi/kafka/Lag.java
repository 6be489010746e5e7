package dev.parvi.kafka;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Counts the records that a consumer group has not handled. The counts come from the brokers, so they also grow if no node receives records. */
record Lag(Admin admin, String group) {
    /** Returns the number of records that wait, by topic. */
    Map<String, Long> of(Collection<TopicDescription> topics) throws ExecutionException, InterruptedException {
        var partitions = new HashSet<TopicPartition>();
        for (var topic : topics)
            for (var partition : topic.partitions())
                partitions.add(new TopicPartition(topic.name(), partition.partition()));
        var handled = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        var first = offsets(partitions, OffsetSpec.earliest());
        var end = offsets(partitions, OffsetSpec.latest());
        var lag = new HashMap<String, Long>();
        for (var partition : partitions) {
            var position = handled.get(partition);
            var begin = requireNonNull(first.get(partition));
            var last = requireNonNull(end.get(partition));
            // An offset beyond the end remains from a partition that has lost its records.
            var next = position == null || position.offset() > last ? begin : Math.max(begin, position.offset());
            lag.merge(partition.topic(), Math.max(0, last - next), Long::sum);
        }
        return lag;
    }

    private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec spec)
            throws ExecutionException, InterruptedException {
        var specs = new HashMap<TopicPartition, OffsetSpec>();
        for (var partition : partitions) specs.put(partition, spec);
        var offsets = new HashMap<TopicPartition, Long>();
        // Records behind an open transaction wait too.
        admin.listOffsets(specs, new ListOffsetsOptions(IsolationLevel.READ_UNCOMMITTED))
                .all()
                .get()
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }
}
