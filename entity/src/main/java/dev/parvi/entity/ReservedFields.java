package dev.parvi.entity;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/** Drops the values of fields that a message has reserved. Other unknown fields remain, because a newer release may need them. */
final class ReservedFields {
    private ReservedFields() {}

    @SuppressWarnings("unchecked")
    static <M extends Message> M drop(M message) {
        var cleaned = message.toBuilder();
        var unknown = message.getUnknownFields().toBuilder();
        for (var number : message.getUnknownFields().asMap().keySet())
            if (message.getDescriptorForType().isReservedNumber(number)) unknown.clearField(number);
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) return;
            if (value instanceof List<?> elements)
                cleaned.setField(
                        field,
                        elements.stream().map(each -> drop((Message) each)).toList());
            else cleaned.setField(field, drop((Message) value));
        });
        return (M) cleaned.setUnknownFields(unknown.build()).build();
    }
}
