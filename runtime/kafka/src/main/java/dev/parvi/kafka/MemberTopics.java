package dev.parvi.kafka;

import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ReadTopic;
import dev.parvi.protobuf.TopicStart;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics that one member of the consumer group reads. Kafka's consumer knows them only by name, and keeps its offsets when a topic is created again.
 * A member therefore reads one version of each topic, and ends when Kafka has another. For the thread of the consumer.
 */
final class MemberTopics implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberTopics.class);

    private final ClientProperties properties;
    private final Admin admin;
    private final EventStore store;
    private final String group;
    private final Map<String, Version> versions = new HashMap<>();

    /** One of the topics that have had a name. */
    record Version(String id, long renewedMillis, ReadTopic stored) {
        /** Returns the number by which committed offsets name this version. */
        long tag() {
            return OffsetHistory.tagOf(id);
        }

        /** Returns whether an offset with this tag belongs to a topic that was deleted. */
        boolean replaces(long tag) {
            return stored.getVersionsList().stream()
                    .anyMatch(each ->
                            OffsetHistory.tagOf(each.getId()) == tag && each.getRenewedMillis() != renewedMillis);
        }
    }

    MemberTopics(ClientProperties properties, EventStore store, String group) {
        this.properties = properties;
        this.admin = Admin.create(properties.ofAdmin());
        this.store = store;
        this.group = group;
    }

    /** Applies {@code auto.offset.reset} if the group has never read a topic with this name. */
    void begin(String topic) {
        new StoredTopic(store, topic)
                .begin(group, () -> describe(topic).map(this::startIn).orElse(TopicStart.getDefaultInstance()));
    }

    private TopicStart startIn(TopicDescription topic) {
        var start = TopicStart.newBuilder().setTopicId(topic.topicId().toString());
        // No record may be recent enough for a start by time.
        for (var spec : List.of(OffsetSpec.latest(), properties.firstOffsets())) {
            var specs = topic.partitions().stream()
                    .collect(
                            Collectors.toMap(each -> new TopicPartition(topic.name(), each.partition()), each -> spec));
            KafkaFailures.await(admin.listOffsets(specs, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                            .all())
                    .forEach((partition, found) -> {
                        if (found.offset() >= 0) start.putOffsets(partition.partition(), found.offset());
                    });
        }
        LOG.info(
                "The partitions of {} begin at {}, unless {} has committed offsets",
                topic.name(),
                start.getOffsetsMap(),
                group);
        return start.build();
    }

    /** Call it before the first record of the topic is fetched. */
    Version versionOf(String topic) {
        return versions.computeIfAbsent(topic, first -> {
            var id = idOf(topic).orElseThrow(() -> new KafkaException("the topic " + topic + " does not exist"));
            var stored = new StoredTopic(store, topic)
                    .identify(
                            String.valueOf(
                                    KafkaFailures.await(admin.describeCluster().clusterId())),
                            id,
                            committedRenewal(id));
            var version = stored.getVersionsList().stream()
                    .filter(each -> each.getId().equals(id))
                    .findAny()
                    .orElseThrow();
            return new Version(id, version.getRenewedMillis(), stored);
        });
    }

    private long committedRenewal(String id) {
        return KafkaFailures.await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .values()
                .stream()
                .filter(Objects::nonNull)
                .flatMap(offset -> OffsetHistory.parse(offset.metadata()).stream())
                .filter(history -> history.topic() == OffsetHistory.tagOf(id))
                .mapToLong(OffsetHistory::renewedMillis)
                .max()
                .orElse(0);
    }

    /** Returns where the group began. A partition that did not exist then is read from offset 0. */
    Optional<Long> startOf(TopicPartition partition) {
        var version = versionOf(partition.topic());
        var start = version.stored.getStartsOrThrow(group);
        return start.getTopicId().equals(version.id)
                ? Optional.ofNullable(start.getOffsetsMap().get(partition.partition()))
                : Optional.empty();
    }

    /** Returns whether these topics are still the same, so that all records fetched before this call belong to their versions. */
    boolean areUnchanged(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .allMatch(topic -> idOf(topic).equals(Optional.of(versionOf(topic).id)));
    }

    boolean stopsAtGaps() {
        return properties.offsetReset().equals("none");
    }

    void onGap(TopicPartition partition, String what) {
        new StoredTopic(store, partition.topic()).onGap("the partition " + partition + " " + what);
    }

    private Optional<String> idOf(String topic) {
        return describe(topic).map(found -> found.topicId().toString());
    }

    private Optional<TopicDescription> describe(String topic) {
        try {
            return Optional.ofNullable(
                    KafkaFailures.await(admin.describeTopics(List.of(topic)).allTopicNames())
                            .get(topic));
        } catch (UnknownTopicOrPartitionException missing) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
