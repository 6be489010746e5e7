package dev.parvi.http.openapi;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A mutable JSON object that keeps the order of its fields. A value is a string, a number, a boolean, {@link #NULL}, another object or a
 * list of values. Jackson's own tree would add jackson-databind to every application that embeds a node.
 */
final class JsonObject {
    static final Object NULL = new Object();

    private static final JsonFactory FACTORY = new JsonFactory();

    private final Map<String, Object> fields = new LinkedHashMap<>();

    JsonObject put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    /** Adds the field unless the text is empty. */
    JsonObject putIfAny(String name, String text) {
        return text.isEmpty() ? this : put(name, text);
    }

    /** Adds the field unless the object is empty. */
    JsonObject putIfAny(String name, JsonObject object) {
        return object.fields.isEmpty() ? this : put(name, object);
    }

    /** Adds the field if the value is true. */
    JsonObject putIf(String name, boolean value) {
        return value ? put(name, true) : this;
    }

    /** Returns the object with this name, and adds it if it is missing. */
    JsonObject object(String name) {
        return (JsonObject) fields.computeIfAbsent(name, missing -> new JsonObject());
    }

    /** Returns the value of an existing field. */
    Object value(String name) {
        return Objects.requireNonNull(fields.get(name), name);
    }

    Set<String> names() {
        return fields.keySet();
    }

    boolean has(String name) {
        return fields.containsKey(name);
    }

    byte[] toBytes() {
        var bytes = new ByteArrayOutputStream();
        try (var json = FACTORY.createGenerator(bytes)) {
            write(this, json);
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory failed", impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(Object value, JsonGenerator json) throws IOException {
        if (value instanceof JsonObject object) {
            json.writeStartObject();
            for (var field : object.fields.entrySet()) {
                json.writeFieldName(field.getKey());
                write(field.getValue(), json);
            }
            json.writeEndObject();
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (var element : list) write(element, json);
            json.writeEndArray();
        } else {
            json.writeObject(value == NULL ? null : value);
        }
    }
}
