package dev.parvi.kafka;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.http.ExternalMessages;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The mapping of a topic to one method of an entity type. The value of a record is the request. */
final class CommandMapping implements RecordMapping {
    private final EntityType<?, ?> type;
    private final EntityType.Method method;
    private final KafkaSettings.In in;
    private final ExternalMessages messages;
    /** The field with the id of the entity, or null if the id is the key of the record. */
    private final @Nullable FieldDescriptor idField;

    /** Throws an {@link IllegalArgumentException} that names the setting if the type has no such method or the request no such field. */
    CommandMapping(EntityType<?, ?> type, KafkaSettings.In in, ExternalMessages messages) {
        this.type = type;
        this.in = in;
        this.messages = messages;
        this.method = type.methods().stream()
                .filter(each -> !each.isQuery() && each.name().equals(in.method()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(in.at() + ".method: " + type + " has no command \""
                        + in.method() + "\"; there is "
                        + String.join(
                                ", ",
                                type.methods().stream()
                                        .filter(each -> !each.isQuery())
                                        .map(EntityType.Method::name)
                                        .toList())));
        this.idField = in.id().equals(KafkaSettings.In.KEY) ? null : idField();
    }

    private FieldDescriptor idField() {
        var request = method.request().getDescriptorForType();
        var field = request.findFieldByName(in.id());
        if (field == null || field.isRepeated() || field.getType() != FieldDescriptor.Type.STRING)
            throw new IllegalArgumentException(in.at() + ".id must be \"key\" or a string field of "
                    + request.getFullName() + ", but is \"" + in.id() + "\"");
        return field;
    }

    @Override
    public Work of(ConsumerRecord<byte[], byte[]> record) {
        if (record.value() == null) throw new IllegalArgumentException("the record has no value");
        Function<MessageOrBuilder, String> idOf = read -> idField == null ? key(record) : idIn(read, idField);
        var request = request(record.value(), idOf);
        var id = idOf.apply(request);
        return new Work(new EntityName(type.name(), id).text(), entities -> send(entities, id, request));
    }

    private Message request(byte[] value, Function<MessageOrBuilder, String> idOf) {
        if (!RegistryHeader.isIn(value)) return messages.request(type, method, value, in.format(), idOf);
        try {
            return messages.request(
                    type,
                    method,
                    RegistryHeader.skip(value, in.format(), method.request().getDescriptorForType()),
                    in.format(),
                    idOf);
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalArgumentException(
                    "after the header of a schema registry: " + unreadable.getMessage(), unreadable);
        }
    }

    private static String idIn(MessageOrBuilder request, FieldDescriptor field) {
        var id = (String) request.getField(field);
        if (id.isEmpty()) throw new IllegalArgumentException(field.getName() + ", the id of the entity, is empty");
        return id;
    }

    private static String key(ConsumerRecord<byte[], byte[]> record) {
        if (record.key() == null) throw new IllegalArgumentException("the record has no key");
        if (RegistryHeader.isIn(record.key()))
            throw new IllegalArgumentException(
                    "the key is not text, but a number or in the format of a schema registry;"
                            + " take the id from a field of the request");
        var key = ByteString.copyFrom(record.key());
        if (!key.isValidUtf8()) throw new IllegalArgumentException("the key is not text in UTF-8");
        return key.toStringUtf8();
    }

    private CompletableFuture<CommandOutcome> send(EntityClient entities, String id, Message request) {
        var command = new EntityCommand(
                type, id, method, request, "", false, EntityCommand.ANY_REVISION, Instant.MAX, "", "");
        return entities.ask(command).thenApply(outcome -> {
            if (outcome instanceof RuntimeException failure) throw new CompletionException(failure);
            return outcome;
        });
    }
}
