package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.http.openapi.HttpContract.Call;
import dev.parvi.transcoding.Binding;
import dev.parvi.transcoding.HttpRules;
import dev.parvi.transcoding.PathTemplate.Slot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Describes the parameters of a request: the id, headers, and the fields of a query. */
final class RequestParameters {
    /** The maximum nesting of the fields that are described. Requests may set deeper fields in the same way. */
    private static final int LEVELS_MAX = 3;

    private final HttpContract contract;
    private final Components components;
    private final Schemas schemas;
    private final ProtoComments comments;

    RequestParameters(HttpContract contract, Components components, Schemas schemas, ProtoComments comments) {
        this.contract = contract;
        this.components = components;
        this.schemas = schemas;
        this.comments = comments;
    }

    List<JsonObject> of(Call call, Descriptor request) {
        var all = new ArrayList<JsonObject>();
        all.add(components.parameter("id", this::id));
        addHeaders(call, all);
        if (call == Call.QUERY) addFields(request, new Prefix("", ""), Set.of(), new ArrayDeque<>(), all);
        addMinRevision(call, all);
        return all;
    }

    /**
     * Returns the parameters of a custom path.
     *
     * @param names the names of the path variables
     */
    List<JsonObject> of(Call call, Binding binding, List<String> names) {
        var all = new ArrayList<JsonObject>();
        var slots = binding.template().slots();
        for (var i = 0; i < slots.size(); i++) all.add(slot(binding, slots.get(i), names.get(i)));
        addHeaders(call, all);
        var elsewhere = new HashSet<>(binding.pathFields());
        elsewhere.add(binding.body());
        if (binding.hasParameters())
            addFields(binding.rpc().getInputType(), new Prefix("", ""), elsewhere, new ArrayDeque<>(), all);
        addMinRevision(call, all);
        return all;
    }

    /** It comes last, because generated clients take parameters by their position. */
    private void addMinRevision(Call call, List<JsonObject> all) {
        if (call != Call.COMMAND && call != Call.DELETION)
            all.add(header(
                    "Min-Revision",
                    "Accept an outdated reply of at least this revision, `0` for any, rather than wait for a failover.",
                    schema -> schema.put("pattern", "^([0-9]+|(W/)?\"[0-9]+\")$")));
    }

    private JsonObject slot(Binding binding, Slot slot, String name) {
        var variable = slot.variable();
        if (variable != null && variable.fieldPath().equals(binding.idVariable()))
            return name.equals(HttpRules.ID) ? components.parameter("id", this::id) : id().put("name", name);
        var parameter = new JsonObject().put("name", name).put("in", "path").put("required", true);
        if (variable == null) return parameter.put("schema", new JsonObject().put("type", "string"));
        var field = field(binding.rpc().getInputType(), variable.fieldPath());
        var description = comments.of(field.getFullName());
        if (slot.isAlone() && !slot.isRest())
            return parameter.putIfAny("description", description).put("schema", schemas.of(field));
        description += (description.isEmpty() ? "" : " ") + "The field `" + field.getJsonName() + "` is `"
                + binding.template().shape(variable) + "`; this is one of its parts"
                + (slot.isRest() ? ", which may contain slashes." : ".");
        return parameter.put("description", description).put("schema", new JsonObject().put("type", "string"));
    }

    private static FieldDescriptor field(Descriptor message, String path) {
        var dot = path.indexOf('.');
        if (dot < 0) return message.findFieldByName(path);
        var outer = message.findFieldByName(path.substring(0, dot));
        return field(outer.getMessageType(), path.substring(dot + 1));
    }

    private void addHeaders(Call call, List<JsonObject> all) {
        if (call == Call.COMMAND || call == Call.DELETION)
            all.add(header(
                    "Idempotency-Key",
                    "Identifies the command for retries: requests with the same key and body are executed once, and retries return"
                            + " the stored outcome. Quotes around the key are ignored. Default: the server generates a key.",
                    this::keyBounds));
        all.add(header(
                "If-Match",
                "Execute the request only if the entity is at this revision, the `ETag` of an earlier response. `\"0\"`: only if it has no"
                        + " events yet. `*`: at any revision.",
                schema -> schema.put("pattern", "^(\\*|(W/)?\"[0-9]+\")$")));
        if (call == Call.QUERY)
            all.add(header(
                    "If-None-Match",
                    "Return 304 without a body if the entity is still at this revision and the reply is the same.",
                    UnaryOperator.identity()));
        all.add(ofTimeout());
        all.add(header(
                "traceparent",
                "The W3C trace context. It is stored with the events; invalid values are ignored.",
                UnaryOperator.identity()));
    }

    /** Returns the parameters of a request for the events of one entity. */
    List<JsonObject> ofHistory(JsonObject begin, String lastEventId) {
        var all = ofFeed(begin, lastEventId);
        all.add(0, components.parameter("id", this::id));
        return all;
    }

    /** Returns the parameters of a request for the events of all entities of a type. */
    List<JsonObject> ofFeed(JsonObject begin, String lastEventId) {
        var all = new ArrayList<JsonObject>();
        all.add(begin);
        all.add(query("limit", "The maximum number of events on the page.", "integer"));
        all.add(new JsonObject()
                .put("name", "Last-Event-ID")
                .put("in", "header")
                .put("description", lastEventId)
                .put("schema", new JsonObject().put("type", "string")));
        all.add(ofTimeout());
        return all;
    }

    /** Returns the parameters of a request for the outcome of a command. */
    List<JsonObject> ofOutcome() {
        var key = components.parameter(
                "key",
                () -> new JsonObject()
                        .put("name", "key")
                        .put("in", "path")
                        .put("required", true)
                        .put(
                                "description",
                                "The idempotency key of the command, percent-encoded; neither `.` nor `..`.")
                        .put("schema", keyBounds(new JsonObject().put("type", "string")))
                        .put("example", "k1"));
        return List.of(components.parameter("id", this::id), key, ofTimeout());
    }

    /** Returns the parameter for the timeout of the client. */
    JsonObject ofTimeout() {
        return components.parameter("Request-Timeout", this::requestTimeout);
    }

    private JsonObject keyBounds(JsonObject schema) {
        return schema.put("minLength", 1)
                .put("maxLength", contract.keyLengthMax())
                .put("pattern", "^[ -~]+$");
    }

    JsonObject query(String name, String description, String type) {
        return new JsonObject()
                .put("name", name)
                .put("in", "query")
                .put("description", description)
                .put("schema", new JsonObject().put("type", type));
    }

    private JsonObject id() {
        return new JsonObject()
                .put("name", "id")
                .put("in", "path")
                .put("required", true)
                .put(
                        "description",
                        "The id of the entity: 1 to " + contract.idBytesMax()
                                + " bytes of UTF-8, percent-encoded, without control"
                                + " characters, slashes and backslashes, and neither `.` nor `..`.")
                .put(
                        "schema",
                        new JsonObject()
                                .put("type", "string")
                                .put("minLength", 1)
                                .put("maxLength", contract.idBytesMax())
                                .put("pattern", "^[^/\\\\\\u0000-\\u001f\\u007f-\\u009f]+$"))
                .put("example", "alice")
                // Custom paths may use another name for the id.
                .put("x-parvi-id", true);
    }

    private JsonObject requestTimeout() {
        var usual = contract.requestTimeout().toMillis() / 1000.0;
        return new JsonObject()
                .put("name", "Request-Timeout")
                .put("in", "header")
                .put("description", "The timeout of the client in seconds, including all attempts of the server.")
                .put(
                        "schema",
                        new JsonObject()
                                .put("type", "number")
                                .put("exclusiveMinimum", 0)
                                .put("maximum", contract.requestTimeoutMax().toMillis() / 1000.0)
                                .put("default", usual));
    }

    private JsonObject header(String name, String description, UnaryOperator<JsonObject> bounds) {
        return components.parameter(
                name,
                () -> new JsonObject()
                        .put("name", name)
                        .put("in", "header")
                        .put("description", description)
                        .put("schema", bounds.apply(new JsonObject().put("type", "string"))));
    }

    private void addFields(
            Descriptor message, Prefix prefix, Set<String> elsewhere, Deque<Descriptor> outer, List<JsonObject> all) {
        outer.push(message);
        for (var field : message.getFields()) {
            var path = prefix.and(field);
            if (elsewhere.contains(path.fields())) continue;
            if (isParameter(field)) all.add(field(field, path.name()));
            else if (hasFields(field) && outer.size() < LEVELS_MAX && !outer.contains(field.getMessageType()))
                addFields(field.getMessageType(), path, elsewhere, outer, all);
        }
        outer.pop();
    }

    /**
     * The path to a nested field.
     *
     * @param name as in the name of the parameter
     * @param fields as in the {@code .proto} file
     */
    private record Prefix(String name, String fields) {
        Prefix and(FieldDescriptor field) {
            return name.isEmpty()
                    ? new Prefix(field.getJsonName(), field.getName())
                    : new Prefix(name + "." + field.getJsonName(), fields + "." + field.getName());
        }
    }

    private JsonObject field(FieldDescriptor field, String name) {
        var parameter = new JsonObject()
                .put("name", name)
                .put("in", "query")
                .putIfAny("description", comments.of(field.getFullName()))
                .putIf("required", field.isRequired() || name.indexOf('.') < 0 && Constraints.isRequired(field))
                .putIf("deprecated", field.getOptions().getDeprecated())
                .put("schema", schemas.of(field));
        var example = comments.example(field.getFullName());
        return field.isRepeated() ? parameter : parameter.putIfAny("example", example);
    }

    /** Returns whether the field is a single value in text form, or a list of such values. */
    private static boolean isParameter(FieldDescriptor field) {
        if (field.isMapField()) return false;
        return field.getJavaType() != FieldDescriptor.JavaType.MESSAGE || WellKnownTypes.isText(field.getMessageType());
    }

    private static boolean hasFields(FieldDescriptor field) {
        return !field.isRepeated()
                && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && !WellKnownTypes.is(field.getMessageType());
    }

    /** Returns whether the message contains a field, at any depth, that cannot be a query parameter. */
    static boolean needsBody(Descriptor message) {
        return needsBody(message, new ArrayDeque<>());
    }

    private static boolean needsBody(Descriptor message, Deque<Descriptor> outer) {
        if (outer.contains(message)) return false;
        outer.push(message);
        var needs = message.getFields().stream()
                .anyMatch(field ->
                        !isParameter(field) && (!hasFields(field) || needsBody(field.getMessageType(), outer)));
        outer.pop();
        return needs;
    }
}
