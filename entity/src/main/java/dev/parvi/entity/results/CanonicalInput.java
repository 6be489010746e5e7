package dev.parvi.entity.results;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the input of a step as a text that depends only on its value. The keys of steps follow from this text, so it must never change. */
final class CanonicalInput {
    private CanonicalInput() {}

    static String of(@Nullable Object value) {
        if (value == null) return term("null", "");
        if (value instanceof Record record) {
            var components = ResultTypes.componentsOf(record);
            components.values().removeIf(component -> component == null);
            return term("record", of(ResultTypes.caseOf(record)) + of(components));
        }
        if (value instanceof List<?> list) return term("list", list.stream().map(CanonicalInput::of));
        if (value instanceof Set<?> set)
            return term("set", set.stream().map(CanonicalInput::of).sorted());
        if (value instanceof Map<?, ?> map)
            return term(
                    "map",
                    map.entrySet().stream()
                            .map(entry -> of(entry.getKey()) + of(entry.getValue()))
                            .sorted());
        if (value instanceof Message message)
            return term("message", HexFormat.of().formatHex(bytesOf(message).toByteArray()));
        // The decimal text of some doubles has changed in JDK 19.
        if (value instanceof Double || value instanceof Float)
            return term("double", Double.toHexString(((Number) value).doubleValue()));
        return term(ResultTypes.kindOf(value), ResultTypes.textOf(value));
    }

    private static String term(String kind, Stream<String> parts) {
        return term(kind, parts.collect(Collectors.joining()));
    }

    private static String term(String kind, String content) {
        return kind + content.length() + ":" + content;
    }

    /** Returns the wire format with sorted fields and maps, which stays the same if a field is renamed or widened. */
    private static ByteString bytesOf(Message message) {
        try {
            var fields = UnknownFieldSet.newBuilder().mergeFrom(message.toByteString());
            message.getAllFields().forEach((field, content) -> {
                if (field.getType() != FieldDescriptor.Type.MESSAGE) return;
                var parts = (content instanceof List<?> list ? list : List.of(content))
                        .stream().map(part -> bytesOf((Message) part));
                fields.clearField(field.getNumber());
                (field.isMapField() ? parts.sorted(ByteString.unsignedLexicographicalComparator()) : parts)
                        .forEachOrdered(part -> fields.mergeLengthDelimitedField(field.getNumber(), part));
            });
            return fields.build().toByteString();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
