package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.core.lists.ListFilter.Operator;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EntityType.Method;
import dev.parvi.http.openapi.HttpContract.Call;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the path for lists of entities, with the conditions that the indexes of the type allow. */
final class ListPaths {
    private static final String ARRAY = "array";

    private final Components components;
    private final RequestParameters parameters;
    private final Responses responses;
    private final Schemas schemas;

    ListPaths(Components components, RequestParameters parameters, Responses responses, Schemas schemas) {
        this.components = components;
        this.parameters = parameters;
        this.responses = responses;
        this.schemas = schemas;
    }

    void addTo(EntityType<?, ?> type, JsonObject paths) {
        var page = components.schema(type.name() + ".Entities", () -> page(type));
        var operation = OutcomePaths.operation(type, "_list_ids", "Entities of the type")
                .put("description", description(type))
                .put("parameters", parameters(type))
                .put(
                        "responses",
                        responses.with(
                                OutcomePaths.response("A page of entities.", page)
                                        .put("headers", responses.ofLookup()),
                                Call.HISTORY));
        // The console builds its filters from them.
        if (!type.indexes().isEmpty())
            operation.put(
                    "x-parvi-indexes",
                    type.indexes().stream().map(ListPaths::jsonNames).toList());
        paths.put("/" + type.name(), new JsonObject().put("get", operation));
        if (!type.indexes().isEmpty()) paths.put("/_totals/" + type.name(), new JsonObject().put("get", totals(type)));
    }

    private JsonObject totals(EntityType<?, ?> type) {
        var all = new ArrayList<JsonObject>();
        fieldsOf(type).forEach(field -> addConditions(field, all));
        all.add(parameters.query("sum", "The numeric fields that are added, with commas.", "string"));
        all.add(choice(
                "groupBy",
                "The field whose values get totals of their own.",
                fieldsOf(type).stream().map(ListIndex.Field::jsonName).toList()));
        all.add(parameters.ofTimeout());
        var totals = components.schema(
                "parvi.Totals",
                () -> total(
                        "groups",
                        new JsonObject()
                                .put("type", ARRAY)
                                .put("items", total("value", OutcomePaths.text("Missing if the field is not set.")))));
        return OutcomePaths.operation(type, "_totals", "Totals of the type")
                .put(
                        "description",
                        "Counts and adds the entities of a list. One index must have all fields of the request.")
                .put("parameters", all)
                .put(
                        "responses",
                        responses.with(
                                OutcomePaths.response("The exact totals.", totals)
                                        .put("headers", responses.ofLookup()),
                                Call.HISTORY));
    }

    private static JsonObject total(String name, JsonObject schema) {
        var sums = new JsonObject()
                .put("type", "object")
                .put("additionalProperties", OutcomePaths.text("A decimal number."));
        return new JsonObject()
                .put("type", "object")
                .put(
                        "properties",
                        new JsonObject()
                                .put("count", new JsonObject().put("type", "integer"))
                                .put("sum", sums)
                                .put(name, schema))
                .put("required", List.of("count"));
    }

    private static List<ListIndex.Field> fieldsOf(EntityType<?, ?> type) {
        return type.indexes().stream()
                .flatMap(index -> index.fields().stream())
                .distinct()
                .toList();
    }

    /** Adds the path of live values. It has no other form than a stream, so that generators write a function for one. */
    void addLive(JsonObject paths) {
        var watch = parameter(
                        "watch",
                        "The paths of queries, lists or totals, with their parameters.",
                        new JsonObject().put("type", ARRAY).put("items", new JsonObject().put("type", "string")))
                .put("required", true);
        var update = components.schema(
                "parvi.LiveUpdate",
                () -> new JsonObject()
                        .put("type", "object")
                        .put(
                                "properties",
                                new JsonObject()
                                        .put("watch", OutcomePaths.text("The path, as it was sent."))
                                        .put(
                                                "revision",
                                                OutcomePaths.text("That of the entity.")
                                                        .put("pattern", OutcomePaths.NUMBER))
                                        .put(
                                                "value",
                                                new JsonObject()
                                                        .put("description", "What a request for the path gets."))
                                        .put(
                                                "problem",
                                                responses.problem().put("description", "Why there is no `value`.")))
                        .put("required", List.of("watch")));
        var stream = new JsonObject()
                .put("description", "Server-sent events with this JSON as `data`.")
                .put("headers", responses.ofLookup())
                .put("content", new JsonObject().put("text/event-stream", new JsonObject().put("schema", update)));
        paths.put(
                "/_live",
                new JsonObject()
                        .put(
                                "get",
                                new JsonObject()
                                        .put("operationId", "_live")
                                        .put("summary", "Live values")
                                        .put(
                                                "description",
                                                "The current value of each path, and then each new one. Connect again when the stream ends.")
                                        .put("parameters", List.of(watch))
                                        .put("responses", responses.with(stream, Call.HISTORY))));
    }

    private static String jsonNames(ListIndex index) {
        return index.fields().stream().map(ListIndex.Field::jsonName).collect(Collectors.joining(", "));
    }

    private static String description(EntityType<?, ?> type) {
        var byId =
                "The order depends on the store. The pages contain every entity that existed at the first request once, and may"
                        + " contain newer ones. A page can be shorter than requested, or empty, although more pages follow.";
        if (type.indexes().isEmpty()) return byId;
        var indexes = type.indexes().stream().map(index -> "- `" + index + "`").collect(Collectors.joining("\n"));
        return byId
                + "\n\nWith conditions on fields or `orderBy`, the list takes every acknowledged command into account."
                + " It needs an index that starts with the fields that have a value, followed by the field that has a range"
                + " or determines the order:\n" + indexes;
    }

    private List<JsonObject> parameters(EntityType<?, ?> type) {
        var all = new ArrayList<JsonObject>();
        all.add(parameters.query("prefix", "The prefix of the ids. Not together with conditions on fields.", "string"));
        var fields = fieldsOf(type);
        fields.forEach(field -> addConditions(field, all));
        var orders = fields.stream()
                .filter(field -> !field.isRepeated())
                .flatMap(field -> Stream.of(field.jsonName(), "-" + field.jsonName()))
                .toList();
        if (!orders.isEmpty())
            all.add(choice(
                    "orderBy", "The field that determines the order; with a minus, the greatest is first.", orders));
        var queries = queries(type).map(Method::path).toList();
        if (!queries.isEmpty()) all.add(choice("with", "The query whose reply each entity has.", queries));
        all.add(parameters.query(
                "cursor",
                "`next` of the previous page with the same other parameters. Default: the first page.",
                "string"));
        all.add(parameters.query("limit", "The maximum number of entities on the page.", "integer"));
        all.add(parameters.ofTimeout());
        return all;
    }

    private void addConditions(ListIndex.Field field, List<JsonObject> all) {
        var value = schemas.single(field.last());
        var isText = field.last().getJavaType() == FieldDescriptor.JavaType.STRING;
        for (var operator : Operator.values()) {
            if (operator == Operator.EQUAL)
                all.add(parameter(
                        field.jsonName(),
                        "One of these values.",
                        new JsonObject().put("type", ARRAY).put("items", value)));
            else if (!field.isRepeated() && (isText || operator != Operator.STARTS_WITH))
                all.add(parameter(field.jsonName() + "." + operator.word(), "The start or end of a range.", value));
        }
    }

    private static JsonObject choice(String name, String description, List<String> values) {
        return parameter(
                name, description, new JsonObject().put("type", "string").put("enum", values));
    }

    private static JsonObject parameter(String name, String description, JsonObject schema) {
        return new JsonObject()
                .put("name", name)
                .put("in", "query")
                .put("description", description)
                .put("schema", schema);
    }

    private static Stream<Method> queries(EntityType<?, ?> type) {
        return type.methods().stream().filter(Method::isQuery);
    }

    private JsonObject page(EntityType<?, ?> type) {
        var entities = new JsonObject().put("type", ARRAY).put("items", entity(type));
        return new JsonObject()
                .put("type", "object")
                .put(
                        "properties",
                        new JsonObject()
                                .put("entities", entities)
                                .put(
                                        "next",
                                        OutcomePaths.text("The `cursor` of the next page. Missing on the last page.")))
                .put("required", List.of("entities"));
    }

    private JsonObject entity(EntityType<?, ?> type) {
        var properties = new JsonObject()
                .put("id", OutcomePaths.text("The entity."))
                .put(
                        "revision",
                        OutcomePaths.text("The revision at the time of the request.")
                                .put("pattern", OutcomePaths.NUMBER));
        var replies = queries(type)
                .map(query -> query.reply().getDescriptorForType())
                .distinct()
                .map(schemas::of)
                .toList();
        if (!replies.isEmpty())
            properties
                    .put(
                            "reply",
                            OutcomePaths.eitherOf(replies)
                                    .put("description", "The reply to the query that `with` names."))
                    .put(HistoryPaths.UNREADABLE, HistoryPaths.unreadable("reply"))
                    .put("problem", responses.problem().put("description", "Why there is no `reply`."));
        return new JsonObject()
                .put("type", "object")
                .put("properties", properties)
                .put("required", List.of("id", "revision"));
    }
}
