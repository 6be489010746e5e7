package dev.parvi.http.openapi;

import static dev.parvi.http.openapi.OutcomePaths.NUMBER;
import static dev.parvi.http.openapi.OutcomePaths.text;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EntityType.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Describes {@code /_batch}. Each rpc has its own call and outcome, which the constant {@code rpc} tells apart, so generated clients get their types. */
record BatchPath(Components components, RequestParameters parameters, Responses responses, Schemas schemas) {
    private static final String ABOUT = """
            Each call has the key, access rule and outcome that it would have alone. It is no transaction. The calls for one entity run in their order, \
            and outcomes are sent as they arrive, one on each line. `Run` only starts its process. The binary form is in `parvi/v1/batch.proto`. \
            A node answers 404 if `parvi.http.batches` does not permit batches.""";

    void addTo(List<EntityType<?, ?>> types, JsonObject paths) {
        var calls = new ArrayList<JsonObject>();
        var outcomes = new ArrayList<JsonObject>();
        for (var type : types)
            for (var method : Stream.concat(type.methods().stream(), type.deletion().stream())
                    .toList()) {
                var rpc = type.name() + "/" + (method.isDeletion() ? ".delete" : method.path());
                calls.add(call(rpc, method));
                outcomes.add(outcome(rpc, method));
            }
        if (calls.isEmpty()) return;
        var request = object(new JsonObject().put("calls", listOf(calls).put("maxItems", 1_000)), "calls");
        var response = object(new JsonObject().put("outcomes", listOf(outcomes)), "outcomes");
        var body = new JsonObject()
                .put("required", true)
                .put(
                        "content",
                        new JsonObject()
                                .put(
                                        "application/json",
                                        new JsonObject()
                                                .put("schema", components.schema("parvi.BatchCalls", () -> request))));
        var operation = new JsonObject()
                .put("operationId", "_batch")
                .put("summary", "Many commands and queries in one request")
                .put("description", ABOUT)
                .put("parameters", List.of(parameters.ofTimeout()))
                .put("requestBody", body)
                .put(
                        "responses",
                        responses.ofBatch(OutcomePaths.response(
                                "One outcome for each call, in any order.",
                                components.schema("parvi.BatchOutcomes", () -> response))));
        paths.put("/_batch", new JsonObject().put("post", operation));
    }

    private JsonObject call(String rpc, Method method) {
        var fields = new JsonObject().put("rpc", constant(rpc)).put("id", string());
        if (!method.isDeletion())
            fields.put("request", schemas.of(method.request().getDescriptorForType()));
        if (method.isQuery()) fields.put("minRevision", revision("As the header Min-Revision."));
        else fields.put("key", text("As the header Idempotency-Key."));
        fields.put("ifRevision", revision("As the header If-Match."))
                .put(
                        "unordered",
                        described(
                                "boolean",
                                "The call neither waits for other calls to its entity, nor holds them back."))
                .put("timeoutMillis", described("integer", "Shortens the Request-Timeout of the batch for this call."))
                .put("traceparent", text("As the header traceparent."));
        return object(fields, "rpc", "id");
    }

    private JsonObject outcome(String rpc, Method method) {
        var own = new JsonObject().put("rpc", constant(rpc));
        if (!method.isDeletion()) own.put("reply", schemas.of(method.reply().getDescriptorForType()));
        return new JsonObject()
                .put("allOf", List.of(components.schema("parvi.BatchOutcome", this::anyOutcome), object(own, "rpc")));
    }

    private JsonObject anyOutcome() {
        var fields = new JsonObject()
                .put("index", described("integer", "The place of the call, from 0."))
                .put("status", described("integer", "The HTTP status that the call would have got alone."))
                .put("problem", responses.problem())
                .put("revision", revision("The revision of the entity."))
                .put("key", text("The idempotency key of a command."))
                .put("query", described("boolean", "The rpc is a query, so a lost attempt has had no effect."))
                .put("replayed", described("boolean", "As the header Idempotency-Replayed."))
                .put("possiblyOutdated", described("boolean", "As the header Possibly-Outdated."))
                .put("processEnded", described("boolean", "As the header Process-Ended."))
                .put("retryAfter", described("integer", "As the header Retry-After."))
                .put("unreadableFields", text("As the header Unreadable-Fields."))
                .put("challenge", text("As the header WWW-Authenticate."));
        return object(fields, "index", "status");
    }

    private static JsonObject listOf(List<JsonObject> kinds) {
        return new JsonObject().put("type", "array").put("items", OutcomePaths.eitherOf(kinds));
    }

    private static JsonObject object(JsonObject properties, String... required) {
        return new JsonObject()
                .put("type", "object")
                .put("properties", properties)
                .put("required", List.of(required));
    }

    private static JsonObject string() {
        return new JsonObject().put("type", "string");
    }

    private static JsonObject constant(String value) {
        return string().put("const", value);
    }

    private static JsonObject revision(String description) {
        return text(description).put("pattern", NUMBER);
    }

    private static JsonObject described(String type, String description) {
        return new JsonObject().put("type", type).put("description", description);
    }
}
