package dev.parvi.kafka;

import dev.parvi.metrics.TopicMetrics;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** Records of one partition whose offset is committed when all of them are finished. Thread-safe. */
final class PartitionBatch {
    /** How far the time of a record may be in the future. Kafka 4 accepts an hour by default. Stored keys depend on it. */
    private static final Duration AHEAD_MAX = Duration.ofDays(1);

    private final List<ConsumerRecord<byte[], byte[]>> records;
    private final OffsetAndMetadata next;
    private final long renewedMillis;
    private final Collection<DeadLetter> deadLetters = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private volatile boolean isClosed;
    private volatile boolean isIncomplete;
    private volatile long progressNanos = System.nanoTime();

    PartitionBatch(List<ConsumerRecord<byte[], byte[]>> records, OffsetAndMetadata next, long renewedMillis) {
        this.records = records;
        this.next = next;
        this.renewedMillis = renewedMillis;
    }

    /**
     * Returns a text that identifies a record forever. The time is part of it, because another record can get the same offset after Kafka has lost
     * records. In a topic that was created again, a record whose time an old one could have gets a suffix. Later ones need none.
     */
    String keyOf(ConsumerRecord<byte[], byte[]> record) {
        var suffix = renewedMillis != 0 && record.timestamp() < renewedMillis + AHEAD_MAX.toMillis()
                ? "/" + renewedMillis
                : "";
        return "kafka/" + record.topic() + "/" + record.partition() + "/" + record.offset() + "/" + record.timestamp()
                + suffix;
    }

    List<ConsumerRecord<byte[], byte[]>> records() {
        return records;
    }

    /** Returns the offset before the records, which is committed already. */
    OffsetAndMetadata begin() {
        return records.isEmpty() ? next : new OffsetAndMetadata(records.get(0).offset());
    }

    /** Returns the offset after the records. */
    OffsetAndMetadata next() {
        return next;
    }

    /** Records that cannot be processed. They are finished when they are in the dead-letter topic. */
    Collection<DeadLetter> deadLetters() {
        return deadLetters;
    }

    /** The partition moves to another node: no more commands are sent. */
    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Reports that the outcome of a record is not known, because the batch was closed. */
    void giveUp() {
        isIncomplete = true;
    }

    /** Reports that a record has its outcome. */
    void onProgress() {
        progressNanos = System.nanoTime();
    }

    Duration sinceProgress() {
        return Duration.ofNanos(System.nanoTime() - progressNanos);
    }

    /** Reports that nothing is in progress any more. */
    void end() {
        end.complete(null);
    }

    /** Reports that the offset after the records is committed. */
    void onCommitted() {
        if (!records.isEmpty())
            TopicMetrics.onCommitted(records.get(0).topic(), records.size() - deadLetters.size(), deadLetters.size());
    }

    boolean isFinished() {
        return end.isDone() && !isIncomplete;
    }

    /** Waits until nothing is in progress, with a short timeout. */
    void awaitEnd(Duration atMost) {
        end.copy()
                .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
