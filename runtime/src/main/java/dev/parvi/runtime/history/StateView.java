package dev.parvi.runtime.history;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import dev.parvi.entity.JsonCheck;
import dev.parvi.http.json.PackedJson;
import dev.parvi.http.streams.PublicView;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Shows states and events to operators, without the fields that are marked {@code (parvi.v1.private)}. */
public final class StateView {
    /** Has no types, because messages that are packed in an {@code Any} are not shown. */
    private static final JsonCheck CHECK = JsonCheck.ofWriter(TypeRegistry.getEmptyTypeRegistry(), field -> true);

    private StateView() {}

    /** Returns the visible part of a message. */
    public static MessageJson of(Message message) {
        var fields = new HashSet<FieldDescriptor>();
        collectShown(message.getDescriptorForType(), fields, new HashSet<>());
        var printer = JsonFormat.printer();
        // Fields with default values are included, but not private ones, which would appear with their default values.
        return MessageJson.of(
                shown(message),
                CHECK,
                new PackedJson(
                        fields.isEmpty() ? printer : printer.includingDefaultValueFields(fields),
                        TypeRegistry.getEmptyTypeRegistry()));
    }

    /** Returns the visible differences between two messages of one type, in the order of their paths. */
    public static List<Change> changes(Message before, Message after) {
        var from = values(before);
        var to = values(after);
        var paths = new TreeSet<>(from.keySet());
        paths.addAll(to.keySet());
        return paths.stream()
                .filter(path -> !Objects.equals(from.get(path), to.get(path)))
                .map(path -> new Change(path, from.getOrDefault(path, ""), to.getOrDefault(path, "")))
                .toList();
    }

    private static void collectShown(Descriptor type, Set<FieldDescriptor> fields, Set<Descriptor> seen) {
        if (!seen.add(type)) return;
        for (var field : type.getFields()) {
            if (!isShown(field)) continue;
            fields.add(field);
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                collectShown(field.getMessageType(), fields, seen);
        }
    }

    private static Map<String, String> values(Message message) {
        var values = new TreeMap<String, String>();
        collect("", shown(message), values);
        return values;
    }

    private static void collect(String path, Message message, Map<String, String> values) {
        for (var field : message.getDescriptorForType().getFields()) {
            if (!isShown(field)) continue;
            if (!field.isRepeated() && field.hasPresence() && !message.hasField(field)) continue;
            var at = path.isEmpty() ? field.getName() : path + "." + field.getName();
            var value = message.getField(field);
            if (!field.isRepeated()) collect(at, field, value, values);
            else {
                var elements = (List<?>) value;
                for (var n = 0; n < elements.size(); n++) {
                    if (elements.get(n) instanceof MapEntry<?, ?> entry)
                        collect(
                                at + "[" + entry.getKey() + "]",
                                field.getMessageType().findFieldByName("value"),
                                entry.getValue(),
                                values);
                    else collect(at + "[" + n + "]", field, elements.get(n), values);
                }
            }
        }
    }

    private static void collect(String path, FieldDescriptor field, Object value, Map<String, String> values) {
        switch (field.getJavaType()) {
            case MESSAGE -> collectNested(path, (Message) value, values);
            case BYTE_STRING ->
                values.put(path, Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case ENUM -> values.put(path, ((EnumValueDescriptor) value).getName());
            case STRING -> values.put(path, "\"" + value + "\"");
            default -> values.put(path, value.toString());
        }
    }

    /** Adds an entry for an empty message as well, because it may be present or absent. */
    private static void collectNested(String path, Message nested, Map<String, String> values) {
        if (nested instanceof Timestamp time && Timestamps.isValid(time)) {
            values.put(path, Timestamps.toString(time));
            return;
        }
        var before = values.size();
        collect(path, nested, values);
        if (values.size() == before) values.put(path, "{}");
    }

    /**
     * Returns whether a field is visible. A message that is packed in an {@code Any} is not, because it may contain private fields, and its
     * type is unknown here.
     */
    private static boolean isShown(FieldDescriptor field) {
        return PublicView.shows(field)
                && !(field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        && field.getMessageType()
                                .getFullName()
                                .equals(Any.getDescriptor().getFullName()));
    }

    /** Returns the message with only its visible fields. */
    public static Message shown(Message message) {
        var builder = message.toBuilder();
        for (var field : message.getAllFields().entrySet()) {
            var of = field.getKey();
            if (!isShown(of)) builder.clearField(of);
            else if (of.isRepeated()) {
                var elements = (List<?>) field.getValue();
                for (var n = 0; n < elements.size(); n++)
                    if (elements.get(n) instanceof Message nested) builder.setRepeatedField(of, n, shown(nested));
            } else if (field.getValue() instanceof Message nested) builder.setField(of, shown(nested));
        }
        return builder.build();
    }

    /**
     * A changed value.
     *
     * @param path the path of the field, such as {@code seats[2].holder}
     * @param before the earlier value, or an empty string if it was absent
     * @param after the later value, or an empty string if it is absent
     */
    public record Change(String path, String before, String after) {}
}
