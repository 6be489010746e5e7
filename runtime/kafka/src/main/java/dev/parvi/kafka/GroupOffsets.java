package dev.parvi.kafka;

import static java.util.Objects.requireNonNull;

import dev.parvi.protobuf.StoreRole;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds an {@link OffsetHistory} to the offsets of one member, and goes back in it after a restore. For the thread of the consumer. */
final class GroupOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);

    private final Consumer<?, ?> consumer;
    private final StoreRole store;

    /** A partition without a committed offset has none until its first batch. */
    private final Map<TopicPartition, OffsetHistory> histories = new HashMap<>();

    GroupOffsets(Consumer<?, ?> consumer, StoreRole store) {
        this.consumer = consumer;
        this.store = store;
    }

    void onAssigned(Collection<TopicPartition> partitions) {
        if (partitions.isEmpty()) return;
        histories.keySet().removeAll(partitions);
        consumer.committed(Set.copyOf(partitions)).forEach((partition, committed) -> {
            if (committed != null) histories.put(partition, resume(partition, committed));
        });
    }

    /** The offset is committed with the first batch. Until then, the next owner of the partition goes back too. */
    private OffsetHistory resume(TopicPartition partition, OffsetAndMetadata committed) {
        var history = OffsetHistory.parse(committed.metadata()).orElse(null);
        if (history == null) {
            if (store.getGeneration() != 0)
                LOG.warn(
                        "{} continues at offset {}, which an operator or an earlier release has committed. Records before it are not read again for the restored store",
                        partition,
                        committed.offset());
            return new OffsetHistory(store.getGeneration(), List.of());
        }
        if (history.generation() == store.getGeneration()) return history;
        var restored = history.restoredIn(store);
        var first = requireNonNull(consumer.beginningOffsets(List.of(partition)).get(partition));
        var offset = Math.max(first, Math.min(restored.lastOffset(), committed.offset()));
        LOG.info(
                "{} goes back from offset {} to {}, because the store was restored",
                partition,
                committed.offset(),
                offset);
        consumer.seek(partition, offset);
        return restored;
    }

    void onReceived(TopicPartition partition, Batch batch) {
        histories.computeIfAbsent(
                partition,
                first -> new OffsetHistory(
                        store.getGeneration(),
                        List.of(new OffsetHistory.Point(0, batch.begin().offset()))));
    }

    /** Returns what to commit when all records before the offset have their outcomes. */
    OffsetAndMetadata toCommit(TopicPartition partition, OffsetAndMetadata offset) {
        var history = requireNonNull(histories.get(partition)).with(offset.offset(), System.currentTimeMillis());
        histories.put(partition, history);
        return new OffsetAndMetadata(offset.offset(), offset.leaderEpoch(), history.text());
    }
}
