package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import dev.parvi.traces.WorkSpan;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Sends the records of a batch to entities: those for the same entity one after the other, and others at the same time.
 *
 * @param mappings by topic
 * @param handlers the threads for code of users, which may block
 * @param callbacks the threads for outcomes. There must always be a free one, because handlers may wait for them
 */
record RecordSender(Map<String, RecordMapping> mappings, EntityClient entities, Executor handlers, Executor callbacks) {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    /** Events store the header, and a later version of it may have any length. */
    private static final int TRACEPARENT_MAX = 128;

    /** Starts to send the records. The batch ends when all outcomes are known, or after it was closed. */
    void send(PartitionBatch batch, BooleanSupplier isOwner) {
        var last = new HashMap<String, CompletableFuture<Void>>();
        for (var record : batch.records()) {
            try {
                var work = requireNonNull(mappings.get(record.topic())).of(record);
                last.put(
                        work.order(),
                        last.getOrDefault(work.order(), DONE)
                                .thenComposeAsync(done -> send(record, work, batch, isOwner), handlers));
            } catch (RuntimeException unreadable) {
                spanOf(record).end(unreadable);
                batch.deadLetters().add(new DeadLetter(record, reason(unreadable)));
            }
        }
        CompletableFuture.allOf(last.values().toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> batch.end());
    }

    private CompletableFuture<Void> send(
            ConsumerRecord<byte[], byte[]> record,
            RecordMapping.Work work,
            PartitionBatch batch,
            BooleanSupplier isOwner) {
        if (batch.isClosed()) {
            batch.giveUp();
            return DONE;
        }
        var span = spanOf(record);
        var client = new RecordClient(
                entities,
                batch.keyOf(record),
                Instant.ofEpochMilli(Math.max(0, record.timestamp())),
                span.traceparent(),
                batch,
                isOwner,
                callbacks);
        var started = new CompletableFuture<CompletionStage<?>>();
        span.run(() -> started.complete(start(work, client)));
        return started.join()
                .handleAsync(
                        (done, failure) -> {
                            span.end(failure == null ? null : Failures.cause(failure));
                            batch.onProgress();
                            if (failure != null) batch.deadLetters().add(new DeadLetter(record, reason(failure)));
                            return (Void) null;
                        },
                        callbacks)
                .toCompletableFuture();
    }

    private static WorkSpan spanOf(ConsumerRecord<byte[], byte[]> record) {
        var header = record.headers().lastHeader("traceparent");
        var value = header == null ? null : header.value();
        var parent = value == null ? "" : new String(value, 0, Math.min(value.length, TRACEPARENT_MAX), US_ASCII);
        return WorkSpan.ofRecord(record.topic(), record.partition(), record.offset(), parent);
    }

    private static CompletionStage<?> start(RecordMapping.Work work, EntityClient client) {
        try {
            return requireNonNull(work.sender().send(client), "the handler has returned null instead of a stage");
        } catch (Exception | Error failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    static String reason(Throwable failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof Rejection rejection) return rejection.code() + ": " + rejection.message();
        // The message of a subclass, such as NumberFormatException, means little without its name.
        return cause.getClass() == IllegalArgumentException.class && cause.getMessage() != null
                ? cause.getMessage()
                : cause.toString();
    }
}
