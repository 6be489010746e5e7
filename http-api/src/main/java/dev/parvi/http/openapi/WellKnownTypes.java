package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.http.json.JsonForm;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Describes the well-known types of protobuf that have a special JSON form, such as {@code Timestamp}. */
final class WellKnownTypes {
    private static final Map<String, Form> FORMS = Map.of(
            "google.protobuf.Timestamp",
            new Form(() -> text().put("format", "date-time"), "2026-01-02T03:04:05Z"),
            "google.protobuf.Duration",
            new Form(() -> text().put("pattern", "^-?[0-9]+(\\.[0-9]{1,9})?s$"), "1.500s"),
            "google.protobuf.FieldMask",
            new Form(WellKnownTypes::text, "name"),
            "google.protobuf.Struct",
            new Form(() -> new JsonObject().put("type", "object"), new JsonObject().put("name", "value")),
            "google.protobuf.Value",
            new Form(() -> new JsonObject().put("description", "Any JSON."), "value"),
            "google.protobuf.ListValue",
            new Form(() -> new JsonObject().put("type", "array").put("items", new JsonObject()), List.of("value")),
            "google.protobuf.Any",
            new Form(WellKnownTypes::any, new JsonObject()));

    private WellKnownTypes() {}

    /** Returns whether the message has a special JSON form. */
    static boolean is(Descriptor message) {
        return JsonForm.of(message) != JsonForm.FIELDS;
    }

    /** Returns whether the JSON form is the value of the message's only field, as for {@code Int64Value}. */
    static boolean isWrapper(Descriptor message) {
        return JsonForm.of(message) == JsonForm.WRAPPER;
    }

    static FieldDescriptor wrapped(Descriptor message) {
        return message.getFields().get(0);
    }

    static JsonObject schema(Descriptor message) {
        return isWrapper(message)
                ? Scalars.schema(wrapped(message))
                : form(message).schema.get();
    }

    static Object example(Descriptor message) {
        return isWrapper(message) ? Scalars.example(wrapped(message), "") : form(message).example;
    }

    /** Returns whether the message can be a query parameter. */
    static boolean isText(Descriptor message) {
        return isWrapper(message) || JsonForm.of(message) == JsonForm.TEXT;
    }

    /** {@code Any} contains a type that its reader must know, so no example is always valid. */
    static boolean isAny(Descriptor message) {
        return message.getFullName().equals("google.protobuf.Any");
    }

    private static Form form(Descriptor message) {
        var form = FORMS.get(message.getFullName());
        if (form == null) throw new IllegalArgumentException(message.getFullName() + " has no special JSON form");
        return form;
    }

    private static JsonObject text() {
        return new JsonObject().put("type", "string");
    }

    private static JsonObject any() {
        return new JsonObject()
                .put("type", "object")
                .put("properties", new JsonObject().put("@type", text()))
                .put("required", List.of("@type"));
    }

    private record Form(Supplier<JsonObject> schema, Object example) {}
}
