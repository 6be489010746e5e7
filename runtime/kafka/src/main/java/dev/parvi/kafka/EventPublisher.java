package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.Tombstone;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes the public events of an entity type to a topic. The key is the id of the entity. The headers are those of CloudEvents.
 *
 * <p>Source: CloudEvents 1.0.2, Kafka protocol binding, binary content mode.
 */
class EventPublisher<E extends Message> extends EventConsumer<E> {
    private final EntityType<?, E> type;
    private final KafkaSettings.Out out;
    private final EventFormat format;
    private final EventWriter writer;

    EventPublisher(EntityType<?, E> type, KafkaSettings.Out out, EventFormat format, EventWriter writer) {
        this.type = type;
        this.out = out;
        this.format = format;
        this.writer = writer;
    }

    /** Returns a consumer that writes the same records in another way. */
    EventPublisher<E> with(EventWriter other) {
        return new EventPublisher<>(type, out, format, other);
    }

    @Override
    public EntityType<?, E> type() {
        return type;
    }

    @Override
    public String name() {
        return out.name();
    }

    @Override
    public boolean receivesOldEvents() {
        return out.receivesOldEvents();
    }

    @Override
    protected void accept(E event, EventContext context) {
        format.value(event).ifPresent(value -> send(format.type(event), value, context));
    }

    /** A record without a value removes the entity from a compacted topic. */
    @Override
    protected void deleted(EventContext context) {
        send(Tombstone.getDescriptor().getFullName(), null, context);
    }

    @Override
    protected void entityExpired(EventContext context) {
        send(Expiry.getDescriptor().getFullName(), null, context);
    }

    /** The record tells readers that the topic lacks events of the entity. */
    @Override
    protected void startedFromState(EventContext context) {
        send(EventsRemoved.getDescriptor().getFullName(), format.empty(), context);
    }

    private void send(String kind, byte @Nullable [] value, EventContext context) {
        var record = new ProducerRecord<>(out.topic(), context.id().getBytes(UTF_8), value);
        add(record, "ce_specversion", "1.0");
        add(record, "ce_id", new EntityName(type.name(), context.id()) + "/" + context.revision());
        add(record, "ce_source", out.source());
        add(record, "ce_type", kind);
        add(record, "ce_subject", context.id());
        add(record, "ce_time", context.time().toString());
        add(record, "ce_revision", Long.toString(context.revision()));
        if (!context.traceparent().isEmpty()) add(record, "traceparent", context.traceparent());
        if (value != null) add(record, "content-type", out.format().mediaType());
        context.await(writer.write(record));
    }

    private static void add(ProducerRecord<byte[], byte[]> record, String header, String value) {
        record.headers().add(header, value.getBytes(UTF_8));
    }
}
