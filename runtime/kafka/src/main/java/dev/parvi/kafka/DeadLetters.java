package dev.parvi.kafka;

import dev.parvi.tasks.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes dead letters to one topic, in a transaction with the offsets of their batches. It has its own thread, so that a topic that is missing
 * delays nothing else. Connects with the first dead letter, and again after a failure.
 */
final class DeadLetters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);

    private final ClientProperties properties;
    private final String topic;
    private final Predicate<String> isInCircle;
    /** Each producer ends the transaction of the previous one. That of a node that was killed ends after its timeout. */
    private final String id = "parvi-" + UUID.randomUUID();

    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(Daemons.numbered("parvi-kafka-dead-letters"));
    private @Nullable KafkaProducer<byte[], byte[]> producer;
    private volatile boolean isClosed;

    /** A compacted topic refuses records without a key. */
    private boolean needsKeys;

    /** With compression, the size of one refused letter says nothing about the others. */
    private boolean awaitsEach;

    /** @param isInCircle whether the dead letters of a topic would return to it */
    DeadLetters(ClientProperties properties, String topic, Predicate<String> isInCircle) {
        this.isInCircle = isInCircle;
        this.properties = properties;
        this.topic = topic;
    }

    String topic() {
        return topic;
    }

    /** After a failure, only the committed offsets show whether the letters were written. */
    CompletableFuture<Void> write(
            Collection<DeadLetter> letters,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            ConsumerGroupMetadata group) {
        return CompletableFuture.runAsync(() -> writeNow(letters, offsets, group), thread);
    }

    private void writeNow(
            Collection<DeadLetter> letters,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            ConsumerGroupMetadata group) {
        if (isClosed) throw new IllegalStateException("the node has left the consumer group");
        awaitsEach = false;
        var written = new ArrayList<>(letters);
        written.removeIf(this::wouldReturn);
        while (!tryToWrite(written, offsets, group))
            if (isClosed) throw new IllegalStateException("the node has left the consumer group");
        for (var letter : letters)
            if (wouldReturn(letter))
                LOG.warn(
                        "The record at offset {} of {}-{} has no effect, and is not written back to {}: {}",
                        letter.record().offset(),
                        letter.record().topic(),
                        letter.record().partition(),
                        topic,
                        letter.reason());
        var last = letters.iterator().next();
        LOG.warn(
                "{} records became dead letters; one of {}, offset {}: {}",
                letters.size(),
                last.record().topic(),
                last.record().offset(),
                last.reason());
    }

    private boolean wouldReturn(DeadLetter letter) {
        var origin = letter.record().topic();
        return origin.equals(topic) || letter.isRepeated() && isInCircle.test(origin);
    }

    /** Returns false if the topic has refused a letter, which is then changed for the next attempt. */
    private boolean tryToWrite(
            List<DeadLetter> letters, Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
        var largest = 0L;
        Predicate<DeadLetter> isSuspect = any -> false;
        try {
            var writer = producer();
            // Each record would wait for a missing topic again.
            writer.partitionsFor(topic);
            writer.beginTransaction();
            for (var letter : letters) {
                var sent = writer.send(letter.to(topic, needsKeys));
                // A failure ends the transaction and all of its records, so only a wait shows which size has caused it.
                if (letter.bytes() <= largest && !awaitsEach) continue;
                largest = letter.bytes();
                isSuspect = awaitsEach ? letter::equals : other -> other.bytes() >= letter.bytes();
                KafkaFailures.await(sent);
            }
            writer.sendOffsetsToTransaction(offsets, group);
            writer.commitTransaction();
            return true;
        } catch (RuntimeException | Error failure) {
            abort(failure);
            disconnect();
            if (adapt(letters, isSuspect, KafkaFailures.causes(failure))) return false;
            throw failure;
        }
    }

    /** Returns whether another attempt may succeed. */
    private boolean adapt(List<DeadLetter> letters, Predicate<DeadLetter> isSuspect, List<Throwable> causes) {
        if (!needsKeys && causes.stream().anyMatch(InvalidRecordException.class::isInstance)) {
            needsKeys = true;
            return true;
        }
        var isTooLarge = causes.stream()
                .anyMatch(cause ->
                        cause instanceof RecordTooLargeException || cause instanceof RecordBatchTooLargeException);
        if (!isTooLarge || letters.stream().filter(isSuspect).allMatch(letter -> letter.bytes() == 0)) return false;
        if (properties.compresses() && !awaitsEach) awaitsEach = true;
        else letters.replaceAll(letter -> isSuspect.test(letter) ? letter.shortened() : letter);
        return true;
    }

    /** Readers of the topic would wait for an open transaction. */
    private void abort(Throwable cause) {
        try {
            if (producer != null) producer.abortTransaction();
        } catch (RuntimeException failure) {
            LOG.debug("No transaction was aborted after {}", cause, failure);
        }
    }

    private KafkaProducer<byte[], byte[]> producer() {
        if (producer != null) return producer;
        var created = new KafkaProducer<byte[], byte[]>(properties.ofTransactions("dead-letters", id));
        producer = created;
        created.initTransactions();
        return created;
    }

    private void disconnect() {
        var outdated = producer;
        producer = null;
        if (outdated != null) outdated.close(Duration.ZERO);
    }

    /** Disconnects after the current transaction, without waiting for it. */
    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        thread.execute(this::disconnect);
        thread.shutdown();
    }
}
