package dev.parvi.http.routes;

import static dev.parvi.protobuf.ReservedPaths.COMMANDS;
import static dev.parvi.protobuf.ReservedPaths.EVENTS;

import com.google.protobuf.Descriptors.Descriptor;
import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.exchange.RequestPath;
import dev.parvi.http.json.MessageShape;
import dev.parvi.http.json.Text;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.protobuf.ReservedPaths;
import dev.parvi.transcoding.BadPath;
import dev.parvi.transcoding.PathTemplate;
import dev.parvi.transcoding.PathTree;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.Uri;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests. One tree contains the standard paths of all entity types, the documentation pages, and the custom paths of entity
 * authors. The most specific path wins, unless the header {@code Parvi-Path} has the meant path with another value, such as {@code *}, in place of the id.
 *
 * <p>The tree also contains the standard paths under {@code OPTIONS}. These entries explain the problem if the HTTP method of a request is
 * not allowed.
 */
public final class Routes {
    public static final String LIVE_PATH = "/_live";

    /** Each value has its own rule. */
    public static final OtherRequest LIVE = new OtherRequest("watch live values", AccessRule.OPEN, Allow.QUERY);

    public static final String BATCH_PATH = "/_batch";
    /** The rpc of a deletion in a batch, after the type. No path of an rpc has a dot. */
    public static final String DELETION = ".delete";

    private static final String PATH_HEADER = "parvi-path";
    private static final String ANY_METHOD = "OPTIONS";

    private final PathTree<Route> tree = new PathTree<>();
    private final Map<String, TypeRoutes> types = new LinkedHashMap<>();

    /** By type and id, the path that a path of that entity would equal. */
    private final Map<String, Map<String, Route>> reserved = new HashMap<>();

    private final HttpSettings.Limits limits;
    private final boolean hasChosen;
    /** By the type and the standard path of the rpc. */
    private final Map<String, MethodRoute> rpcs = new HashMap<>();

    /** By the method and the template of a standard path, such as {@code GET /account/{id}}. */
    private final Map<String, MethodRoute> operations = new HashMap<>();

    private final OtherRequest batch;

    /**
     * Builds the tree. Throws an exception if two types have the same name, two methods have the same path, or one of them uses a reserved
     * word or path.
     */
    public Routes(List<EntityType<?, ?>> entityTypes, HttpSettings.Limits limits) {
        this.limits = limits;
        var shapes = new IdentityHashMap<Descriptor, MessageShape>();
        for (var type : entityTypes) {
            if (ReservedPaths.TYPES.contains(type.name()))
                throw new IllegalArgumentException("entity type " + type + " uses a reserved path; rename it");
            if (types.put(type.name(), TypeRoutes.of(type, shapes, limits.ruleElementsMax())) != null)
                throw new IllegalArgumentException("two entity types are named " + type);
        }
        hasChosen = types.values().stream().anyMatch(type -> !type.chosen().isEmpty());
        for (var page : List.of("/docs/**", "/openapi.json")) addStandard(Allow.READ, page, (request, found) -> null);
        addStandard(Allow.QUERY, LIVE_PATH, (request, found) -> LIVE);
        types.forEach((name, type) -> {
            type.routes().forEach(route -> rpcs.put(name + "/" + route.method().path(), route));
            if (type.deletion() != null) rpcs.put(name + "/" + DELETION, type.deletion());
            addOperationsOf(type);
        });
        // Each call has its own rule. If no rule permits anonymous callers, they are refused before the body is read.
        var isOpen = rpcs.values().stream().anyMatch(route -> route.access().isForEverybody());
        batch = new OtherRequest("send a batch", isOpen ? AccessRule.OPEN : AccessRule.SIGNED_IN, Allow.COMMAND);
        addStandard(Allow.COMMAND, BATCH_PATH, (request, found) -> this.batch());
        addStandard(Allow.NOTHING, "/_totals/*", (request, found) -> {
            throw unknownType(request.uri().path().tail().tail());
        });
        types.values().forEach(this::addPathsOf);
        types.values().forEach(type -> type.chosen().forEach(this::addChosen));
        types.forEach((name, type) -> reserved.put(name, reservedIdsOf(type)));
    }

    /** {@code Run} is left out, because it waits for its process only outside a batch. */
    private void addOperationsOf(TypeRoutes type) {
        var whole = " /" + type.type().name() + "/{id}";
        if (type.defaultQuery() != null) operations.put("GET" + whole, type.defaultQuery());
        if (type.deletion() != null) operations.put("DELETE" + whole, type.deletion());
        type.methods().forEach((name, route) -> {
            if (route.method().isQuery()) operations.put("GET" + whole + "/" + name, route);
            if (!type.type().isRun(route.method())) operations.put("POST" + whole + "/" + name, route);
        });
    }

    private Map<String, Route> reservedIdsOf(TypeRoutes type) {
        var ids = new HashMap<String, Route>();
        if (type.defaultQuery() != null) {
            var whole = PathTemplate.of("/" + type.type().name() + "/{id}");
            ids.putAll(tree.lostValues("GET", whole, whole.variables().get(0)));
        }
        for (var chosen : type.chosen()) {
            var binding = chosen.binding();
            var id = Objects.requireNonNull(binding.template().variable(binding.idVariable()));
            ids.putAll(tree.lostValues(binding.method(), binding.template(), id));
        }
        return ids;
    }

    /** Returns the path that takes requests which are meant for this entity, or null if there is none. */
    public @Nullable String pathTaking(EntityType<?, ?> type, String id) {
        var route = reserved.getOrDefault(type.name(), Map.of()).get(id);
        return route == null ? null : route.description();
    }

    /** Returns whether the request says which path it means. */
    public static boolean namesPath(HttpRequest request) {
        return request.getHeader(PATH_HEADER).isPresent();
    }

    private void addPathsOf(TypeRoutes type) {
        var path = "/" + type.type().name();
        addStandard(Allow.READ, path, (request, found) -> new LookupRequest(LookupKind.ENTITIES, type, "", ""));
        addStandard(
                Allow.READ, "/_totals" + path, (request, found) -> new LookupRequest(LookupKind.TOTALS, type, "", ""));
        var ofFeed = Allow.READ.or(type.allow());
        var deletion = type.deletion();
        addStandard(
                ofFeed,
                path + "/" + EVENTS,
                (request, found) -> deletion == null || Allow.isRead(request)
                        ? new LookupRequest(LookupKind.EVENTS, type, "", "")
                        : Target.ofWhole(EVENTS, deletion, ofFeed));
        addStandard(
                Allow.READ,
                path + "/*/" + EVENTS,
                (request, found) -> new LookupRequest(LookupKind.EVENTS, type, id(request), ""));
        addStandard(
                Allow.READ,
                path + "/*/" + COMMANDS + "/*",
                (request, found) -> new LookupRequest(LookupKind.OUTCOME, type, id(request), key(request)));
        addStandard(type.allow(), path + "/*", (request, found) -> whole(type, id(request), request));
        type.methods()
                .forEach((name, route) -> addStandard(
                        route.allow(), path + "/*/" + name, (request, found) -> Target.of(id(request), route)));
        addStandard(Allow.NOTHING, path + "/*/*", (request, found) -> {
            id(request);
            throw type.unknownMethod(segment(2, request));
        });
        addStandard(Allow.NOTHING, path + "/**", (request, found) -> {
            throw RequestPath.tooDeep();
        });
    }

    private static Target whole(TypeRoutes type, String id, HttpRequest request) {
        var deletion = Allow.isDelete(request) || Allow.isAsked(request) ? type.deletion() : null;
        return Target.ofWhole(id, deletion == null ? type.read() : deletion, type.allow());
    }

    private String id(HttpRequest request) {
        return RequestPath.requireId(segment(1, request), limits);
    }

    private String key(HttpRequest request) {
        return RequestPath.requireKey(segment(3, request), limits);
    }

    private static String segment(int index, HttpRequest request) {
        return RequestPath.segments(request).get(index);
    }

    private void addStandard(Allow allow, String path, Resolver resolver) {
        var description =
                path.endsWith("**") ? path : path.replaceFirst("\\*", "{id}").replace("*", "{key}");
        var template = PathTemplate.of(path);
        for (var method : allow.routed())
            tree.add(method, template, new Route(method + " " + description, false, resolver));
    }

    private void addChosen(ChosenPath chosen) {
        var binding = chosen.binding();
        var description = chosen.route().type() + "." + chosen.route().method().name() + ": " + binding;
        var conflicting = tree.conflicting(binding.method(), binding.template());
        if (conflicting != null && conflicting.isChosen())
            throw new IllegalArgumentException("a request may match two paths: " + description + ", and "
                    + conflicting.description() + "; give one of them a segment that the other does not have");
        var shadowed = tree.shadowed(binding.method(), binding.template());
        Stream.concat(Stream.ofNullable(conflicting), shadowed.stream())
                .filter(route -> !route.isChosen())
                .findFirst()
                .ifPresent(route -> {
                    throw new IllegalArgumentException(
                            description + " takes " + route.description() + ", which is in use; choose another path");
                });
        tree.add(
                binding.method(),
                binding.template(),
                new Route(description, true, (request, found) -> target(chosen, found)));
    }

    private Target target(ChosenPath chosen, PathTree.Found<Route> found) {
        try {
            var values = found.values();
            var id = Objects.requireNonNull(values.get(chosen.binding().idVariable()));
            // In a path with a verb, such as /..:close, these are not dot segments, but the id would be the same.
            if (id.equals(".") || id.equals(".."))
                throw RequestPath.badId("is a dot segment, which proxies may resolve");
            RequestPath.requireId(id, limits);
            return new Target(id, chosen.route(), false, chosen.route().allow(), chosen, values);
        } catch (BadPath bad) {
            throw Refusal.ofField(ProblemKind.INVALID_PATH, bad.variable(), bad.message());
        }
    }

    /**
     * Returns the destination of a request, or null if the path is that of a page or unknown. Throws a {@link Refusal} that lists similar
     * paths or names the fault of the path.
     */
    @Nullable
    public Destination find(HttpRequest request) {
        var path = RequestPath.raw(request);
        var method = Allow.isRead(request) ? "GET" : request.method().value();
        var meant = namesPath(request) ? tree.find(method, RequestHead.single(request, PATH_HEADER)) : null;
        var found = tree.find(method, path, route -> meant == null || route.equals(meant.target()));
        if (found == null && !Allow.isAsked(request)) {
            if (hasChosen && (path.contains("//") || path.endsWith("/")))
                throw Refusal.of(ProblemKind.INVALID_PATH, "the path has an empty segment");
            var allow = allowOfChosen(path);
            if (allow != null) throw allow.refusal(request, "this path", "");
            found = tree.find(ANY_METHOD, path);
        }
        var destination = found == null ? null : found.target().resolver().resolve(request, found);
        if (destination == null) RequestPath.segments(request);
        return destination;
    }

    /** Returns the allowed methods for the path of a request, or null if the path is that of a page or unknown. */
    public @Nullable Allow allow(HttpRequest request) {
        var chosen = allowOfChosen(RequestPath.raw(request));
        if (chosen != null) return chosen;
        var destination = find(request);
        return destination == null ? null : destination.allow();
    }

    private @Nullable Allow allowOfChosen(String path) {
        var routes = tree.targets(path);
        return routes.values().stream().anyMatch(Route::isChosen) ? Allow.of(routes.keySet()) : null;
    }

    public OtherRequest batch() {
        return batch;
    }

    /** Returns the rpc that a call of a batch names, whether it has a custom path or not. Throws a {@link Refusal} if there is none. */
    public MethodRoute rpc(String name) {
        var route = rpcs.getOrDefault(name, operations.get(name));
        if (route != null) return route;
        var type = typeIn(name);
        var known = rpcs.keySet().stream()
                .filter(each -> !types.containsKey(type) || each.startsWith(type + "/"))
                .collect(Collectors.toSet());
        throw Refusal.ofField(
                types.containsKey(type) ? ProblemKind.UNKNOWN_METHOD : ProblemKind.UNKNOWN_TYPE,
                "rpc",
                "there is no " + Text.shortened(name) + "; there is " + TypeRoutes.list(known));
    }

    /** Returns the type in a name such as {@code account/get} or {@code GET /account/{id}}. */
    public static String typeIn(String name) {
        var parts = name.split("/", 3);
        return parts[parts.length > 1 && parts[0].endsWith(" ") ? 1 : 0];
    }

    /** Returns whether this name of a batch belongs to a query. */
    public boolean isQuery(String name) {
        var route = rpcs.getOrDefault(name, operations.get(name));
        return route != null && route.method().isQuery();
    }

    public Collection<TypeRoutes> types() {
        return types.values();
    }

    /** Returns the methods that at least one path allows. */
    public Allow anything() {
        return Allow.ANYTHING.or(Allow.of(tree.methods()));
    }

    public Refusal unknownType(Uri.Path path) {
        return Refusal.of(
                ProblemKind.UNKNOWN_TYPE,
                "there is no type " + Text.shortened(RequestPath.firstSegment(path)) + "; there is "
                        + TypeRoutes.list(types.keySet()));
    }

    /** The destination of a request. */
    public sealed interface Destination permits Target, LookupRequest, OtherRequest {
        /** Returns the allowed methods of the path. */
        Allow allow();

        /** Returns whether the request may change an entity. */
        boolean isChange();

        /** Returns what the request does, for the audit log. */
        String action();

        /** Returns type and id of the entity, or the type if the request is about all its entities. */
        String entity();

        /** Returns the rule that decides who may send the request. */
        AccessRule access();
    }

    /** A request that is about no single type. */
    public record OtherRequest(String action, AccessRule access, Allow allow) implements Destination {

        @Override
        public boolean isChange() {
            return false;
        }

        @Override
        public String entity() {
            return "";
        }
    }

    private interface Resolver {
        @Nullable
        Destination resolve(HttpRequest request, PathTree.Found<Route> found);
    }

    /**
     * An entry of the tree.
     *
     * @param description the description for error messages
     */
    private record Route(String description, boolean isChosen, Resolver resolver) {}
}
