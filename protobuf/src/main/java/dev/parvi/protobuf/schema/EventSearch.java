package dev.parvi.protobuf.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.parvi.protobuf.SchemaField;
import dev.parvi.protobuf.SchemaType;
import java.io.IOException;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Searches an encoded event, request or reply by the schema with which it was written, which needs no generated classes.
 *
 * @param types the types of the schema by name
 * @param root the name of the encoded message
 * @param wanted the message or enum to search for
 * @param message selects messages of this type
 * @param value selects values of this enum
 */
record EventSearch(
        Map<String, SchemaType> types,
        String root,
        String wanted,
        Predicate<UnknownFieldSet> message,
        LongPredicate value)
        implements Predicate<ByteString> {

    /** A message that is unreadable counts as found, because nothing is known about it. */
    @Override
    public boolean test(ByteString stored) {
        try {
            return isIn(UnknownFieldSet.parseFrom(stored), root);
        } catch (IOException unreadable) {
            return true;
        }
    }

    private boolean isIn(UnknownFieldSet encoded, String type) throws IOException {
        if (type.equals(wanted) && message.test(encoded)) return true;
        var known = types.getOrDefault(type, SchemaType.getDefaultInstance());
        for (var field : known.getFieldsList()) {
            if (field.getType().isEmpty()) continue;
            var isFound = encoded.hasField(field.getNumber())
                    ? isIn(encoded.getField(field.getNumber()), field)
                    : field.getType().equals(wanted) && hasImplicitValue(field) && value.test(implicit(field, types));
            if (isFound) return true;
        }
        return false;
    }

    /** Returns whether the field has a value of an enum even if it is absent. Proto3 does not write the value 0. */
    static boolean hasImplicitValue(SchemaField field) {
        return field.getKind().equals("enum")
                && !field.getRepeated()
                && !field.getRemoved()
                && field.getOneof().isEmpty();
    }

    /** Returns the number that an absent enum field has: that of its default, or else of the first value. */
    static int implicit(SchemaField field, Map<String, SchemaType> types) {
        return types.getOrDefault(field.getType(), SchemaType.getDefaultInstance()).getFieldsList().stream()
                .filter(value -> field.getDefaultValue().isEmpty()
                        || value.getNamesList().contains(field.getDefaultValue()))
                .mapToInt(SchemaField::getNumber)
                .findFirst()
                .orElse(0);
    }

    private boolean isIn(UnknownFieldSet.Field encoded, SchemaField field) throws IOException {
        if (field.getKind().equals("enum")) return field.getType().equals(wanted) && hasValue(encoded);
        for (var group : encoded.getGroupList()) if (isIn(group, field.getType())) return true;
        for (var bytes : encoded.getLengthDelimitedList())
            if (isIn(UnknownFieldSet.parseFrom(bytes), field.getType())) return true;
        return false;
    }

    private boolean hasValue(UnknownFieldSet.Field encoded) throws IOException {
        if (encoded.getVarintList().stream().anyMatch(value::test)) return true;
        for (var packed : encoded.getLengthDelimitedList()) {
            var input = packed.newCodedInput();
            while (!input.isAtEnd()) if (value.test(input.readInt32())) return true;
        }
        return false;
    }
}
