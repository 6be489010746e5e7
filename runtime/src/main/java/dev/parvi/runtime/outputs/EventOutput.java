package dev.parvi.runtime.outputs;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.Tombstone;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the public events of an entity type to another system, as CloudEvents. */
public abstract class EventOutput<E extends Message> extends EventConsumer<E> {
    private final EntityType<?, E> type;
    private final EventFormat format;

    protected EventOutput(EntityType<?, E> type, EventFormat format) {
        this.type = type;
        this.format = format;
    }

    /** Sends one event. Its value is null if the entity has lost its state. */
    protected abstract void send(String kind, byte @Nullable [] value, EventContext context);

    @Override
    public final EntityType<?, E> type() {
        return type;
    }

    protected final EventFormat format() {
        return format;
    }

    /** Returns the attributes of the CloudEvent, without those that describe its data. */
    protected final Map<String, String> attributes(String source, String kind, EventContext context) {
        var attributes = new LinkedHashMap<String, String>();
        attributes.put("specversion", "1.0");
        attributes.put("id", new EntityName(type.name(), context.id()) + "/" + context.revision());
        attributes.put("source", source);
        attributes.put("type", kind);
        attributes.put("subject", context.id());
        attributes.put("time", context.time().toString());
        attributes.put("revision", Long.toString(context.revision()));
        return attributes;
    }

    @Override
    protected void accept(E event, EventContext context) {
        format.value(event).ifPresent(value -> send(format.type(event), value, context));
    }

    @Override
    protected void deleted(EventContext context) {
        send(Tombstone.getDescriptor().getFullName(), null, context);
    }

    @Override
    protected void entityExpired(EventContext context) {
        send(Expiry.getDescriptor().getFullName(), null, context);
    }

    /** Notifies the receiver that it lacks events of the entity. */
    @Override
    protected void startedFromState(EventContext context) {
        send(EventsRemoved.getDescriptor().getFullName(), format.empty(), context);
    }
}
