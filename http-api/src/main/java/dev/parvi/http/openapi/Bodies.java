package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.transcoding.Binding;

/** Describes a message as a request or response body, in JSON and in binary form. */
final class Bodies {
    private static final String BINARY = "application/protobuf";

    private final HttpContract contract;
    private final Schemas schemas;
    private final Examples examples;

    Bodies(HttpContract contract, Schemas schemas, Examples examples) {
        this.contract = contract;
        this.schemas = schemas;
        this.examples = examples;
    }

    /** Describes a request body. It is optional, because a missing body is a message without fields. */
    JsonObject ofRequest(Descriptor message) {
        return ofRequest(of(message));
    }

    /** Describes the request body of a custom path that has one. */
    JsonObject ofRequest(Binding binding) {
        var field = binding.bodyField();
        var start = field == null ? "" : field.getName() + ".";
        var inPath = binding.pathFields().stream()
                .filter(name -> name.startsWith(start))
                .map(name -> name.substring(start.length()))
                .toList();
        if (field != null && inPath.isEmpty()) return ofRequest(of(field, schemas.of(field)));
        var message = field == null ? binding.rpc().getInputType() : field.getMessageType();
        return ofRequest(inBothForms(schemas.without(message, inPath), examples.without(message, inPath)));
    }

    private JsonObject ofRequest(JsonObject content) {
        return new JsonObject()
                .put("description", "At most " + contract.bodyBytesMax() + " bytes, also when gzip is unpacked.")
                .put("content", content);
    }

    /** Returns the content of a message by media type. */
    JsonObject of(Descriptor message) {
        return inBothForms(schemas.of(message), examples.of(message));
    }

    /** Returns the content of a response that consists of one field. */
    JsonObject ofAnswer(FieldDescriptor field) {
        return of(field, schemas.ofAnswer(field));
    }

    /** Only messages have a binary form. */
    private JsonObject of(FieldDescriptor field, JsonObject schema) {
        if (Binding.isMessage(field)) return inBothForms(schema, examples.of(field));
        var json = new JsonObject().put("schema", schema).put("example", examples.of(field));
        return new JsonObject().put("application/json", json);
    }

    /** Both forms have the same schema, because generators for TypeScript join them to one type. */
    private static JsonObject inBothForms(JsonObject schema, Object example) {
        var json = new JsonObject().put("schema", schema).put("example", example);
        return new JsonObject().put("application/json", json).put(BINARY, new JsonObject().put("schema", schema));
    }
}
