package dev.parvi.kafka;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Polls for records of the topics' known versions, and keeps the failure of one partition from the others. For the thread of the consumer. */
final class RecordFetcher {
    /** A topic that was created again may have just as many records as were read of the old one. */
    private static final Duration IDLE_CHECKED_EVERY = Duration.ofSeconds(5);

    /** Only a new consumer fetches an unreadable record again. */
    private static final Duration UNREADABLE_MAX = Duration.ofMinutes(2);

    private static final Duration SUSPECTED_MAX = Duration.ofSeconds(3);

    private final Consumer<byte[], byte[]> consumer;
    private final MemberTopics topics;
    private final GroupOffsets offsets;

    private final Map<TopicPartition, String> unreadable = new HashMap<>();

    /** The failure of a codec names no partition, so these are fetched one at a time. */
    private final Deque<TopicPartition> suspects = new ArrayDeque<>();

    private long suspectedSince;
    private String codecFailure = "";
    private long unreadableSince;
    private long checkedAt = System.nanoTime();

    RecordFetcher(Consumer<byte[], byte[]> consumer, MemberTopics topics, GroupOffsets offsets) {
        this.consumer = consumer;
        this.topics = topics;
        this.offsets = offsets;
    }

    /** Returns nothing if the consumer must be replaced. */
    Optional<ConsumerRecords<byte[], byte[]>> poll(Duration wait) {
        unreadable.keySet().retainAll(consumer.assignment());
        if (!unreadable.isEmpty() && System.nanoTime() - unreadableSince > UNREADABLE_MAX.toNanos())
            return Optional.empty();
        pauseOthers();
        try {
            var received = consumer.poll(wait);
            offsets.onReceived(received.nextOffsets());
            if (!received.isEmpty() || System.nanoTime() - suspectedSince > SUSPECTED_MAX.toNanos()) nextSuspect();
            return topics.areUnchanged(toCheck(received)) ? Optional.of(received) : Optional.empty();
        } catch (OffsetOutOfRangeException gap) {
            if (!topics.areUnchanged(gap.partitions())) return Optional.empty();
            if (topics.stopsAtGaps()) gap.partitions().forEach(partition -> onUnreadable(partition, gap));
            else offsets.onOutOfRange(gap);
        } catch (KafkaException failure) {
            onUnreadable(KafkaFailures.partitionOf(failure).orElseThrow(() -> failure), failure);
        } catch (Error failure) {
            if (!KafkaFailures.isOfCodec(failure)) throw failure;
            onCodecFailure(failure);
        }
        return Optional.of(ConsumerRecords.empty());
    }

    private void pauseOthers() {
        suspects.retainAll(consumer.assignment());
        consumer.pause(unreadable.keySet());
        if (!suspects.isEmpty())
            consumer.pause(consumer.assignment().stream()
                    .filter(each -> !each.equals(suspects.peek()))
                    .toList());
    }

    private void nextSuspect() {
        suspects.poll();
        suspectedSince = System.nanoTime();
    }

    private void onCodecFailure(Error failure) {
        offsets.rewind();
        codecFailure = KafkaFailures.explain(failure);
        if (suspects.isEmpty()) {
            consumer.assignment().stream()
                    .filter(each -> !consumer.paused().contains(each)
                            && consumer.currentLag(each).orElse(0) > 0)
                    .forEach(suspects::add);
            suspectedSince = System.nanoTime();
        } else onUnreadable(suspects.element(), failure);
    }

    private Collection<TopicPartition> toCheck(ConsumerRecords<?, ?> received) {
        if (System.nanoTime() - checkedAt < IDLE_CHECKED_EVERY.toNanos())
            return received.nextOffsets().keySet();
        checkedAt = System.nanoTime();
        return consumer.assignment();
    }

    private void onUnreadable(TopicPartition partition, Throwable failure) {
        if (suspects.remove(partition)) suspectedSince = System.nanoTime();
        if (unreadable.isEmpty()) unreadableSince = System.nanoTime();
        // The consumer refuses the same record again without its cause.
        var isRepeated =
                failure.getClass() == KafkaException.class && failure.getCause() == null && !codecFailure.isEmpty();
        unreadable.put(partition, isRepeated ? codecFailure : KafkaFailures.explain(failure));
    }

    Stream<String> problems() {
        return unreadable.entrySet().stream()
                .map(each -> "the partition " + each.getKey() + " waits, because its next record cannot be read: "
                        + each.getValue());
    }
}
