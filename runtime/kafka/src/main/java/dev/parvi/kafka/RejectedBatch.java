package dev.parvi.kafka;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/** A finished batch with dead letters, which are written again until they are committed with its offset. For the thread of the consumer. */
final class RejectedBatch {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration LOOK_UP_MAX = Duration.ofMillis(500);

    private final TopicPartition partition;
    private final PartitionBatch batch;
    private final OffsetAndMetadata next;
    private final DeadLetters writer;
    private final Consumer<?, ?> consumer;
    private CompletableFuture<Void> attempt;
    private long retryAt;
    private String failure = "";

    /** Begins the first attempt. */
    RejectedBatch(
            TopicPartition partition,
            PartitionBatch batch,
            OffsetAndMetadata next,
            DeadLetters writer,
            Consumer<?, ?> consumer) {
        this.partition = partition;
        this.batch = batch;
        this.next = next;
        this.writer = writer;
        this.consumer = consumer;
        this.attempt = write();
        this.retryAt = System.nanoTime();
    }

    private CompletableFuture<Void> write() {
        return writer.write(batch.deadLetters(), Map.of(partition, next), consumer.groupMetadata())
                .thenRun(batch::onCommitted);
    }

    /** Returns the last attempt. */
    CompletableFuture<Void> attempt() {
        return attempt;
    }

    /** Begins another attempt if one is due. Returns whether the dead letters are written. */
    boolean advance() {
        if (!attempt.isDone()) return false;
        try {
            attempt.join();
            return true;
        } catch (CompletionException failed) {
            failure = KafkaFailures.explain(failed);
            return System.nanoTime() - retryAt >= 0 && retry();
        }
    }

    /** The last attempt may have been committed without a response. The look-up waits for the end of its transaction. */
    private boolean retry() {
        try {
            var committed = consumer.committed(Set.of(partition), LOOK_UP_MAX).get(partition);
            if (committed != null && committed.offset() == next.offset()) {
                batch.onCommitted();
                return true;
            }
            attempt = write();
        } catch (RetriableException unknown) {
            // It is looked up again after the pause.
        }
        retryAt = System.nanoTime() + PAUSE.toNanos();
        return false;
    }

    /** Returns why the partition waits, after the first failure. */
    Optional<String> problem() {
        return failure.isEmpty()
                ? Optional.empty()
                : Optional.of("the partition " + partition + " waits, because its dead letters cannot be written to "
                        + writer.topic() + ": " + failure);
    }
}
