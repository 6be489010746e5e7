package dev.parvi.entity.util;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.protobuf.EventSchema;
import dev.parvi.protobuf.SchemaType;
import dev.parvi.protobuf.schema.EventSchemas;
import dev.parvi.protobuf.schema.SchemaComparison;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The part of a schema that one message uses. It is stored beside the message, so that a later release can check whether it reads the same
 * values. The stored form is an {@link EventSchema} whose types have numbers in place of their names.
 */
public final class StoredShape {
    private static final int KNOWN_MAX = 100;
    private static final Map<Descriptor, Known> KNOWN = Collections.synchronizedMap(new WeakHashMap<>());

    /** The schema of a type with the results for its latest shapes. Most messages of a type have one of a few. */
    private record Known(
            EventSchema schema, Map<List<Set<Numbered>>, ByteString> shapes, Map<ByteString, String> faults) {}

    /** A field of a message, or a value of an enum. */
    private record Numbered(String type, int number) {}

    private final Set<Numbered> used = new HashSet<>();
    private final Set<Numbered> defaulted = new HashSet<>();

    private StoredShape() {}

    /** Describes the fields that have a value. An unset field counts if the schema defines its value, as for an enum. Empty without such fields. */
    public static ByteString of(Message message) {
        var shape = new StoredShape();
        shape.collect(message);
        if (shape.used.isEmpty()) return ByteString.EMPTY;
        var known = knownOf(message.getDescriptorForType());
        return known.shapes.computeIfAbsent(List.of(shape.used, shape.defaulted), any -> shape.select(known.schema));
    }

    /** Returns a clause that names the first field that this release would misread, by the rules for events, or "" if there is none. */
    public static String faultOf(ByteString shape, Descriptor now) {
        return shape.isEmpty() ? "" : knownOf(now).faults.computeIfAbsent(shape, any -> compare(shape, now));
    }

    private static String compare(ByteString shape, Descriptor now) {
        try {
            var changes = SchemaComparison.ofMessage(EventSchema.parseFrom(shape), knownOf(now).schema);
            return changes.isEmpty() ? "" : changes.get(0).what().replaceAll(" #\\d+", "");
        } catch (InvalidProtocolBufferException damaged) {
            return "the stored description of " + now.getFullName() + " is damaged";
        }
    }

    /** Like {@link #faultOf}, for a message that was stored without a shape. Finds only values that the parser could not assign to their fields. */
    public static String faultIn(Message parsed) {
        var type = parsed.getDescriptorForType();
        for (var field : type.getFields()) {
            var unknown = parsed.getUnknownFields();
            // The parser also leaves unknown values of a closed enum there.
            var isEnumValue = field.getType() == FieldDescriptor.Type.ENUM
                    && !unknown.getField(field.getNumber()).getVarintList().isEmpty();
            if (unknown.hasField(field.getNumber()) && !isEnumValue)
                return field.getName() + " of " + type.getFullName() + " was stored with another type";
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                    || !field.isRepeated() && !parsed.hasField(field)) continue;
            for (var nested : valuesOf(parsed, field)) {
                var fault = faultIn((Message) nested);
                if (!fault.isEmpty()) return fault;
            }
        }
        return "";
    }

    private static List<?> valuesOf(Message message, FieldDescriptor field) {
        var content = message.getField(field);
        return content instanceof List<?> list ? list : List.of(content);
    }

    private static Known knownOf(Descriptor message) {
        return KNOWN.computeIfAbsent(
                message,
                any -> new Known(
                        EventSchemas.of("", message),
                        Collections.synchronizedMap(BoundedMaps.lastUsed(KNOWN_MAX)),
                        Collections.synchronizedMap(BoundedMaps.lastUsed(KNOWN_MAX))));
    }

    private void collect(Message message) {
        for (var field : message.getDescriptorForType().getFields()) {
            var isSet = field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
            if (!isSet && !hasDeclaredDefault(field)) continue;
            var member = new Numbered(field.getContainingType().getFullName(), field.getNumber());
            used.add(member);
            if (!isSet) defaulted.add(member);
            for (var value : valuesOf(message, field)) {
                if (value instanceof Message nested) collect(nested);
                if (value instanceof EnumValueDescriptor constant)
                    used.add(new Numbered(constant.getType().getFullName(), constant.getNumber()));
            }
        }
    }

    private static boolean hasDeclaredDefault(FieldDescriptor field) {
        return (field.hasDefaultValue() || field.getType() == FieldDescriptor.Type.ENUM)
                && !field.isRepeated()
                && field.getRealContainingOneof() == null;
    }

    private ByteString select(EventSchema schema) {
        var aliases = new HashMap<>(Map.of("", ""));
        var shape = EventSchema.newBuilder();
        for (var type : schema.getTypesList()) {
            var selected = SchemaType.newBuilder();
            for (var field : type.getFieldsList()) {
                var member = new Numbered(type.getName(), field.getNumber());
                if (!used.contains(member)) continue;
                var copy = field.toBuilder().setType(alias(aliases, field.getType()));
                // A oneof of its own says that the field does not depend on the first value of its enum.
                if (field.getKind().equals("enum") && field.getOneof().isEmpty() && !defaulted.contains(member))
                    copy.setOneof(Integer.toString(field.getNumber()));
                selected.addFields(copy);
            }
            if (selected.getFieldsCount() > 0) shape.addTypes(selected.setName(alias(aliases, type.getName())));
        }
        return shape.build().toByteString();
    }

    private static String alias(Map<String, String> aliases, String type) {
        return aliases.computeIfAbsent(type, any -> "#" + aliases.size());
    }
}
