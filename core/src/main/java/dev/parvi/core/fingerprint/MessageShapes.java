package dev.parvi.core.fingerprint;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes messages and all types that they contain, as far as this affects how stored bytes are read. */
final class MessageShapes {
    private final Map<String, String> byName = new TreeMap<>();

    void add(Descriptor message) {
        if (byName.putIfAbsent(message.getFullName(), "") != null) return;
        byName.put(
                message.getFullName(),
                message.getFields().stream()
                        .sorted(Comparator.comparingInt(FieldDescriptor::getNumber))
                        .map(this::shape)
                        .collect(Collectors.joining()));
    }

    void add(EnumDescriptor type) {
        byName.put(
                type.getFullName(),
                type.getValues().stream()
                        .map(value -> " " + value.getNumber() + " " + value.getName() + "\n")
                        .sorted()
                        .collect(Collectors.joining()));
    }

    private String shape(FieldDescriptor field) {
        var type = field.getType().toString();
        if (field.getJavaType() == JavaType.MESSAGE) {
            add(field.getMessageType());
            type = field.getMessageType().getFullName();
        } else if (field.getJavaType() == JavaType.ENUM) {
            add(field.getEnumType());
            type = field.getEnumType().getFullName();
        }
        var oneof = field.getRealContainingOneof();
        return String.join(
                " ",
                "",
                Integer.toString(field.getNumber()),
                field.getName(),
                type,
                field.isRepeated() ? "repeated" : "single",
                field.hasPresence() ? "present" : "plain",
                field.toProto().getDefaultValue(),
                oneof == null ? "" : oneof.getName(),
                "\n");
    }

    /** Returns the description of all added types, independent of their order. */
    String text() {
        return byName.entrySet().stream()
                .map(each -> each.getKey() + "\n" + each.getValue())
                .collect(Collectors.joining());
    }
}
