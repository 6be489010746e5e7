package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.http.openapi.HttpContract.Call;
import dev.parvi.http.openapi.HttpContract.Problem;
import dev.parvi.protobuf.CacheControl;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the responses of a call: the reply, 304, and each problem. */
final class Responses {
    private static final String PROBLEM = "parvi.http.Problem";

    private static final int NOT_SERVING = 503;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int OUTCOME_UNKNOWN = 504;

    private final HttpContract contract;
    private final Components components;
    private final Bodies bodies;
    private final ProtoComments comments;

    Responses(HttpContract contract, Components components, Bodies bodies, ProtoComments comments) {
        this.contract = contract;
        this.components = components;
        this.bodies = bodies;
        this.comments = comments;
    }

    JsonObject of(Call call, Descriptor reply, String caching) {
        return of(call, comments.firstSentence(reply.getFullName()), bodies.of(reply), caching);
    }

    /** Returns the responses if the response body is one field of the reply. */
    JsonObject of(Call call, FieldDescriptor field, String caching) {
        return of(call, comments.firstSentence(field.getFullName()), bodies.ofAnswer(field), caching);
    }

    private JsonObject of(Call call, String description, JsonObject content, String caching) {
        var success = new JsonObject()
                .put("description", description.isEmpty() ? "The reply." : description)
                .put("headers", headers(call, caching))
                .put("content", content);
        var responses = new JsonObject().put("200", success);
        if (call == Call.QUERY) responses.put("304", notModified(caching));
        return addProblems(responses, call);
    }

    JsonObject stillRunning() {
        var location = header("Location", "The path at which the process can be read.", text());
        return new JsonObject()
                .put(
                        "description",
                        "The process has started and still runs. Repeat the request to wait for its result.")
                .put("headers", new JsonObject().put("Location", location).put("Idempotency-Key", key()));
    }

    JsonObject ofDeletion() {
        var success = new JsonObject()
                .put("description", "The entity is deleted.")
                .put("headers", headers(Call.DELETION, CacheControl.OF_A_COMMAND));
        return addProblems(new JsonObject().put("204", success), Call.DELETION);
    }

    JsonObject ofBatch(JsonObject success) {
        var headers = new JsonObject().put("Cache-Control", caching(CacheControl.OF_A_COMMAND));
        return with(success.put("headers", headers), Call.BATCH);
    }

    /** Returns the successful response and the problems. */
    JsonObject with(JsonObject success, Call call) {
        return addProblems(new JsonObject().put("200", success), call);
    }

    private JsonObject addProblems(JsonObject responses, Call call) {
        var byStatus = contract.problems().stream()
                .filter(problem -> problem.sentBy().contains(call))
                .collect(Collectors.groupingBy(Problem::status, TreeMap::new, Collectors.toList()));
        byStatus.keySet()
                .forEach(status -> responses.put(
                        String.valueOf(status), components.response("Problem" + status, () -> problems(status))));
        return responses;
    }

    private JsonObject headers(Call call, String caching) {
        var isAsked = call == Call.QUERY && caching.equals(CacheControl.OF_A_QUERY);
        var headers = new JsonObject()
                .put("ETag", revision())
                .put("Cache-Control", isAsked ? cachingOfQuery() : caching(caching));
        if (call == Call.COMMAND || call == Call.DELETION)
            headers.put("Idempotency-Key", key()).put("Idempotency-Replayed", replayed());
        else
            headers.put(
                    "Possibly-Outdated",
                    header(
                            "Possibly-Outdated",
                            "Present if the reply may lack acknowledged commands, which only `Min-Revision` permits.",
                            text().put("const", "true")));
        return headers;
    }

    private JsonObject notModified(String caching) {
        return new JsonObject()
                .put("description", "The entity is still at the revision in If-None-Match, and the reply is the same.")
                .put("headers", new JsonObject().put("ETag", revision()).put("Cache-Control", caching(caching)));
    }

    /** Returns the headers of responses that are read from the store. Caches must revalidate them. */
    JsonObject ofLookup() {
        return new JsonObject().put("Cache-Control", caching("no-cache"));
    }

    /** Returns the header of a query without caching rules of its author. */
    private JsonObject cachingOfQuery() {
        var values = List.of(CacheControl.OF_A_QUERY, CacheControl.OF_A_COMMAND);
        return header(
                "Cache-Control.of-a-query",
                "no-store if the reply depends on the time or the caller, so that it can change at the same revision.",
                text().put("enum", values));
    }

    private JsonObject caching(String value) {
        return components.header(
                "Cache-Control." + value.replaceAll("[^a-z0-9-]+", "."),
                () -> new JsonObject()
                        .put("description", "The caching rules of the response.")
                        .put("schema", text().put("const", value)));
    }

    JsonObject revision() {
        var schema = text().put("pattern", "^\"[0-9]+\"$");
        return header("ETag", "The revision of the entity in quotes, which is the number of its events.", schema);
    }

    private JsonObject key() {
        return header(
                "Idempotency-Key", "The key of this command, from the client or generated by the server.", text());
    }

    private JsonObject replayed() {
        return header(
                "Idempotency-Replayed",
                "Present if this command was executed before; the reply is the stored one.",
                text().put("const", "true"));
    }

    private JsonObject retryAfter() {
        return header("Retry-After", "The number of seconds to wait.", new JsonObject().put("type", "integer"));
    }

    private JsonObject header(String name, String description, JsonObject schema) {
        return components.header(
                name, () -> new JsonObject().put("description", description).put("schema", schema));
    }

    private static JsonObject text() {
        return new JsonObject().put("type", "string");
    }

    private JsonObject problems(int status) {
        var kinds = contract.problems().stream()
                .filter(kind -> kind.status() == status && !kind.sentBy().isEmpty())
                .toList();
        var description = kinds.stream()
                .map(kind -> "- `" + kind.code() + "`: " + kind.title()
                        + (kind.isRetryable() ? ". Retry the request" : "") + ".")
                .collect(Collectors.joining("\n"));
        var headers = new JsonObject().put("Cache-Control", caching(CacheControl.OF_A_COMMAND));
        if (kinds.stream().anyMatch(Problem::isOutcome)) headers.put("Idempotency-Key", key());
        if (status == NOT_SERVING || status == TOO_MANY_REQUESTS) headers.put("Retry-After", retryAfter());
        var media = new JsonObject().put("schema", problem()).put("example", example(kinds.get(0)));
        return new JsonObject()
                .put("description", description)
                .put("headers", headers)
                .put("content", new JsonObject().put("application/problem+json", media));
    }

    private static JsonObject example(Problem kind) {
        var example = new JsonObject()
                .put("type", kind.uri())
                .put("title", kind.title())
                .put("status", kind.status())
                .put("code", kind.code())
                .put("detail", "What is wrong with this request.")
                .put("retryable", kind.isRetryable());
        var isKeyed = kind.status() == NOT_SERVING || kind.status() == OUTCOME_UNKNOWN;
        return isKeyed ? example.put("key", "k1") : example;
    }

    /** Returns the schema of a problem. */
    JsonObject problem() {
        return components.schema(
                PROBLEM,
                () -> new JsonObject()
                        .put("type", "object")
                        .put("description", "An error as defined by RFC 9457.")
                        .put("properties", properties())
                        .put("required", List.of("type", "title", "status", "code", "detail", "retryable")));
    }

    private JsonObject properties() {
        var codes = contract.problems().stream().map(Problem::code).toList();
        var field = new JsonObject()
                .put("type", "object")
                .put(
                        "properties",
                        new JsonObject()
                                .put(
                                        "field",
                                        text().put(
                                                        "description",
                                                        "The path of the field; empty if the rule applies to the whole message."))
                                .put(
                                        "rule",
                                        text().put("description", "The id of the violated protovalidate rule, if any."))
                                .put("message", text()))
                .put("required", List.of("field", "message"));
        return new JsonObject()
                .put("type", text().put("description", "The code as a URI, which is an identifier and not a link."))
                .put("title", text())
                .put("status", new JsonObject().put("type", "integer"))
                .put(
                        "code",
                        text().put("description", "The error code for programs.")
                                .put("enum", codes))
                .put("detail", text().put("description", "What is wrong with this request."))
                .put(
                        "fields",
                        new JsonObject()
                                .put("type", "array")
                                .put("description", "The invalid fields, parameters or headers.")
                                .put("items", field))
                .put(
                        "retryable",
                        new JsonObject()
                                .put("type", "boolean")
                                .put("description", "True if a retry can succeed. Use the same key."))
                .put("key", text().put("description", "The idempotency key for a retry."))
                .put("outcome", text().put("description", "The path of the command's outcome."));
    }
}
