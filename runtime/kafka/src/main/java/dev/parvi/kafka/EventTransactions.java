package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.parvi.core.workers.TransactionalConsumer;
import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.TopicMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the events of a worker with transactions, each event once. All sessions of the worker have the same transactional id, so Kafka aborts
 * what an earlier one has begun, and refuses what it still sends. Thread-safe.
 */
final class EventTransactions implements TransactionalConsumer.Session {
    private final KafkaProducer<byte[], byte[]> producer;
    private final OpenTransactions transactions;
    private final WrittenEvents written;
    private final String worker;
    private final EventConsumer<?> consumer;
    private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
    /** Held during a transaction. Fair, or the next event of one entity would overtake those of others, in a transaction of its own. */
    private final Lock transaction = new ReentrantLock(true);

    /** Whether a transaction has begun whose end is unknown. Only changed during {@link #transaction}. */
    private boolean isOpen;

    private @Nullable RuntimeException failure;

    /**
     * Returns when no earlier session can write.
     *
     * @param worker identifies the worker among those of all consumers and clusters
     * @param consumer creates the consumer that uses a writer
     */
    EventTransactions(
            ClientProperties properties,
            String worker,
            KafkaSettings.Out out,
            Function<EventWriter, EventConsumer<?>> consumer) {
        this.written = new WrittenEvents(properties.ofReader(worker), out.topic(), worker);
        this.worker = worker;
        this.consumer = consumer.apply(this::write);
        try {
            this.transactions = new OpenTransactions(properties, "parvi-" + worker, written.partitions());
        } catch (RuntimeException unavailable) {
            written.close();
            throw unavailable;
        }
        try {
            this.producer = new KafkaProducer<>(properties.ofTransactions(worker, "parvi-" + worker));
        } catch (RuntimeException unavailable) {
            transactions.close();
            written.close();
            throw unavailable;
        }
        try {
            producer.initTransactions();
        } catch (RuntimeException unavailable) {
            close();
            throw unavailable;
        }
    }

    @Override
    public EventConsumer<?> consumer() {
        return consumer;
    }

    @Override
    public TopicMark resume(TopicMark mark) {
        transactions.abortForgotten(open -> written.isOwn(open.partition(), open.start()));
        return written.resume(mark);
    }

    /** Returns when the event is in the topic. Events that wait at the same time share a transaction. */
    private CompletableFuture<Void> write(ProducerRecord<byte[], byte[]> record) {
        record.headers().add(WrittenEvents.WORKER, worker.getBytes(UTF_8));
        var own = new Entry(record, new CompletableFuture<>());
        waiting.add(own);
        transaction.lock();
        try {
            if (!own.result.isDone()) commitWaiting();
        } finally {
            transaction.unlock();
        }
        return own.result;
    }

    private void commitWaiting() {
        var entries = new ArrayList<Entry>();
        for (var next = waiting.poll(); next != null; next = waiting.poll())
            if (written.contains(next.record.headers())) next.result.complete(null);
            else entries.add(next);
        if (entries.isEmpty()) return;
        try {
            // Each record would wait for a missing topic again.
            producer.partitionsFor(entries.get(0).record.topic());
        } catch (RuntimeException missing) {
            entries.forEach(entry -> entry.result.completeExceptionally(KafkaFailures.explained(missing)));
            return;
        }
        commit(entries);
    }

    private void commit(List<Entry> entries) {
        if (isOpen) {
            entries.forEach(entry -> entry.result.completeExceptionally(uncertain()));
            return;
        }
        var sent = new SentRecords();
        try {
            isOpen = true;
            producer.beginTransaction();
            for (var entry : entries) {
                // A failure ends the transaction, which reports it.
                var unused = producer.send(entry.record, sent::add);
            }
            producer.commitTransaction();
        } catch (RuntimeException refused) {
            // The cause may be a single record, such as one that is too large.
            if (isAborted(sent, refused) && entries.size() > 1) entries.forEach(entry -> commit(List.of(entry)));
            else entries.forEach(entry -> entry.result.completeExceptionally(refused));
            return;
        }
        try {
            transactions.awaitEnd(sent.first);
            written.add(entries.stream().map(entry -> entry.record.headers()).toList(), sent.ends);
            isOpen = false;
            entries.forEach(entry -> entry.result.complete(null));
        } catch (RuntimeException uncertain) {
            failure = uncertain;
            entries.forEach(entry -> entry.result.completeExceptionally(uncertain));
        }
    }

    /** Returns whether it is certain that nothing was written. */
    private boolean isAborted(SentRecords sent, RuntimeException cause) {
        if (failure == null) failure = cause;
        try {
            producer.abortTransaction();
            transactions.awaitEnd(sent.first);
            if (sent.isUncertain) return false;
            isOpen = false;
            failure = null;
            return true;
        } catch (RuntimeException uncertain) {
            return false;
        }
    }

    /** Returns why this session cannot continue: the end of its last transaction is unknown, and must not be decided by another one. */
    private IllegalStateException uncertain() {
        var cause = failure;
        return new IllegalStateException(
                "the last transaction has failed" + (cause == null ? "" : ": " + KafkaFailures.explain(cause)), cause);
    }

    @Override
    public void onFeedEnd() {
        written.onFeedEnd();
    }

    @Override
    public TopicMark mark(Collection<HeldEntity> held) {
        transaction.lock();
        try {
            if (isOpen) throw uncertain();
            written.advance();
        } finally {
            transaction.unlock();
        }
        return written.mark(held);
    }

    @Override
    public void close() {
        try {
            producer.close(Duration.ZERO);
        } finally {
            transactions.close();
            written.close();
        }
    }

    private record Entry(ProducerRecord<byte[], byte[]> record, CompletableFuture<Void> result) {}

    /** The responses of the partitions to the records of a transaction. */
    private static final class SentRecords {
        private final Map<TopicPartition, Long> first = new ConcurrentHashMap<>();
        private final Map<Integer, Long> ends = new ConcurrentHashMap<>();
        private volatile boolean isUncertain;

        private void add(RecordMetadata at, @Nullable Exception failed) {
            if (failed == null) {
                first.merge(new TopicPartition(at.topic(), at.partition()), at.offset(), Math::min);
                ends.merge(at.partition(), at.offset() + 1, Math::max);
            } else if (!isRefused(failed)) isUncertain = true;
        }

        /** Returns whether a record is in no partition after this failure. */
        private static boolean isRefused(Exception failure) {
            return failure instanceof ApiException
                    && !(failure instanceof RetriableException)
                    && !(failure instanceof UnknownServerException);
        }
    }
}
