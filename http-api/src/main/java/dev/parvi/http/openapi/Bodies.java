package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.transcoding.Binding;

/** Describes a message as a request or response body. It leaves out the binary form, with which generators lose the types of the JSON. */
final class Bodies {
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
        var message = binding.rpc().getInputType();
        var field = binding.bodyField();
        if (field != null) return ofRequest(json(schemas.of(field), examples.of(field)));
        var inPath = binding.pathFields();
        return ofRequest(json(schemas.without(message, inPath), examples.without(message, inPath)));
    }

    private JsonObject ofRequest(JsonObject content) {
        return new JsonObject()
                .put("description", "At most " + contract.bodyBytesMax() + " bytes, without Content-Encoding.")
                .put("content", content);
    }

    /** Returns the content of a message by media type. */
    JsonObject of(Descriptor message) {
        return json(schemas.of(message), examples.of(message));
    }

    /** Returns the content of a response that consists of one field. */
    JsonObject ofAnswer(FieldDescriptor field) {
        return json(schemas.ofAnswer(field), examples.of(field));
    }

    private static JsonObject json(JsonObject schema, Object example) {
        var json = new JsonObject().put("schema", schema).put("example", example);
        return new JsonObject().put("application/json", json);
    }
}
