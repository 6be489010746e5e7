package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.List;

/** Describes numbers, strings, bytes and map keys in protobuf's canonical JSON form. */
final class Scalars {
    private static final long UINT32_MAX = 0xFFFF_FFFFL;

    private Scalars() {}

    /** Returns the schema of one value of this field. {@link Schemas} handles enums. */
    static JsonObject schema(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> type("integer").put("format", "int32");
            case UINT32, FIXED32 -> type("integer").put("minimum", 0).put("maximum", UINT32_MAX);
            case INT64, SINT64, SFIXED64 ->
                type("string").put("format", "int64").put("pattern", "^-?[0-9]+$");
            case UINT64, FIXED64 -> type("string").put("format", "uint64").put("pattern", "^[0-9]+$");
            case DOUBLE -> floating().put("format", "double");
            case FLOAT -> floating().put("format", "float");
            case BOOL -> type("boolean");
            case STRING -> type("string");
            case BYTES -> type("string").put("contentEncoding", "base64").put("format", "byte");
            case ENUM, MESSAGE, GROUP -> throw new IllegalArgumentException(field.getFullName() + " is not a scalar");
        };
    }

    /** JSON has no numbers for NaN and the infinities, so they are strings. */
    private static JsonObject floating() {
        return new JsonObject().put("type", List.of("number", "string")).put("pattern", "^(NaN|-?Infinity)$");
    }

    /** Returns the schema of map keys, which are strings in JSON. */
    static JsonObject keySchema(FieldDescriptor key) {
        return switch (key.getType()) {
            case BOOL -> new JsonObject().put("enum", List.of("true", "false"));
            case UINT32, FIXED32, UINT64, FIXED64 -> new JsonObject().put("pattern", "^[0-9]+$");
            case STRING -> new JsonObject();
            default -> new JsonObject().put("pattern", "^-?[0-9]+$");
        };
    }

    static String keyExample(FieldDescriptor key) {
        return switch (key.getJavaType()) {
            case BOOLEAN -> "true";
            case STRING -> "key";
            default -> "1";
        };
    }

    /** Returns an example value. {@code example} is the example from the field's comment, or empty. */
    static Object example(FieldDescriptor field, String example) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32, UINT32, FIXED32 -> 1;
            case INT64, SINT64, SFIXED64, UINT64, FIXED64 -> "1";
            case DOUBLE, FLOAT -> 1.5;
            case BOOL -> true;
            case STRING -> example.isEmpty() ? field.getName().replace('_', '-') : example;
            case BYTES -> "AQID";
            case ENUM -> example(field.getEnumType().getValues());
            case MESSAGE, GROUP -> throw new IllegalArgumentException(field.getFullName() + " is not a scalar");
        };
    }

    /** Returns the second value, because the first one usually means "unspecified". */
    private static Object example(List<EnumValueDescriptor> values) {
        var type = values.get(0).getType();
        if (Schemas.isNull(type)) return JsonObject.NULL;
        return values.get(Math.min(1, values.size() - 1)).getName();
    }

    private static JsonObject type(String name) {
        return new JsonObject().put("type", name);
    }
}
