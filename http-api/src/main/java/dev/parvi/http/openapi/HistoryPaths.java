package dev.parvi.http.openapi;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EntityType.Method;
import dev.parvi.http.openapi.HttpContract.Call;
import java.util.List;
import java.util.stream.Stream;

/** Describes the paths for the events of one entity and of all entities of a type. */
final class HistoryPaths {
    private static final String OF_ONE = "Events of an entity";
    private static final String ABOUT_ONE =
            "The events after a revision, each once and in order. With `Accept: text/event-stream`, new events follow as"
                    + " server-sent events. Their ids are revisions, so a reconnecting client misses nothing.";
    private static final String STREAM = "text/event-stream";
    private static final String METHOD = "method";
    private static final String EVENT = "event";
    private static final String HIDDEN = "hidden";
    private static final String DELETED = "deleted";
    private static final String EXPIRED = "expired";
    static final String UNREADABLE = "unreadable";

    private final Components components;
    private final RequestParameters parameters;
    private final Responses responses;
    private final Schemas calls;
    private final Schemas events;

    /**
     * @param calls the schemas of requests and replies
     * @param events the schemas of the public parts of events
     */
    HistoryPaths(
            Components components, RequestParameters parameters, Responses responses, Schemas calls, Schemas events) {
        this.components = components;
        this.parameters = parameters;
        this.responses = responses;
        this.calls = calls;
        this.events = events;
    }

    void addTo(EntityType<?, ?> type, JsonObject paths) {
        var ofOne = type.defaultQuery().map(query -> following(type, query)).orElseGet(() -> ofEntity(type));
        var ofAll = operation(
                type,
                "_all_events",
                "Events of all entities of the type",
                "Each event at least once, and those of one entity in order. With `Accept: text/event-stream`, new events follow as"
                        + " server-sent events. Their ids are cursors.",
                parameters.ofFeed(
                        parameters.query(
                                "cursor",
                                "`next` of the previous page, or `now` for new events only. Default: all events.",
                                "string"),
                        "The last id that the client received; overrides `cursor`."),
                responses.with(response(type, stream(List.of(event(type)))), Call.HISTORY));
        paths.put("/" + type.name() + "/{id}/events", new JsonObject().put("get", ofOne));
        paths.put("/" + type.name() + "/events", new JsonObject().put("get", ofAll));
    }

    private JsonObject ofEntity(EntityType<?, ?> type) {
        return operation(
                type,
                "_events",
                OF_ONE,
                ABOUT_ONE,
                parameters.ofHistory(after(), "The last revision that the client received; overrides `after`."),
                responses.with(response(type, stream(List.of(event(type)))), Call.HISTORY));
    }

    /** Describes the path for types with a default query, whose streams can start with a snapshot. */
    private JsonObject following(EntityType<?, ?> type, Method query) {
        var sent = parameters.ofHistory(
                after(), "The last revision that the client received; overrides `after` and `snapshot`.");
        sent.add(
                2,
                parameters.query(
                        "snapshot",
                        "`true`: the stream starts with an event named `snapshot`, which contains the reply of the query `"
                                + query.name()
                                + "` to an empty request, and continues after its revision. For streams only, and not"
                                + " together with `after`.",
                        "boolean"));
        var snapshot = components.schema(type.name() + ".History.Snapshot", () -> snapshot(query));
        return operation(
                type,
                "_events",
                OF_ONE,
                ABOUT_ONE + " A stream can start with a `snapshot`.",
                sent,
                responses.with(response(type, stream(List.of(event(type), snapshot))), Call.FOLLOWING));
    }

    private JsonObject after() {
        return parameters.query("after", "Return the events after this revision; 0 returns all.", "integer");
    }

    /** OpenAPI 3.1 has no keyword for the events of a stream. The keywords of JSON Schema for embedded content are the closest match. */
    private static JsonObject stream(List<JsonObject> data) {
        var one = data.size() == 1 ? data.get(0) : new JsonObject().put("anyOf", data);
        return text("Server-sent events with this JSON as `data`.")
                .put("contentMediaType", STREAM)
                .put("contentSchema", one);
    }

    private JsonObject response(EntityType<?, ?> type, JsonObject stream) {
        var page = components.schema(type.name() + ".History", () -> page(type));
        var content = new JsonObject()
                .put("application/json", new JsonObject().put("schema", page))
                .put(STREAM, new JsonObject().put("schema", stream));
        return new JsonObject()
                .put("description", "The events.")
                .put("headers", responses.ofLookup())
                .put("content", content);
    }

    private static JsonObject operation(
            EntityType<?, ?> type,
            String id,
            String summary,
            String description,
            List<JsonObject> sent,
            JsonObject answers) {
        return new JsonObject()
                .put("operationId", type.name() + id)
                .put("tags", List.of(type.name()))
                .put("summary", summary)
                .put("description", description)
                .put("parameters", sent)
                .put("responses", answers);
    }

    private JsonObject page(EntityType<?, ?> type) {
        var all = new JsonObject().put("type", "array").put("items", event(type));
        var next = text("The value for the next page: `after` for an entity, `cursor` for a type.");
        var more = new JsonObject()
                .put("type", "boolean")
                .put("description", "Present if the page is empty although events may follow.");
        return new JsonObject()
                .put("type", "object")
                .put(
                        "properties",
                        new JsonObject().put("events", all).put("next", next).put("more", more))
                .put("required", List.of("events", "next"));
    }

    private JsonObject event(EntityType<?, ?> type) {
        return components.schema(type.name() + ".History.Event", () -> described(type));
    }

    private JsonObject snapshot(Method query) {
        var properties = new JsonObject()
                .put(
                        "revision",
                        text("The revision of the last event that the snapshot includes.")
                                .put("pattern", "^[0-9]+$"))
                .put("snapshot", calls.of(query.reply().getDescriptorForType()))
                .put(UNREADABLE, unreadable("snapshot"));
        return new JsonObject()
                .put("type", "object")
                .put("description", "The state of an entity at a revision.")
                .put("properties", properties)
                .put("required", List.of("revision", "snapshot"));
    }

    private JsonObject described(EntityType<?, ?> type) {
        var properties = new JsonObject()
                .put("id", text("The entity; only in the events of a type."))
                .put(
                        "revision",
                        text("The number of the event in its entity, starting at 1.")
                                .put("pattern", "^[0-9]+$"))
                .put("time", text("The time at which its command was accepted.").put("format", "date-time"))
                .put(METHOD, text("The command that caused it."))
                .put("traceparent", text("The trace context of the request that caused it, if it was traced."))
                .put(
                        EVENT,
                        events.ofFilled(type.event().getDescriptorForType())
                                .put("description", "The event without its private fields."))
                .put(UNREADABLE, unreadable(EVENT))
                .put(
                        DELETED,
                        flag("True, instead of `event`, if this command deleted the entity with all earlier events."))
                .put(
                        HIDDEN,
                        new JsonObject()
                                .put("type", "boolean")
                                .put(
                                        "description",
                                        "True, instead of `method` and `event`, if the whole event is private."));
        var hasRetention = type.retention().isDeclared();
        if (hasRetention)
            properties
                    .put(EXPIRED, flag("True, instead of `event`, if the idle entity returned to its initial state."))
                    .put(
                            "earlierRemoved",
                            flag(
                                    "True if the event before this one was removed. Start again from a query if you lack it."));
        return new JsonObject()
                .put("type", "object")
                .put("properties", properties)
                .put("required", List.of("revision", "time"))
                .put("dependentRequired", together())
                .put(
                        "dependentSchemas",
                        new JsonObject().put(METHOD, caused(hasRetention)).put(HIDDEN, alone()));
    }

    private static JsonObject together() {
        return new JsonObject().put(EVENT, List.of(METHOD)).put(DELETED, List.of(METHOD));
    }

    /** A command either causes an event or ends the entity. */
    private static JsonObject caused(boolean mayExpire) {
        var kinds = mayExpire ? Stream.of(EVENT, DELETED, EXPIRED) : Stream.of(EVENT, DELETED);
        return new JsonObject().put("oneOf", kinds.map(HistoryPaths::with).toList());
    }

    /** Lists the required field among the properties too, because linters look for it there. */
    private static JsonObject with(String name) {
        return new JsonObject()
                .put("properties", new JsonObject().put(name, new JsonObject()))
                .put("required", List.of(name));
    }

    private static JsonObject alone() {
        var visible = new JsonObject().put("enum", List.of(METHOD, EVENT, DELETED));
        return new JsonObject().put("propertyNames", new JsonObject().put("not", visible));
    }

    private static JsonObject flag(String description) {
        return new JsonObject().put("type", "boolean").put("description", description);
    }

    static JsonObject unreadable(String of) {
        var fault = new JsonObject()
                .put("type", "object")
                .put(
                        "properties",
                        new JsonObject()
                                .put("field", text("The path of the field, such as `items[2].price`."))
                                .put("reason", text("Why it is missing.")))
                .put("required", List.of("field", "reason"));
        return new JsonObject()
                .put("type", "array")
                .put("items", fault)
                .put(
                        "description",
                        "Stored values that are missing from `" + of
                                + "` because JSON cannot express them. Usually absent.");
    }

    private static JsonObject text(String description) {
        return new JsonObject().put("type", "string").put("description", description);
    }
}
