package dev.parvi.http.openapi;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EntityType.Method;
import dev.parvi.http.openapi.HttpContract.Call;
import dev.parvi.protobuf.CacheControl;
import dev.parvi.protobuf.OptionsProto;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.transcoding.Binding;
import dev.parvi.transcoding.HttpRules;
import dev.parvi.transcoding.PathTemplate.Slot;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Creates the OpenAPI document, with one path per method. */
public final class OpenApi {
    private static final String ABOUT = """
            A command (POST, PUT, PATCH or DELETE) may change its entity. A 2xx response means that the change is \
            stored, unless the operation is marked as a note. A query (GET, or POST if its fields do not fit into a URL) changes nothing. Every path supports OPTIONS, and HEAD if it \
            supports GET. Long responses are compressed if the request contains `Accept-Encoding: gzip`.

            Bodies are protobuf's canonical JSON or binary form. In JSON, 64-bit numbers are strings; requests may also \
            contain numbers, and field names as in the `.proto` file. Every error is a problem with a \
            stable `code` and a flag that says whether a retry can succeed.
            """;
    private static final String NOTE =
            "\n\nThis is a note. What it only remembers is not durable: it can be lost, or counted twice after a retry.";
    private static final int VERSION_DIGITS = 12;
    /** A variable in a path. */
    private static final Pattern SLOT = Pattern.compile("\\{([^}]*)}");

    /** The name of the security scheme. */
    private static final String TOKEN = "token";

    private final List<EntityType<?, ?>> types;
    private final HttpContract contract;
    private final ProtoComments comments;
    private final Components components = new Components();
    private final RequestParameters parameters;
    private final Bodies bodies;
    private final Schemas schemas;
    private final Responses responses;
    private final HistoryPaths histories;
    private final OutcomePaths lookups;
    private final ListPaths lists;

    private OpenApi(List<EntityType<?, ?>> types, HttpContract contract) {
        this.types = types;
        this.contract = contract;
        this.comments = new ProtoComments(types);
        this.schemas = Schemas.ofCalls(types, components, comments);
        this.parameters = new RequestParameters(contract, components, schemas, comments);
        this.bodies = new Bodies(contract, schemas, new Examples(comments));
        this.responses = new Responses(contract, components, bodies, comments);
        this.histories =
                new HistoryPaths(components, parameters, responses, schemas, Schemas.ofEvents(components, comments));
        this.lookups = new OutcomePaths(components, parameters, responses, schemas);
        this.lists = new ListPaths(components, parameters, responses, schemas);
    }

    /** Returns the document as JSON in UTF-8. The result depends only on the types and the contract. */
    public static byte[] document(List<EntityType<?, ?>> types, HttpContract contract) {
        return new OpenApi(types, contract).document().toBytes();
    }

    private JsonObject document() {
        var paths = new JsonObject();
        types.forEach(type -> addPaths(type, paths));
        types.forEach(type -> addChosenPaths(type, paths));
        if (!types.isEmpty()) lists.addLive(paths);
        new BatchPath(components, parameters, responses, schemas).addTo(types, paths);
        var tags = types.stream().map(this::tag).toList();
        var shared = components.toJson();
        if (contract.isClosed())
            shared.object("securitySchemes")
                    .put(TOKEN, new JsonObject().put("type", "http").put("scheme", "bearer"));
        var content = new JsonObject().put("paths", paths).put("tags", tags).put("components", shared);
        return new JsonObject()
                .put("openapi", "3.1.0")
                .put(
                        "info",
                        new JsonObject()
                                .put("title", contract.title())
                                .put("description", ABOUT)
                                .put("version", digest(content.toBytes()).substring(0, VERSION_DIGITS)))
                .put("servers", List.of(new JsonObject().put("url", "/")))
                // An empty list means that there is no authentication. A missing field could also mean that it is not
                // described.
                .put("security", contract.isClosed() ? List.of(bearer()) : List.of())
                .put("tags", tags)
                .put("paths", paths)
                .putIfAny("components", shared);
    }

    /** Returns the requirement of a token. */
    private static JsonObject bearer() {
        return new JsonObject().put(TOKEN, List.of());
    }

    /** The version is a digest of the document, so it changes exactly when the document does. */
    static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    private JsonObject tag(EntityType<?, ?> type) {
        var description = comments.of(type.service().getFullName());
        return new JsonObject()
                .put("name", type.name())
                .put("description", description.isEmpty() ? type.service().getFullName() : description);
    }

    private void addPaths(EntityType<?, ?> type, JsonObject paths) {
        var whole = "/" + type.name() + "/{id}";
        var entity = new JsonObject();
        type.defaultQuery()
                .filter(query -> bindings(type, query).isEmpty())
                .ifPresent(query -> entity.put(
                        "get",
                        operation(type, query, Call.QUERY, type.name())
                                .put("summary", summary(type, query) + " (short path)")));
        type.deletion().ifPresent(deletion -> entity.put("delete", deletion(type, deletion)));
        paths.putIfAny(whole, entity);
        for (var method : type.methods()) {
            if (!bindings(type, method).isEmpty()) continue;
            var id = type.name() + "_" + method.path();
            var path = new JsonObject();
            if (method.isQuery())
                path.put("get", operation(type, method, Call.QUERY, id))
                        .put(
                                "post",
                                operation(type, method, Call.POSTED_QUERY, id + "_post")
                                        .put("summary", summary(type, method) + " (request in the body)"));
            else path.put("post", operation(type, method, Call.COMMAND, id));
            paths.put(whole + "/" + method.path(), path);
        }
        histories.addTo(type, paths);
        lookups.addTo(type, paths);
        lists.addTo(type, paths);
    }

    private static List<Binding> bindings(EntityType<?, ?> type, Method method) {
        var rpc = type.service().findMethodByName(method.name());
        return HttpRules.of(rpc, type.idVariable(), method.isQuery()).bindings();
    }

    /** The first binding gets the operation id that the default path would have; the others are numbered. */
    private void addChosenPaths(EntityType<?, ?> type, JsonObject paths) {
        for (var method : type.methods()) {
            var number = 1;
            for (var binding : bindings(type, method)) {
                var id = type.name() + "_" + method.path() + (number == 1 ? "" : "_" + number);
                addChosenPath(type, method, binding, id, paths);
                number++;
            }
        }
    }

    /** Paths that differ only in the names of their variables are merged. */
    private void addChosenPath(EntityType<?, ?> type, Method method, Binding binding, String id, JsonObject paths) {
        var names = binding.template().slots().stream().map(Slot::name).toList();
        var own = binding.template().named(names);
        var path = paths.names().stream()
                .filter(other -> shape(other).equals(shape(own)))
                .findFirst()
                .orElse(own);
        var call = !method.isQuery() ? Call.COMMAND : binding.method().equals("GET") ? Call.QUERY : Call.POSTED_QUERY;
        var request = method.request().getDescriptorForType();
        var operation = operation(
                type, method, id, isPostedElsewhere(type, method, call) && RequestParameters.needsBody(request));
        operation.put("parameters", parameters.of(call, binding, namesIn(path)));
        if (binding.hasBody()) operation.put("requestBody", bodies.ofRequest(binding));
        var caching = caching(type, method, call);
        var field = binding.responseField();
        operation.put(
                "responses",
                field == null
                        ? responses.of(call, method.reply().getDescriptorForType(), caching)
                        : responses.of(call, field, caching));
        paths.object(path).put(binding.method().toLowerCase(Locale.ROOT), withWaiting(type, method, operation));
    }

    private JsonObject withWaiting(EntityType<?, ?> type, Method method, JsonObject operation) {
        if (type.isRun(method)) operation.object("responses").put("202", responses.stillRunning());
        if (method.name().equals(ProcessService.GET))
            ProcessService.statusOf(type.service())
                    .ifPresent(status -> operation.put("x-custom-status", schemas.of(status)));
        return operation;
    }

    /** Returns whether a query that is available with GET is also available with POST. */
    private static boolean isPostedElsewhere(EntityType<?, ?> type, Method method, Call call) {
        return call == Call.QUERY && bindings(type, method).stream().anyMatch(Binding::hasBody);
    }

    private static String shape(String path) {
        return SLOT.matcher(path).replaceAll("{}");
    }

    private static List<String> namesIn(String path) {
        return SLOT.matcher(path).results().map(slot -> slot.group(1)).toList();
    }

    private static String caching(EntityType<?, ?> type, Method method, Call call) {
        var rpc = type.service().findMethodByName(method.name());
        return call == Call.QUERY ? CacheControl.of(rpc) : CacheControl.OF_A_COMMAND;
    }

    /** Type and method names are in kebab-case, so an underscore between them keeps the ids unique. */
    private JsonObject operation(EntityType<?, ?> type, Method method, Call call, String id) {
        var request = method.request().getDescriptorForType();
        var operation = operation(type, method, id, call == Call.QUERY && RequestParameters.needsBody(request))
                .put("parameters", parameters.of(call, request));
        if (call != Call.QUERY) operation.put("requestBody", bodies.ofRequest(request));
        return withWaiting(
                type,
                method,
                operation.put(
                        "responses",
                        responses.of(call, method.reply().getDescriptorForType(), caching(type, method, call))));
    }

    /** Returns the fields that all operations of the method share. */
    private JsonObject operation(EntityType<?, ?> type, Method method, String id, boolean isMore) {
        var rpc = type.service().findMethodByName(method.name());

        var operation = new JsonObject();
        // The rule "true" permits callers without a token.
        if (contract.isClosed()
                && rpc.getOptions().getExtension(OptionsProto.allow).strip().equals("true"))
            operation.put("security", List.of());
        return operation
                .put("operationId", id)
                .put("tags", List.of(type.name()))
                .put("summary", summary(type, method))
                .putIfAny(
                        "description",
                        (description(rpc.getFullName(), isMore) + (type.isNote(method) ? NOTE : "")).strip())
                .putIf("x-note", type.isNote(method))
                .putIf(
                        "deprecated",
                        rpc.getOptions().getDeprecated()
                                || type.service().getOptions().getDeprecated());
    }

    private String summary(EntityType<?, ?> type, Method method) {
        var comment = comments.firstSentence(
                type.service().findMethodByName(method.name()).getFullName());
        return comment.isEmpty() ? method.name() : comment;
    }

    private JsonObject deletion(EntityType<?, ?> type, Method deletion) {
        return new JsonObject()
                .put("operationId", type.name() + "_delete_entity")
                .put("tags", List.of(type.name()))
                .put("summary", "Deletes the entity permanently")
                .put(
                        "description",
                        "Removes its events, snapshots and outcomes. All later requests for this id are"
                                + " rejected with the problem `deleted`; the id cannot be used again.")
                .put(
                        "parameters",
                        parameters.of(Call.DELETION, deletion.request().getDescriptorForType()))
                .put("responses", responses.ofDeletion());
    }

    private String description(String rpc, boolean isMore) {
        var comment = comments.ifMoreThanASentence(rpc);
        if (!isMore) return comment;
        return (comment.isEmpty() ? "" : comment + "\n\n")
                + "A URL cannot contain some fields, such as maps and lists of messages: POST the query to send them.";
    }
}
