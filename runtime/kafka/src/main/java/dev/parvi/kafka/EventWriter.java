package dev.parvi.kafka;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes the records of events. Thread-safe. */
interface EventWriter {
    /** Completes when all in-sync replicas have the record. */
    CompletableFuture<Void> write(ProducerRecord<byte[], byte[]> record);
}
