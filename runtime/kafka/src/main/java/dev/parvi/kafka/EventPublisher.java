package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventContext;
import dev.parvi.runtime.outputs.EventFormat;
import dev.parvi.runtime.outputs.EventOutput;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes the public events of an entity type to a topic. The key is the id of the entity. The headers are those of CloudEvents.
 *
 * <p>Source: CloudEvents 1.0.2, Kafka protocol binding, binary content mode.
 */
class EventPublisher<E extends Message> extends EventOutput<E> {
    private final KafkaSettings.Out out;
    private final EventWriter writer;

    EventPublisher(EntityType<?, E> type, KafkaSettings.Out out, EventFormat format, EventWriter writer) {
        super(type, format);
        this.out = out;
        this.writer = writer;
    }

    /** Returns a consumer that writes the same records in another way. */
    EventPublisher<E> with(EventWriter other) {
        return new EventPublisher<>(type(), out, format(), other);
    }

    @Override
    public String name() {
        return out.name();
    }

    @Override
    public boolean receivesOldEvents() {
        return out.receivesOldEvents();
    }

    /** A record without a value removes the entity from a compacted topic. */
    @Override
    protected void send(String kind, byte @Nullable [] value, EventContext context) {
        var record = new ProducerRecord<>(out.topic(), context.id().getBytes(UTF_8), value);
        attributes(out.source(), kind, context).forEach((name, text) -> add(record, "ce_" + name, text));
        if (!context.traceparent().isEmpty()) add(record, "traceparent", context.traceparent());
        if (value != null) add(record, "content-type", out.format().mediaType());
        context.await(writer.write(record));
    }

    private static void add(ProducerRecord<byte[], byte[]> record, String header, String value) {
        record.headers().add(header, value.getBytes(UTF_8));
    }
}
